import type { BootstrapRole } from '../../domain/kubeadm/scripts.ts';
import type { NodeTaint } from '../../domain/node/node-update.ts';
import type { MachineRole } from '../../domain/state/machine.ts';
import type { NodeCondition } from '../../domain/state/observation.ts';
import type { RequestOf, StoredObject } from '../protocol.ts';

/**
 * A simulated cluster as a plain JSON value. All times are simulated epoch milliseconds. The simulator computes the current state from the
 * recorded times of events, so no timer has to run.
 */
export type SimulatedCluster = {
  readonly uid: string;
  readonly name: string;
  readonly installation: string;
  /** Seed of all random choices in this cluster. */
  readonly seed: string;
  /** Simulated time up to which all events of this cluster have been applied. */
  readonly at: number;
  /** Ports by the name of a Machine, or "apiServer". Nothing listens on them. */
  readonly ports: Readonly<Record<string, number>>;
  readonly network: boolean;
  readonly loadBalancer?: LoadBalancer;
  readonly machines: readonly SimulatedMachine[];
  /** Number of spare machines that the simulated provider reports as available. Undefined: no limit. */
  readonly freeMachines?: number;
  readonly etcd: Etcd;
  /** Kubernetes version of the uploaded kubeadm configuration, which joining Machines read. */
  readonly uploadedVersion?: string;
  /** Kubernetes version to which CoreDNS and kube-proxy belong. */
  readonly addonsVersion?: string;
  /** When CoreDNS and kube-proxy were last upgraded. Undefined if they still have the cluster's first version. */
  readonly addonsSince?: number;
  /** Set after a restore to another address: the API server's new URL, and whether the old keys were kept. */
  readonly moved?: { readonly to: string; readonly keys: 'kept' | 'own' };
  readonly nodes: readonly SimulatedNode[];
  readonly workloads: Workloads;
  /** The processes of StatefulSets' Pods. They are not in etcd, so they outlast their Pods' objects and a restore. Undefined: none. */
  readonly copies?: readonly PodCopy[];
  /** Each case in which two copies of a StatefulSet's Pod have run at once, as a sentence. Undefined: none. */
  readonly overlaps?: readonly string[];
  readonly faults: readonly Fault[];
  readonly chaos?: Chaos;
  /** Number of calls so far, by operation and Machine. It seeds the random faults, so that calls for other clusters do not affect them. */
  readonly calls: Readonly<Record<string, number>>;
};

export type LoadBalancer = { readonly apiServerPort: number; readonly backends: readonly LoadBalancerBackend[] };

export type LoadBalancerBackend = {
  readonly name: string;
  readonly address: string;
  readonly port: number;
  readonly addedAt: number;
};

export type SimulatedMachine = {
  readonly name: string;
  readonly uid: string;
  readonly role: MachineRole;
  readonly owner: string;
  readonly version: string;
  readonly address: string;
  readonly sshPort: number;
  readonly failureDomain?: string;
  readonly timing: Timing;
  readonly power: { readonly on: boolean; readonly since: number };
  /** True if the Machine and its peers cannot reach each other. */
  readonly partitioned: boolean;
  /** True if Slipway cannot reach the Machine's sshd. */
  readonly unreachable: boolean;
  /** True if the Machine is paused like a virtual machine: it has power, answers nothing, and continues later with all its Pods. */
  readonly frozen?: boolean;
  /** True if Slipway can neither read nor switch the Machine's power. */
  readonly lacksPowerCommand?: boolean;
  /** The role for which kubeadm's input files were written to the Machine. Undefined if there are none. */
  readonly bootstrapData?: BootstrapRole;
  /** Fingerprints of the keys that the Machine trusts, by their name in `rotateKeys`. For Secrets, the key that it writes with. */
  readonly keys?: Readonly<Record<string, readonly string[]>>;
  /** True after a join has written the kubelet's files. Another join needs a reset first. */
  readonly joinBegun?: true;
  /** State of the one operating system update that each simulated Machine has. Undefined if it is not installed yet. */
  readonly update?: 'installed' | 'in effect';
  /** The latest kubeadm command on the Machine. */
  readonly run?: KubeadmRun;
  /** The last run of each earlier kubeadm command on the Machine. They are kept so that calls from outdated attempts can be refused. */
  readonly earlierRuns: readonly KubeadmRun[];
  /** ID of the etcd member whose data is on the Machine. `upAt`: when that member starts to serve, if the Machine stays on. */
  readonly etcd?: { readonly memberId: string; readonly upAt: number };
  /** etcd version on the Machine, if it differs from the default for the Machine's Kubernetes version. */
  readonly etcdVersion?: string;
  readonly apiServer?: { readonly upAt: number };
  /** When the control plane's certificates expire. */
  readonly certificatesExpireAt?: number;
  /** Whether the API server's `/readyz` answers ok, and since when. */
  readonly readyz: { readonly ok: boolean; readonly since: number };
  readonly kubelet?: { readonly upAt: number };
  /** Timestamp of the last restart request, kept so that a repeated request does not restart the Machine again. */
  readonly restartedFor?: number;
  /** Snapshots of the Machine's etcd member, by the backup's ID. Removed when they are discarded. */
  readonly snapshots?: Readonly<Record<string, EtcdSnapshot>>;
};

/** How long a simulated Machine's components take to start, in milliseconds. Chosen when the Machine is created. */
export type Timing = {
  /** Milliseconds from the Machine's creation until its sshd answers. */
  readonly vm: number;
  readonly etcd: number;
  readonly apiServer: number;
  /** Milliseconds from the kubelet's start until the Node is Ready, if there is a network add-on. */
  readonly node: number;
  /** Milliseconds that an etcd learner needs to copy the leader's log. */
  readonly catchUp: number;
  readonly reset: number;
};

/** A kubeadm command. A control plane joins with three of them: prepare, etcd and serve. */
export type KubeadmStage = RequestOf<'runCommand'>['stage'];

export type KubeadmPhase =
  | 'preflight'
  | 'discovery'
  | 'kubelet-start'
  | 'etcd-start'
  | 'etcd-restore'
  | 'etcd-add'
  | 'etcd-promote'
  | 'control-plane'
  | 'kubelet'
  | 'reset'
  | 'upload-config'
  | 'addons'
  | 'node-preflight'
  | 'node';

export type KubeadmRun = {
  /** Name of the kubeadm command, for example "kubeadm-join" or "kubeadm-reset-12". */
  readonly operation: string;
  readonly stage: KubeadmStage;
  /** Kubernetes version to which this kubeadm command upgrades the cluster or the Machine. */
  readonly version?: string;
  /** ID of the backup that the command restores. */
  readonly backup?: string;
  readonly isClone?: true;
  /** Generation (attempt number) of the call that started this kubeadm command. */
  readonly generation: number;
  /** Generation of the latest attempt that asked for the command. Older attempts are refused. */
  readonly latest: number;
  readonly phase: KubeadmPhase;
  readonly phaseSince: number;
  /** Set if an injected fault stalls the kubeadm command in its current phase, until the time `until` or kubeadm's timeout. */
  readonly held?: { readonly until?: number };
  readonly ended?: { readonly at: number; readonly exitCode: number; readonly output: string };
  /** True after `kubeadm reset` has reverted this command. The command may then run again, but not for an outdated attempt. */
  readonly undone?: true;
};

export type Etcd = {
  readonly members: readonly EtcdMemberState[];
  readonly leader?: string;
  /** When the etcd members will elect their next leader. */
  readonly electionAt?: number;
  readonly term: number;
  /** etcd's revision, which each successful write increments. */
  readonly revision: number;
  readonly values: Readonly<Record<string, string>>;
  readonly alarms: readonly { readonly memberId: string; readonly alarm: 'NOSPACE' | 'CORRUPT' }[];
  /** Size to which a defragmentation shrinks a member's database. Undefined: that of a new database. */
  readonly liveBytes?: number;
  readonly membersEver: number;
  /** History of etcd's member list since the cluster's start, oldest first. Undefined before etcd has a member. */
  readonly memberships?: readonly MembershipEntry[];
};

/** IDs of the voting members and learners from time `at` on, and the number of connected voting members. */
export type MembershipEntry = {
  readonly at: number;
  readonly voters: readonly string[];
  readonly learners: readonly string[];
  readonly connected: number;
};

/** Content of a simulated etcd, from which a cluster can be restored. */
export type EtcdSnapshot = Pick<Etcd, 'revision' | 'values'> & Pick<SimulatedCluster, 'nodes' | 'workloads' | 'moved'>;

export type EtcdMemberState = {
  readonly id: string;
  /** Name of the etcd member. Empty until it has started once. */
  readonly name: string;
  readonly peerUrl: string;
  readonly learner: boolean;
  /** Size of the member's database. Undefined: etcd's `liveBytes`. */
  readonly dbBytes?: number;
  /** Since when the member is connected to the others. Undefined if it is not. */
  readonly activeSince?: number;
  /** When an etcd learner started to copy the leader's log, and when it will finish. etcd can promote it once it has 90 % of the log. */
  readonly catchUp?: { readonly from: number; readonly until: number };
};

export type SimulatedNode = {
  readonly name: string;
  readonly version: string;
  readonly ready: 'True' | 'False' | 'Unknown';
  readonly since: number;
  /** When the kubelet stopped reporting. Undefined while it reports. */
  readonly silentSince?: number;
  readonly unschedulable: boolean;
  /** True if the Node has the taint node.kubernetes.io/out-of-service. Its Pods then count as gone. */
  readonly outOfService: boolean;
  /** True if the mirror Pod of the Node's stopped API server was deleted. */
  readonly apiServerPodDeleted?: true;
  readonly labels: Labels;
  readonly annotations: Labels;
  /** The Node's taints, except those that Kubernetes sets itself. */
  readonly taints?: readonly NodeTaint[];
  /** The Node's conditions, except Ready. */
  readonly conditions?: readonly NodeCondition[];
};

export type Workloads = {
  readonly pods: readonly SimulatedPod[];
  readonly budgets: readonly DisruptionBudget[];
  /** Controllers of Pods. They recreate a Pod after its eviction. */
  readonly controllers: readonly Controller[];
  /** Keys of all Kubernetes objects that were applied, for example "Namespace//kube-flannel". */
  readonly applied: readonly string[];
  /** Applied objects as they were last written. No controller updates their status. Undefined: none. */
  readonly stored?: readonly StoredObject[];
  /**
   * True if a network add-on was applied. Undefined in states saved by older simulators, whose Nodes became Ready
   * without one.
   */
  readonly networkAddon?: boolean;
  /** False if a user deleted the ConfigMaps that kubeadm reads when a Machine joins. */
  readonly kubeadmConfig?: boolean;
  readonly podsEver: number;
};

export type Labels = Readonly<Record<string, string>>;

export type SimulatedPod = {
  readonly namespace: string;
  readonly name: string;
  /** Name of the Pod's Node. Undefined until the Pod is assigned to one. */
  readonly node?: string;
  readonly labels: Labels;
  readonly owner: 'ReplicaSet' | 'StatefulSet' | 'DaemonSet' | 'StaticPod' | 'none';
  readonly controller?: string;
  /** Only for a StatefulSet's Pod: what it shares with its replacements, such as "shop/db-0". Its `name` is unique instead. */
  readonly identity?: string;
  /** True if the Pod runs on a control plane instead of a worker. */
  readonly onControlPlane?: true;
  readonly emptyDir: boolean;
  readonly graceSeconds: number;
  /** When the Pod's deletion began. The Pod disappears after its grace period if its Node's kubelet works. */
  readonly terminatingSince?: number;
};

/** A StatefulSet's Pod as it runs on a machine. */
export type PodCopy = {
  readonly identity: string;
  /** Name of the Pod that the kubelet has started it for. */
  readonly pod: string;
  /** Name of the Machine. If that was deleted while it did not answer, the copy runs for ever. */
  readonly machine: string;
  /** When the copy ends. Set once its kubelet has seen that the Pod's object is gone. */
  readonly endsAt?: number;
};

export type DisruptionBudget = {
  readonly namespace: string;
  readonly name: string;
  readonly selector: Labels;
  readonly minAvailable?: number;
  readonly maxUnavailable?: number;
};

export type Controller = {
  readonly kind: 'Deployment' | 'StatefulSet' | 'DaemonSet';
  readonly namespace: string;
  readonly name: string;
  readonly replicas: number;
  readonly labels: Labels;
  readonly emptyDir: boolean;
  readonly graceSeconds: number;
  readonly onControlPlane?: true;
};

/** A fault injected into calls of one operation; see faults.ts. */
export type Fault = Omit<RequestOf<'control/addFault'>, 'cluster'>;
export type FaultEffect = Fault['effect'];

export type Chaos = Omit<RequestOf<'control/setChaos'>, 'cluster'>;
