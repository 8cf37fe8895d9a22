/** Writes a stored cluster as a manifest of v1beta2, the way back of api/convert/. */
import { stringify } from 'yaml';
import { defined } from '../defined.ts';
import type { DesiredCluster, DesiredControlPlane, DesiredMachineDeployment, MachineInfrastructure } from '../desired-cluster.ts';
import { apiVersionOf, newestApiVersionOf, KINDS, type Kind } from '../kinds.ts';
import { ORDERED_LOAD_BALANCERS } from '../own-endpoint.ts';
import { isMap } from '../read/manifest-document.ts';
import type { Fields } from './generated-forms.ts';
import { writeAddons } from './write-addons.ts';
import { writeBootstrap, writeClusterConfiguration, writeCommand } from './write-kubeadm.ts';
import { writePolicies } from './write-policies.ts';
import { asDuration, type WriteSecret, type Written } from './written.ts';

export const writeManifest = (cluster: DesiredCluster, secret: WriteSecret): string => {
  const all = [...writeMachines(cluster, secret), ...writePolicies(cluster, secret), ...writeAddons(cluster, secret)];
  return [...new Map(all.map((each) => [`${each.kind}/${each.name}`, each])).values()]
    .map(({ kind, name, metadata, body }) => ({
      apiVersion: newestApiVersionOf(kind),
      kind,
      metadata: { name, ...(cluster.namespace !== 'default' && { namespace: cluster.namespace }), ...metadata },
      ...body,
    }))
    .map((document) => stringify(withoutBlanks(document), { version: '1.1', aliasDuplicateObjects: false, lineWidth: 0 }))
    .join('---\n');
};

/** Names what a cluster has, but its written manifest lacks. */
export const listUnwritten = ({ controlPlane, machineDeployments, endpoint, transitionVariables }: DesiredCluster): readonly string[] => [
  ...([controlPlane, ...machineDeployments].some(({ hostImage }) => hostImage) ? ['the image of its SSHHostPool'] : []),
  ...((endpoint?.ordered?.replicas ?? ORDERED_LOAD_BALANCERS) === ORDERED_LOAD_BALANCERS ? [] : ['the endpoint of its OpenStackCluster']),
  ...(transitionVariables === undefined ? [] : ["its class's variables with transition rules"]),
];

/** Fields for which an empty value is a choice. */
const KEPT = new Set(['docker', 'inMemory', 'nodeProblemDetector', 'taints', 'apiNetworks', 'selector', 'spec']);
/** Fields whose content belongs to the user. */
const OPAQUE = new Set(['parameters', 'monitors', 'machines', 'pods']);

const isBlank = (inner: unknown): boolean => typeof inner === 'object' && inner !== null && Object.keys(inner).length === 0;

/** Leaves out empty maps and lists, which v1beta2 refuses. */
const withoutBlanks = (value: unknown): unknown => {
  if (Array.isArray(value)) return value.map(withoutBlanks);
  if (!isMap(value)) return value;
  const fields = Object.entries(value).map(([key, inner]) => [key, OPAQUE.has(key) ? inner : withoutBlanks(inner)] as const);
  return Object.fromEntries(fields.filter(([key, inner]) => inner !== undefined && (KEPT.has(key) || !isBlank(inner))));
};

const refer = (kind: Kind, name: string): Fields => ({ apiGroup: KINDS[kind].group, kind, name });
const inSeconds = (ms: number | undefined): number | undefined => (ms === undefined ? undefined : Math.ceil(ms / 1000));
const asTime = (at: number | undefined): string | undefined => (at === undefined ? undefined : new Date(at).toISOString());

const writeMachines = (cluster: DesiredCluster, secret: WriteSecret): readonly Written[] => {
  const { name, metadata, network, controlPlane } = cluster;
  const infrastructure = writeInfrastructure(cluster);
  const { podCIDR, serviceCIDR, serviceDomain, apiServerPort } = network;
  const spec = {
    clusterNetwork: { apiServerPort, pods: { cidrBlocks: [podCIDR] }, services: { cidrBlocks: [serviceCIDR] }, serviceDomain },
    controlPlaneRef: refer('KubeadmControlPlane', controlPlane.name),
    infrastructureRef: refer(infrastructure.kind, name),
  };
  return [
    { kind: 'Cluster', name, metadata, body: { spec } },
    infrastructure,
    ...writeControlPlane(cluster, secret),
    ...cluster.machineDeployments.flatMap((deployment) => writeDeployment(cluster, deployment, secret)),
  ];
};

const writeInfrastructure = ({ name, controlPlane, endpoint, selfFencing, failureDomains }: DesiredCluster): Written => {
  const { ssh, inMemory } = controlPlane.infrastructure;
  if (ssh === undefined) {
    return { kind: 'DevCluster', name, body: { spec: { backend: inMemory ? { inMemory: {} } : { docker: { failureDomains } } } } };
  }
  const { host, port, ordered, onControlPlanes, loadBalancer } = endpoint ?? {};
  const spec = {
    controlPlaneEndpoint: host === undefined ? undefined : { host, port },
    loadBalancer: { pool: ordered?.pool, ...(onControlPlanes && { onControlPlanes: true, ...onControlPlanes }), ...loadBalancer },
    selfFencing,
    failureDomains,
  };
  return { kind: 'SSHCluster', name, body: { spec } };
};

const writeTemplate = (name: string, { ssh, inMemory, preLoadImages, ...docker }: MachineInfrastructure): Written => {
  if (ssh !== undefined) return { kind: 'SSHMachineTemplate', name, body: { spec: { template: { spec: { ...ssh, preLoadImages } } } } };
  const parts = Object.entries(inMemory ?? {}).map(([part, { startupMilliseconds, startupJitter }]) => [
    part,
    { provisioning: { startupDuration: `${startupMilliseconds}ms`, startupJitter: String(startupJitter) } },
  ]);
  const backend = inMemory ? { inMemory: Object.fromEntries(parts) } : { docker: { ...docker, preLoadImages } };
  return { kind: 'DevMachineTemplate', name, body: { spec: { template: { spec: { backend } } } } };
};

const writeMachineSpec = ({ taints, deletion = {} }: DesiredControlPlane | DesiredMachineDeployment, template: Written): Fields => ({
  infrastructureRef: refer(template.kind, template.name),
  taints,
  deletion: {
    nodeDrainTimeoutSeconds: inSeconds(deletion.drainTimeoutMs),
    nodeVolumeDetachTimeoutSeconds: inSeconds(deletion.volumeDetachTimeoutMs),
    nodeDeletionTimeoutSeconds: inSeconds(deletion.nodeDeletionTimeoutMs),
  },
});

const writeControlPlane = ({ controlPlane, pki }: DesiredCluster, secret: WriteSecret): readonly Written[] => {
  const { name, metadata, replicas, version, rollout: { maxSurge, after, certificatesExpiryDays } = {} } = controlPlane;
  const template = writeTemplate(name, controlPlane.infrastructure);
  const spec = {
    replicas,
    version,
    machineTemplate: { metadata: controlPlane.machineMetadata, spec: writeMachineSpec(controlPlane, template) },
    machineNaming: { template: controlPlane.machineNaming },
    rollout: {
      after: asTime(after),
      before: { certificatesExpiryDays },
      ...(maxSurge !== undefined && { strategy: { type: 'RollingUpdate', rollingUpdate: { maxSurge } } }),
    },
    remediation: controlPlane.remediation,
    kubeadmConfigSpec: {
      clusterConfiguration: {
        ...writeClusterConfiguration(controlPlane.clusterConfiguration),
        caCertificateValidityPeriodDays: pki?.validityDays,
      },
      initConfiguration: writeCommand(controlPlane.initNodeRegistration, controlPlane.init),
      joinConfiguration: writeCommand(controlPlane.joinNodeRegistration, controlPlane.join),
      ...writeBootstrap(controlPlane.bootstrap, secret),
    },
  };
  return [{ kind: 'KubeadmControlPlane', name, metadata, body: { spec } }, template];
};

const writeDeployment = (cluster: DesiredCluster, deployment: DesiredMachineDeployment, secret: WriteSecret): readonly Written[] => {
  const { name, metadata, replicas, version, failureDomain, minReadySeconds, progressDeadlineSeconds, maxInFlight } = deployment;
  const { after, strategy, ...amounts } = deployment.rollout ?? {};
  const template = writeTemplate(name === cluster.controlPlane.name ? `${name}-workers` : name, deployment.infrastructure);
  const [clusterName, bootstrap] = [cluster.name, { configRef: refer('KubeadmConfigTemplate', name) }];
  const type = strategy ?? (Object.keys(amounts).length === 0 ? undefined : 'RollingUpdate');
  const spec = {
    clusterName,
    replicas,
    selector: {},
    template: {
      metadata: deployment.machineMetadata,
      spec: { clusterName, version, bootstrap, ...writeMachineSpec(deployment, template), ...defined({ failureDomain, minReadySeconds }) },
    },
    machineNaming: { template: deployment.machineNaming },
    rollout: { after: asTime(after), strategy: { type, rollingUpdate: amounts } },
    remediation: { maxInFlight },
    deletion: { order: deployment.deletePolicy },
  };
  // Only v1beta1 has progressDeadlineSeconds.
  const inV1beta1 = (): Fields => {
    const [{ taints, deletion = {} }, named] = [
      deployment,
      (kind: Kind, of: string) => ({ apiVersion: apiVersionOf(kind), kind, name: of }),
    ];
    const times = {
      nodeDrainTimeout: asDuration(deletion.drainTimeoutMs),
      nodeVolumeDetachTimeout: asDuration(deletion.volumeDetachTimeoutMs),
      nodeDeletionTimeout: asDuration(deletion.nodeDeletionTimeoutMs),
    };
    const references = {
      bootstrap: { configRef: named('KubeadmConfigTemplate', name) },
      infrastructureRef: named(template.kind, template.name),
    };
    const older = {
      template: { metadata: deployment.machineMetadata, spec: { clusterName, version, ...references, failureDomain, taints, ...times } },
      machineNamingStrategy: spec.machineNaming,
      rolloutAfter: asTime(after),
      strategy: { type, rollingUpdate: { ...amounts, deletePolicy: deployment.deletePolicy }, remediation: spec.remediation },
    };
    return {
      apiVersion: apiVersionOf('MachineDeployment'),
      spec: { clusterName, replicas, selector: {}, ...older, minReadySeconds, progressDeadlineSeconds },
    };
  };
  const config = {
    joinConfiguration: writeCommand(deployment.nodeRegistration, deployment.join),
    ...writeBootstrap(deployment.bootstrap, secret),
  };
  return [
    { kind: 'MachineDeployment', name, metadata, body: progressDeadlineSeconds === undefined ? { spec } : inV1beta1() },
    { kind: 'KubeadmConfigTemplate', name, body: { spec: { template: { spec: config } } } },
    template,
  ];
};
