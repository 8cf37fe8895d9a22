import type { Taint } from '../../../api/taint.ts';
import { examined, type Flags, type KubeadmCluster, type KubeadmHost, type KubeadmNode } from './facts.ts';
import { ownDnsFlag, ownKubeletSettings } from './kubelet-settings.ts';

/** Nodes that will belong to one KubeadmControlPlane or MachineDeployment. Its new Machines get the settings that they all share. */
export type NodeGroup = {
  readonly nodes: readonly KubeadmNode[];
  readonly version: string;
  readonly taints: readonly Taint[];
  /** Flags of the kubelets, including labels of the Nodes. */
  readonly kubeletFlags: Flags;
  /** Settings that only some of the Nodes have, for example "label disk=ssd of worker-1". */
  readonly single: readonly string[];
};

/** True for label keys in the domains kubernetes.io and k8s.io, which Kubernetes itself sets for each Node. */
const isOfKubernetes = (key: string): boolean => /(^|\.)(kubernetes\.io|k8s\.io)$/.test(key.split('/')[0] ?? '') && key.includes('/');
/** Kubelet flags that kubeadm sets for each machine separately. */
const machineFlags = [
  'cgroup-driver',
  'container-runtime',
  'container-runtime-endpoint',
  'hostname-override',
  'network-plugin',
  'node-ip',
  'node-labels',
  'pod-infra-container-image',
  'provider-id',
  'register-with-taints',
];

type Described = Pick<KubeadmCluster, 'nodes' | 'kubelet' | 'configuration'>;

/** Groups workers by version and taints, the largest group first. */
export function groupWorkers({ nodes, ...cluster }: Described, hosts: readonly KubeadmHost[]): readonly NodeGroup[] {
  const workers = nodes.filter(({ isControlPlane }) => !isControlPlane);
  const groups = Map.groupBy(workers, (node) => JSON.stringify([node.version, lastingTaints(node)]));
  return [...groups.values()].toSorted((a, b) => b.length - a.length).map((own) => describeGroup({ ...cluster, nodes: own }, hosts));
}

export function describeGroup({ nodes, kubelet, configuration }: Described, hosts: readonly KubeadmHost[]): NodeGroup {
  const [first] = nodes;
  const labels = compare(nodes.map(({ name, labels: all }) => ({ name, values: without(all, isOfKubernetes) })));
  const flags = compare(nodes.map(({ name }) => ({ name, values: without(flagsOf(name, hosts), (flag) => machineFlags.includes(flag)) })));
  const nodeLabels = Object.entries(labels.shared)
    .map(([key, value]) => `${key}=${value}`)
    .join(',');
  return {
    nodes,
    version: first?.version ?? '',
    taints: first === undefined ? [] : lastingTaints(first),
    kubeletFlags: {
      ...ownKubeletSettings(kubelet).flags,
      ...ownDnsFlag({ kubelet, configuration }),
      ...flags.shared,
      ...(nodeLabels === '' ? {} : { 'node-labels': nodeLabels }),
    },
    single: [...labels.single.map((text) => `label ${text}`), ...flags.single.map((text) => `kubelet flag ${text}`)],
  };
}

/** Returns the taints that stay on the Node. The node controller removes its own taints when their cause ends. */
function lastingTaints({ taints }: KubeadmNode): readonly Taint[] {
  return taints
    .filter(({ key }) => !key.startsWith('node.kubernetes.io/'))
    .toSorted((a, b) => (`${a.key}:${a.effect}` < `${b.key}:${b.effect}` ? -1 : 1));
}

function flagsOf(node: string, hosts: readonly KubeadmHost[]): Flags {
  return examined(hosts).find((host) => host.node === node)?.kubeletFlags ?? {};
}

function without(values: Flags, isLeftOut: (key: string) => boolean): Flags {
  return Object.fromEntries(Object.entries(values).filter(([key]) => !isLeftOut(key)));
}

type Named = { readonly name: string; readonly values: Flags };

function compare(all: readonly Named[]): { readonly shared: Flags; readonly single: readonly string[] } {
  const isShared = ([key, value]: readonly [string, string]): boolean => all.every(({ values }) => values[key] === value);
  const [first] = all;
  return {
    shared: Object.fromEntries(Object.entries(first?.values ?? {}).filter(isShared)),
    single: all.flatMap(({ name, values }) =>
      Object.entries(values)
        .filter((entry) => !isShared(entry))
        .map(([key, value]) => `${key}=${value} of ${name}`),
    ),
  };
}
