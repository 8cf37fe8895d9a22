import type { KubeadmAdoption } from './decide-adoption.ts';
import type { Difference } from './differences.ts';
import { endpointOf } from './endpoint.ts';
import { examined, type KubeadmCluster, type KubeadmFacts, type Workload } from './facts.ts';
import type { Obstacle } from './obstacles.ts';
import { describeAddress } from '../../network/reach.ts';

/** Report of `slipway adopt kubeadm`, also printed as JSON. Its keys are a stable interface. */
export type KubeadmReport = {
  /** Name that the cluster gets in Slipway. */
  readonly cluster: string;
  readonly canBeAdopted: boolean;
  readonly endpoint: string | null;
  readonly nodes: readonly ReportedNode[];
  readonly addons: readonly ReportedAddon[];
  /** Why the cluster cannot be adopted. Empty: it can. */
  readonly obstacles: readonly Obstacle[];
  readonly differences: readonly Difference[];
  /** What Slipway does by itself after the take-over. */
  readonly afterwards: readonly Difference[];
  /** Manifest that describes the cluster. null: it cannot be described. */
  readonly manifest: string | null;
};

export type ReportedNode = {
  readonly name: string;
  readonly role: 'control-plane' | 'worker';
  readonly version: string;
  readonly address: string | null;
  readonly ready: boolean;
  /** Name of the Node's host in the inventory. null: the Node runs on no host of the inventory. */
  readonly host: string | null;
  /** The Node's etcd member. null: it has none. */
  readonly etcd: { readonly version: string | null; readonly healthy: boolean } | null;
  /** Certificates of a control plane, the earliest expiry first. */
  readonly certificates: readonly { readonly name: string; readonly expiresAt: string }[];
};

export type ReportedAddon = { readonly purpose: 'network' | 'DNS' | 'proxy'; readonly name: string; readonly images: readonly string[] };

export function reportAdoption(
  facts: KubeadmFacts,
  { name, adoption }: { readonly name: string; readonly adoption: KubeadmAdoption },
): KubeadmReport {
  const { cluster, hosts } = facts;
  const endpoint = cluster === undefined ? undefined : endpointOf({ cluster, hosts });
  return {
    cluster: name,
    canBeAdopted: adoption.action === 'adopt',
    endpoint: endpoint === undefined ? null : describeAddress(endpoint),
    nodes: cluster === undefined ? [] : reportNodes(cluster, hosts),
    addons: (cluster?.workloads ?? []).flatMap(recognize),
    obstacles: adoption.reasons,
    differences: adoption.differences,
    afterwards: adoption.action === 'adopt' ? [firewall] : [],
    manifest: adoption.described?.manifest ?? null,
  };
}

function reportNodes({ nodes, members }: KubeadmCluster, hosts: KubeadmFacts['hosts']): readonly ReportedNode[] {
  const reported = nodes.map(({ name, isControlPlane, version, address, isReady }): ReportedNode => {
    const host = examined(hosts).find(({ node }) => node === name);
    const member = members.find((candidate) => candidate.name === name);
    return {
      name,
      role: isControlPlane ? 'control-plane' : 'worker',
      version,
      address: address ?? null,
      ready: isReady,
      host: host?.name ?? null,
      etcd: member === undefined ? null : { version: member.version ?? null, healthy: member.healthy },
      certificates: (host?.controlPlane?.certificates ?? [])
        .toSorted((a, b) => a.expiresAt - b.expiresAt)
        .map((certificate) => ({ name: certificate.name, expiresAt: new Date(certificate.expiresAt).toISOString() })),
    };
  });
  return reported.toSorted((a, b) => (a.role === b.role ? (a.name < b.name ? -1 : 1) : a.role === 'control-plane' ? -1 : 1));
}

/** Maps the name of a well-known DaemonSet to the network add-on that it belongs to. */
const networks: Readonly<Record<string, string>> = {
  'kube-flannel-ds': 'flannel',
  flannel: 'flannel',
  'calico-node': 'Calico',
  canal: 'Canal',
  cilium: 'Cilium',
  'weave-net': 'Weave Net',
  'antrea-agent': 'Antrea',
  'kube-router': 'kube-router',
  'ovnkube-node': 'OVN-Kubernetes',
  'kube-ovn-cni': 'Kube-OVN',
};

function recognize({ kind, namespace, name, images }: Workload): readonly ReportedAddon[] {
  const network = kind === 'DaemonSet' && Object.hasOwn(networks, name) ? networks[name] : undefined;
  if (network !== undefined) return [{ purpose: 'network', name: network, images }];
  if (namespace !== 'kube-system') return [];
  if (kind === 'Deployment' && name === 'coredns') return [{ purpose: 'DNS', name: 'CoreDNS', images }];
  return kind === 'DaemonSet' && name === 'kube-proxy' ? [{ purpose: 'proxy', name: 'kube-proxy', images }] : [];
}

const firewall: Difference = {
  message: 'its hosts get the firewall: VXLAN, etcd and the kubelet then answer only its Nodes and Pods',
  next: 'Slipway takes it back if the cluster stops serving. In a ClusterSafeguards, trustedNetworks admits others, and firewall: false declines it.',
};
