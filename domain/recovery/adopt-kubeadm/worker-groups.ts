import { selectNodeLabels } from '../../../api/node-labels.ts';
import { SAFEGUARD_NAMES } from '../../../api/safeguards.ts';
import type { Taint } from '../../../api/taint.ts';
import { checkNodeLabels } from '../../../api/validation/labels.ts';
import { encryptionConfigPath } from '../../kubeadm/paths.ts';
import { containerdSettings } from './containerd-settings.ts';
import { examined, type KubeadmCluster, type KubeadmHost, type KubeadmNode } from './facts.ts';
import { fileSettings, findUsedPaths } from './host-files.ts';
import { kubeletSettings, valuesOf } from './kubelet-settings.ts';
import { partsOfSafeguard, recognizeSafeguards } from './safeguards.ts';
import { lost, shareSettings, type Loss, type Setting } from './settings.ts';
import { staticPodSettings } from './static-pods.ts';

/** Nodes that will belong to one KubeadmControlPlane or MachineDeployment. Its new Machines get the settings that they all share. */
export type NodeGroup = {
  readonly nodes: readonly KubeadmNode[];
  readonly version: string;
  readonly taints: readonly Taint[];
  readonly settings: readonly Setting[];
  readonly losses: readonly Loss[];
};

/** Groups workers by version and taints, the largest group first. */
export function groupWorkers(cluster: KubeadmCluster, hosts: readonly KubeadmHost[]): readonly NodeGroup[] {
  const workers = cluster.nodes.filter(({ isControlPlane }) => !isControlPlane);
  const groups = Map.groupBy(workers, (node) => JSON.stringify([node.version, lastingTaints(node)]));
  return [...groups.values()].toSorted((a, b) => b.length - a.length).map((own) => describeGroup(own, cluster, hosts));
}

export function describeGroup(nodes: readonly KubeadmNode[], cluster: KubeadmCluster, hosts: readonly KubeadmHost[]): NodeGroup {
  const { safeguards } = recognizeSafeguards(cluster.configuration, hosts);
  const provided = [
    ...SAFEGUARD_NAMES.filter((name) => name in safeguards).flatMap((name) => partsOfSafeguard(name).files.map(({ path }) => path)),
    ...('secretsEncryption' in safeguards ? [encryptionConfigPath] : []),
  ];
  const taints = nodes
    .map(lastingTaints)
    .reduce((shared, own) => shared.filter((taint) => own.some(isLike(taint))), nodes.flatMap(lastingTaints));
  const seen = examined(hosts);
  const settingsOf = (node: KubeadmNode): readonly Setting[] => {
    const host = seen.find((each) => each.node === node.name);
    const kubelet = kubeletSettings(cluster, host, safeguards);
    const failureDomain = hosts.find(({ name }) => name === host?.name)?.failureDomain;
    return [
      ...kubelet,
      ...(host?.containerd !== undefined && node.runtime.startsWith('containerd://') ? containerdSettings(host.containerd) : []),
      ...labelSettings(node, { failureDomain, hasCloud: host?.kubeletFlags['cloud-provider'] === 'external' }),
      ...lastingTaints(node)
        .filter((taint) => !taints.some(isLike(taint)))
        .map((taint) =>
          lost(`taint ${describeTaint(taint)}`, 'is not on all control planes', 'Give it to all or none: kubectl taint node'),
        ),
      ...(host === undefined ? [] : [...staticPodSettings(host), ...fileSettings(host, findUsedPaths(host, valuesOf(kubelet)), provided)]),
    ];
  };
  // A Node without a host is an obstacle already, and would seem to lack every setting.
  const known = nodes.filter(({ name }) => seen.some(({ node }) => node === name));
  return {
    nodes,
    version: nodes[0]?.version ?? '',
    taints: taints.filter((taint, index) => taints.findIndex(isLike(taint)) === index),
    ...shareSettings(known, settingsOf),
  };
}

const describeTaint = ({ key, value, effect }: Taint): string => `${key}${value ? `=${value}` : ''}:${effect}`;
const isLike = (taint: Taint) => (other: Taint) => describeTaint(taint) === describeTaint(other);

/** Returns the taints that stay on the Node. Controllers remove their own taints when their cause ends. */
function lastingTaints({ taints }: KubeadmNode): readonly Taint[] {
  return taints
    .filter(({ key }) => !/^node\.(cloudprovider\.)?kubernetes\.io\//.test(key))
    .toSorted((a, b) => (`${a.key}:${a.effect}` < `${b.key}:${b.effect}` ? -1 : 1));
}

const excluded = 'node.kubernetes.io/exclude-from-external-load-balancers';
/** Matches the labels that the kubelet, kubeadm and Node Feature Discovery set on each new Node. */
const setAnyway =
  /^((beta\.)?kubernetes\.io\/(hostname|os|arch)$|node-role\.kubernetes\.io\/control-plane$|([\w.-]+\.)?feature\.node\.kubernetes\.io\/)/;
const ofCloud = /kubernetes\.io\/(zone|region|instance-type)$/;

function labelSettings(
  { labels, isControlPlane }: KubeadmNode,
  { failureDomain, hasCloud }: { readonly failureDomain: string | undefined; readonly hasCloud: boolean },
): readonly Setting[] {
  const own = Object.entries(labels).filter(
    ([key, value]) =>
      !setAnyway.test(key) &&
      !(hasCloud && ofCloud.test(key)) &&
      !(isControlPlane && key === excluded) &&
      !(key === 'topology.kubernetes.io/zone' && value === failureDomain),
  );
  const settings = own.map(([key, value]): Setting => {
    const name = `label ${key}=${value}`;
    const canBeSet = key in selectNodeLabels(labels) || checkNodeLabels(`${key}=${value}`) === undefined;
    return canBeSet
      ? { kind: 'label', name, key, value }
      : lost(
          name,
          'is in a domain of Kubernetes that no manifest can set',
          'Use a domain of your own, unless a controller sets the label.',
        );
  });
  const next = 'Load balancers will skip new control planes. Add the label, or later remove it in postKubeadmCommands.';
  return isControlPlane && !(excluded in labels)
    ? [...settings, lost(`label ${excluded}`, 'is not set, but kubeadm would set it', next)]
    : settings;
}
