import type { Fields } from '../../../api/generate/generated-forms.ts';
import type { Firewall } from '../../../api/safeguards.ts';
import type { SafeguardName } from '../../../api/safeguards.ts';
import type { Taint } from '../../../api/taint.ts';
import type { HostClaim } from '../../hosts/host.ts';
import type { HostFinding } from '../../hosts/host-finding.ts';
import type { EtcdMember } from '../../quorum/etcd-member.ts';

/** What Slipway has read from the hosts and the API of a kubeadm cluster before adopting it. Its files may hold secrets, so it stays in the activity. */
export type KubeadmFacts = {
  /** Hosts that the user named, and all hosts of the inventory on which the cluster's Nodes run. */
  readonly hosts: readonly KubeadmHost[];
  /** The cluster's configuration, Nodes and etcd members, as read on a control-plane host. Undefined: no control plane answered. */
  readonly cluster?: KubeadmCluster;
  /** Why no control plane answered. Undefined if a control plane answered, or if none of the hosts is a control plane. */
  readonly unanswered?: string;
  /** True if this installation reaches the API servers at the cluster's endpoint. */
  readonly isReached?: boolean;
};

export type KubeadmHost = {
  /** Name of the host in the inventory. */
  readonly name: string;
  readonly failureDomain?: string;
  readonly claim?: Pick<HostClaim, 'cluster' | 'machine'>;
  /** What Slipway read from the host, or `failure` with the reason why it could not be examined. */
  readonly seen: SeenHost | { readonly failure: Pick<HostFinding, 'message' | 'next'> };
};

export type SeenHost = {
  /**
   * Name of the Node whose kubelet runs on the host, from the kubelet's certificate. Undefined: the host belongs to no
   * cluster.
   */
  readonly node?: string;
  /**
   * Hash of the public key of the cluster's certificate authority, "sha256:…". Hosts with different hashes belong to
   * different clusters.
   */
  readonly authority?: string;
  /** Other programs that have installed Kubernetes on the host, for example "k3s". */
  readonly otherTools: readonly string[];
  /** Flags of the running kubelet, or those in the files of its service if it does not run. */
  readonly kubeletFlags: Flags;
  readonly kubelet?: SeenKubelet;
  /** Undefined: no kubelet runs. */
  readonly containerd?: SeenContainerd;
  /** The files in the folder of static Pods. */
  readonly manifests?: readonly HostFile[];
  /** The files at the paths that static Pods and the kubelet use. Undefined: they were not read. */
  readonly files?: readonly HostFile[];
  /** Network interface of the default route. */
  readonly defaultInterface?: string;
  readonly controlPlane?: SeenControlPlane;
};

export type HostFile = {
  readonly path: string;
  /** Undefined: it is no small text, but for example a program, a socket or a large folder. */
  readonly content?: string;
  readonly permissions?: string;
  readonly owner?: string;
};

export type SeenKubelet = {
  /** The KubeletConfiguration in the file that --config names. */
  readonly configuration?: Fields;
  /** The files in the folder that --config-dir names, in their order, without `ofSlipway`. */
  readonly dropIns?: readonly Fields[];
  /** The drop-in that Slipway wrote before it released the cluster. */
  readonly ofSlipway?: Fields;
  /** Settings of the systemd service other than flags, without values, for example "LimitNOFILE in /etc/systemd/…/20-own.conf". */
  readonly unitSettings?: readonly string[];
  /** Flags that the service's files have and the running kubelet lacks. */
  readonly idleFlags?: readonly string[];
};

export type SeenContainerd = {
  /** The configuration of the running containerd, with its imports. Empty: containerd has not printed it. */
  readonly used: Fields;
  /** What the same program uses without a configuration. */
  readonly defaults: Fields;
  /** Folders with a registry's hosts.toml or certificates. */
  readonly registries?: readonly string[];
  /** Flags and proxy variables of its service, without values. */
  readonly unitSettings?: readonly string[];
  readonly isInContainer?: true;
};

/** Returns the hosts that could be examined, each with what was found on it. */
export function examined(hosts: readonly KubeadmHost[]): readonly (SeenHost & { readonly name: string })[] {
  return hosts.flatMap(({ name, seen }) => ('failure' in seen ? [] : [{ name, ...seen }]));
}

/** Flags of a program by name, without the leading dashes. */
export type Flags = Readonly<Record<string, string>>;

export type SeenControlPlane = {
  /** The virtualRouterID of each address that Slipway's keepalived holds there, as after a release. */
  readonly routerIDs?: Readonly<Record<string, number>>;
  /** The networks of Slipway's firewall, which stays after a release. */
  readonly firewall?: Firewall;
  /** True if an etcd member runs on the same host. */
  readonly hasEtcd: boolean;
  readonly certificates: readonly {
    readonly name: string;
    /** When the certificate expires, in epoch milliseconds. */ readonly expiresAt: number;
  }[];
  /** Missing key files of the cluster's authorities and service accounts, relative to kubeadm's certificate folder. */
  readonly missingKeys: readonly string[];
  /** Flags of the static Pods as they run, by the name of the Pod. */
  readonly flags: Readonly<Record<string, Flags>>;
  /** The static Pods that the host's kubeadm writes from the cluster's configuration, by name. */
  readonly rendered?: Readonly<Record<string, unknown>>;
  /** Why kubeadm wrote none. */
  readonly unrendered?: string;
  /** True if the endpoint's address is one of the host's. */
  readonly holdsEndpoint?: true;
  /** SHA-256 of the public key that verifies tokens of service accounts. */
  readonly serviceAccounts: string;
  /** Set if Slipway has released the host: the safeguards whose files are unchanged, and the number of the key that encrypts Secrets. */
  readonly released?: { readonly safeguards: readonly SafeguardName[]; readonly secretsKey: number };
};

export type KubeadmCluster = {
  /** Name of the control-plane host on which the cluster's API server and etcd were queried. */
  readonly toldBy: string;
  /** kubeadm's ClusterConfiguration, as stored in the cluster. */
  readonly configuration: Readonly<Record<string, unknown>>;
  /** KubeletConfiguration for new Nodes. */
  readonly kubelet: Readonly<Record<string, unknown>>;
  /** The mode in kube-proxy's ConfigMap, and the Pod template of its DaemonSet. */
  readonly proxy?: { readonly mode?: string; readonly pod?: unknown };
  readonly nodes: readonly KubeadmNode[];
  /** Members of etcd. Empty if etcd does not run on the control planes. */
  readonly members: readonly EtcdMember[];
  readonly workloads: readonly Workload[];
  /** True if kubeadm's group of administrators (kubeadm:cluster-admins) has its RBAC binding. */
  readonly hasAdministrators: boolean;
};

export type KubeadmNode = {
  readonly name: string;
  readonly uid: string;
  /** IPv4 address of the Node. Undefined: it has none. */
  readonly address?: string;
  /** Version of the kubelet, for example "v1.34.4". */
  readonly version: string;
  /** When the Node was created (epoch milliseconds). */
  readonly createdAt: number;
  readonly isControlPlane: boolean;
  readonly isReady: boolean;
  /** Container runtime, for example "containerd://1.7.24". */
  readonly runtime: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly taints: readonly Taint[];
  /** Name of the cluster in Cluster API, if Cluster API manages the Node. */
  readonly clusterApi?: string;
};

export type Workload = { readonly kind: string; readonly namespace: string; readonly name: string; readonly images: readonly string[] };
