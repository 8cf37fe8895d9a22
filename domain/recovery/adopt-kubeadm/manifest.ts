import { KUBE_PROXY_MODE_ANNOTATION } from '../../../api/annotations.ts';
import { defined } from '../../../api/defined.ts';
import type { Fields } from '../../../api/generate/generated-forms.ts';
import { apiVersionOf, KINDS, type Kind } from '../../../api/kinds.ts';
import { NETWORK_ADDON_ANNOTATION } from '../../../api/network-addon.ts';
import { selectNodeLabels } from '../../../api/node-labels.ts';
import { renderDocuments } from '../../kubeadm/render-documents.ts';
import { adoptedDropIn } from './kubelet-settings.ts';
import { ofKind, type CarriedFile } from './settings.ts';
import { adoptedPatches } from './static-pods.ts';
import { withoutEmpty } from '../../../api/generate/without-empty.ts';
import type { HostAndPort } from '../../network/reach.ts';
import { apiServerPort, partOf } from './endpoint.ts';
import { type KubeadmCluster, type KubeadmHost, examined } from './facts.ts';
import { skippedAddons, toArguments, toManifestSettings, withPodSettings } from './kubeadm-settings.ts';
import { recognizeSafeguards } from './safeguards.ts';
import { describeGroup, groupWorkers, type NodeGroup } from './worker-groups.ts';

export type DescribedCluster = {
  /** Documents of the manifest as plain objects. */
  readonly documents: readonly Fields[];
  /** Groups of Nodes by the name of their KubeadmControlPlane or MachineDeployment, the control plane first. */
  readonly owners: ReadonlyMap<string, NodeGroup>;
};

const controlPlaneTaint = 'node-role.kubernetes.io/control-plane:NoSchedule';

/** Describes an existing cluster as a manifest, as far as its settings can be expressed there. */
export function describeCluster(
  name: string,
  cluster: KubeadmCluster,
  hosts: readonly KubeadmHost[],
  endpoint: HostAndPort,
): DescribedCluster {
  const { nodes } = cluster;
  const { safeguards, configuration } = recognizeSafeguards(cluster.configuration, hosts);
  const controlPlane = describeGroup(
    nodes.filter(({ isControlPlane }) => isControlPlane),
    cluster,
    hosts,
  );
  const workers = groupWorkers(cluster, hosts).map((group, index) => ({ name: `${name}-md-${index}`, group }));
  const controlPlaneName = `${name}-control-plane`;
  const isUsual = controlPlane.taints.map(({ key, effect }) => `${key}:${effect}`).join() === controlPlaneTaint;
  const registration = { nodeRegistration: { ...toRegistration(controlPlane), ...(isUsual ? {} : { taints: controlPlane.taints }) } };
  const patches = filesOf(controlPlane).some(({ path }) => path.startsWith(adoptedPatches)) ? { directory: adoptedPatches } : undefined;
  const [virtualRouterID] = examined(hosts).flatMap((host) => host.controlPlane?.routerIDs?.[endpoint.host] ?? []);
  const loadBalancer = virtualRouterID === undefined ? undefined : { onControlPlanes: true, virtualRouterID };
  const documents = [
    make(
      'Cluster',
      name,
      {
        clusterNetwork: toNetwork(configuration, hosts),
        controlPlaneRef: refer('KubeadmControlPlane', controlPlaneName),
        infrastructureRef: refer('SSHCluster', name),
      },
      { [NETWORK_ADDON_ANNOTATION]: 'provided', ...(cluster.proxy?.mode === 'nftables' && { [KUBE_PROXY_MODE_ANNOTATION]: 'nftables' }) },
    ),
    // Omits the endpoint if it is the address of the only control-plane Machine.
    make(
      'SSHCluster',
      name,
      nodes.some(({ address }) => address === endpoint.host) ? undefined : { controlPlaneEndpoint: endpoint, ...defined({ loadBalancer }) },
    ),
    make('SSHMachineTemplate', controlPlaneName, anyHost),
    make('KubeadmControlPlane', controlPlaneName, {
      replicas: controlPlane.nodes.length,
      version: controlPlane.version,
      machineTemplate: { ...toMetadata(controlPlane), spec: { infrastructureRef: refer('SSHMachineTemplate', controlPlaneName) } },
      kubeadmConfigSpec: withoutEmpty({
        clusterConfiguration: toManifestSettings(withPodSettings(configuration, controlPlane.settings), endpoint),
        files: toFiles(controlPlane),
        initConfiguration: withoutEmpty({ ...withoutEmpty(registration), skipPhases: skippedAddons(cluster), patches }),
        joinConfiguration: withoutEmpty({ ...registration, patches }),
      }),
    }),
    ...workers.flatMap(({ name: own, group }) => describeWorkers(name, own, group)),
    ...(Object.keys(safeguards).length === 0 ? [] : [make('ClusterSafeguards', name, { clusterName: name, ...safeguards })]),
  ];
  return {
    documents,
    owners: new Map([[controlPlaneName, controlPlane], ...workers.map(({ name: own, group }) => [own, group] as const)]),
  };
}

const anyHost = { template: { spec: {} } };

function describeWorkers(cluster: string, name: string, group: NodeGroup): readonly Fields[] {
  const { nodes, version, taints } = group;
  const registration = withoutEmpty({ nodeRegistration: withoutEmpty({ ...toRegistration(group), taints }) });
  return [
    make('SSHMachineTemplate', name, anyHost),
    make('KubeadmConfigTemplate', name, {
      template: withoutEmpty({ spec: withoutEmpty({ files: toFiles(group), joinConfiguration: registration }) }),
    }),
    make('MachineDeployment', name, {
      clusterName: cluster,
      replicas: nodes.length,
      selector: {},
      template: {
        ...toMetadata(group),
        spec: {
          clusterName: cluster,
          version,
          bootstrap: { configRef: refer('KubeadmConfigTemplate', name) },
          infrastructureRef: refer('SSHMachineTemplate', name),
        },
      },
    }),
  ];
}

function labelsOf({ settings }: NodeGroup): Readonly<Record<string, string>> {
  return Object.fromEntries(ofKind(settings, 'label').map(({ key, value }) => [key, value]));
}

/** Returns the labels that a kubelet may not set, as those of a Machine template. */
function toMetadata(group: NodeGroup): Fields {
  return withoutEmpty({ metadata: withoutEmpty({ labels: selectNodeLabels(labelsOf(group)) }) });
}

function toRegistration(group: NodeGroup): Fields {
  const ofTemplate = selectNodeLabels(labelsOf(group));
  const labels = Object.entries(labelsOf(group)).flatMap(([key, value]) => (key in ofTemplate ? [] : `${key}=${value}`));
  const flags = Object.fromEntries(ofKind(group.settings, 'kubelet flag').map(({ key, value }) => [key, value]));
  return withoutEmpty({ kubeletExtraArgs: toArguments({ ...flags, ...withoutEmpty({ 'node-labels': labels.join(',') }) }) });
}

/** Returns the files that new Machines of a group get. */
export function filesOf({ settings }: NodeGroup): readonly CarriedFile[] {
  const files = ofKind(settings, 'file').map(({ value }) => value);
  const fields = Object.fromEntries(ofKind(settings, 'kubelet field').map(({ key, value }) => [key, value]));
  if (Object.keys(fields).length === 0) return files;
  const content = renderDocuments([{ apiVersion: 'kubelet.config.k8s.io/v1beta1', kind: 'KubeletConfiguration', ...fields }]);
  // The address of static Pods and its headers may have a login.
  return [...files, { path: adoptedDropIn, content, isPublic: !content.includes('staticPodURL') }];
}

function toFiles(group: NodeGroup): readonly Fields[] {
  return filesOf(group).map(({ isPublic: _isPublic, ...file }) => file);
}

function toNetwork(configuration: Fields, hosts: readonly KubeadmHost[]): Fields {
  const { podSubnet, serviceSubnet, dnsDomain } = partOf(configuration, 'networking');
  return withoutEmpty({
    pods: toRange(podSubnet),
    services: toRange(serviceSubnet),
    serviceDomain: dnsDomain,
    apiServerPort: apiServerPort(hosts),
  });
}

function toRange(subnets: unknown): Fields | undefined {
  return typeof subnets === 'string' && subnets !== '' ? { cidrBlocks: subnets.split(',') } : undefined;
}

function make(kind: Kind, name: string, spec: Fields | undefined, annotations: Fields = {}): Fields {
  const version = KINDS[kind].versions.at(-1);
  return { apiVersion: apiVersionOf(kind, version), kind, metadata: withoutEmpty({ name, annotations }), ...defined({ spec }) };
}

function refer(kind: Kind, name: string): Fields {
  return { apiGroup: KINDS[kind].group, kind, name };
}
