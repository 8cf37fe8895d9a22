import type { GroupAnnotations } from '../../api/node-group.ts';
import type { LabelSelector } from '../../api/label-selector.ts';
import type { Taint } from '../../api/taint.ts';
import type { AutoscalerMemory } from './memory.ts';
import type { Labels, NodeSelectorTerm, PodClass, Resources } from './pod-class.ts';
import type { AutoscalerSettings } from './settings.ts';

/**
 * One Pod as a short row: `[name, class, node, createdAt, deletionAt]`.
 * `class` and `node` are indexes in `AutoscalerInput.classes` and `.nodes`. Node −1 means that the scheduler found
 * none. A nominated Pod counts as running on its nominated Node. `deletionAt` is the Pod's `deletionTimestamp`. Times
 * are in epoch milliseconds. Pods that have finished, and Pods that the scheduler has not tried yet, have no row.
 */
export type PodRow = readonly [name: string, podClass: number, node: number, createdAt: number, deletionAt?: number];

export type NodeFacts = {
  readonly name: string;
  /**
   * Name of the node group (MachineDeployment) of its Machine; undefined for control planes and other Machines that are
   * never scaled.
   */
  readonly group?: string;
  readonly labels: Labels;
  readonly taints: readonly Taint[];
  readonly allocatable: Resources;
  readonly capacity: Resources;
  readonly createdAt: number;
  /** When the Node became Ready, in epoch milliseconds; undefined if it is not. */
  readonly readySince?: number;
  readonly cordoned?: true;
  /** True if the Machine of this Node is being removed. */
  readonly deleting?: true;
  /**
   * The Node's annotation `cluster-autoscaler.kubernetes.io/scale-down-disabled`. Holds the raw text if the value is neither "true" nor
   * "false".
   */
  readonly scaleDownDisabled?: true | string;
  /** Claims whose data would be lost with the Node, and that no person has given up. Undefined: none. */
  readonly holds?: readonly string[];
  /** Largest number of volumes on the Node, by CSI driver. */
  readonly volumeLimits?: Resources;
};

/** A MachineDeployment that the autoscaler can grow and shrink. */
export type NodeGroup = GroupAnnotations & {
  readonly namespace: string;
  readonly name: string;
  /** Desired size of the node group: its MachineDeployment's `spec.replicas`. */
  readonly target: number;
  /** True while a rollout replaces the node group's Machines. The autoscaler does not scale the group meanwhile. */
  readonly rollingOut?: true;
  /**
   * Set while another operation changes the node group, so that the autoscaler must not shrink it. With `holdsGrowth` the group must not
   * grow either; that flag is unset only if the operation replaces a single Machine.
   */
  readonly busy?: { readonly message: string; readonly holdsGrowth?: true };
  /** Labels, taints and extended resources that the group's Nodes get from the manifest and from Slipway. */
  readonly manifest: { readonly labels: Labels; readonly taints: readonly Taint[]; readonly resources?: Resources };
  /** Resources that the kubelet reserves: `kubeReserved`, `systemReserved` and the hard eviction limits. */
  readonly reserved?: Resources;
  /** Machines without a Node. `since`: when each was requested. */
  readonly unregistered: readonly { readonly machine: string; readonly since: number }[];
  /** Number of hosts that are free or can be ordered for this node group. Undefined unless its Machines run on hosts. */
  readonly spareHosts?: number;
  /** The pool whose provisioner makes the group's hosts, if there is one. */
  readonly pool?: { readonly name: string; readonly maxMachines: number };
  /**
   * Number of the node group's Machines that wait for a provisioner to deliver a host, whoever asked for them. They have no name yet, so
   * `unregistered` lacks them.
   */
  readonly ordered?: number;
  /** The latest failure to create or remove a Machine of this node group. If it names no Machine, it applies to all that lack a Node. */
  readonly failure?: {
    readonly at: number;
    readonly message: string;
    readonly machine?: string;
    /** Number of Machines for which a provisioner has delivered no host. */
    readonly undelivered?: number;
  };
};

export type PodDisruptionBudget = {
  readonly namespace: string;
  readonly name: string;
  readonly selector?: LabelSelector;
  readonly disruptionsAllowed: number;
};

/** A DaemonSet with the class of its Pods. */
export type DaemonSet = { readonly name: string; readonly pods: PodClass };

/** A PersistentVolumeClaim with the scheduling constraints of its volume or its StorageClass. */
export type VolumeClaim = {
  readonly state: 'Bound' | 'WaitForFirstConsumer' | 'Unbound';
  readonly driver?: string;
  /** True if the volume has the access mode ReadWriteOncePod, so that only one Pod can use it. */
  readonly forOnePod?: true;
  /** Nodes from which the volume can be used, or on which it can be created. At least one term must match. */
  readonly nodeAffinity?: readonly NodeSelectorTerm[];
  /** Zones and regions in which the volume is available, by label key. Nodes without zone or region labels may use the volume too. */
  readonly zones?: Readonly<Record<string, readonly string[]>>;
};

/** Everything on which one autoscaler decision depends. Plain JSON, so that it can be stored and replayed with other settings. */
export type AutoscalerInput = {
  /** Time of the decision, in epoch milliseconds. */
  readonly now: number;
  /** Random seed that breaks ties between equally good scale-up options. */
  readonly seed: string;
  readonly settings: AutoscalerSettings;
  /** Why the autoscaler may not scale the cluster now, for example a pause or a recovery. */
  readonly held?: string;
  readonly nodeGroups: readonly NodeGroup[];
  readonly nodes: readonly NodeFacts[];
  readonly classes: readonly PodClass[];
  readonly pods: readonly PodRow[];
  readonly budgets: readonly PodDisruptionBudget[];
  readonly daemonSets: readonly DaemonSet[];
  /** PersistentVolumeClaims by `NAMESPACE/NAME`. */
  readonly claims: Readonly<Record<string, VolumeClaim>>;
  /** Labels of namespaces, for selectors that use them. */
  readonly namespaces: Readonly<Record<string, Labels>>;
  /** Replica counts of Pod controllers by `NAMESPACE/KIND/NAME`. An unlisted controller does not exist. Undefined if they are unknown. */
  readonly controllers?: Readonly<Record<string, number>>;
  readonly memory: AutoscalerMemory;
};
