import { UNINITIALIZED_TAINT } from '../../api/cloud-controller.ts';
import type { WorkloadStatus } from '../addons/workloads.ts';
import { once } from './once.ts';

/** A fact read from the running cluster, or the reason why it could not be read. */
export type Observed<T> =
  | { readonly known: true; readonly value: T; readonly at: number }
  | { readonly known: false; readonly reason: string; readonly at: number };

/** Applies `change` to an observed value. An observation that could not be read is returned unchanged. */
export function mapObserved<T>(observed: Observed<T>, change: (value: T) => T): Observed<T> {
  return observed.known ? { ...observed, value: change(observed.value) } : observed;
}

export type ObservedNode = {
  readonly name: string;
  readonly ready: 'True' | 'False' | 'Unknown';
  readonly reason: string;
  readonly message: string;
  readonly kubeletVersion: string;
  /** When the Node's Ready condition last changed, in epoch milliseconds. */
  readonly readySince: number;
  /** True while the Node waits for a cloud controller manager. */
  readonly uninitialized?: true;
  /** True if the Node has the taint of a Machine in breakfix. */
  readonly inBreakfix?: true;
};

export const nodesByName = once((nodes: readonly ObservedNode[]) => new Map(nodes.map((node) => [node.name, node])));

export const awaitedController = `a cloud controller manager to remove the taint ${UNINITIALIZED_TAINT}`;

/** A condition of a Node, as `kubectl describe node` shows it. */
export type NodeCondition = {
  readonly type: string;
  readonly status: 'True' | 'False' | 'Unknown';
  readonly reason: string;
  readonly message: string;
  /** Epoch milliseconds since when the status has its current value. Undefined: not known. */ readonly changedAt?: number;
};

/** Volumes that can be reached only from these Nodes: usually one, or several that each have a replica. */
export type HeldData = {
  readonly nodes: readonly string[];
  /** True if the Nodes have no replicas: any one of them may have the only copy. */
  readonly onAny?: true;
  /** The volumes' claims, each as "namespace/name", or as `nameRetained` calls a volume without a claim. */
  readonly claims: readonly string[];
  /** True if an annotation of their StorageClass allows the loss of these volumes. */
  readonly scratch?: true;
  /** Set for volumes that are in a zone or the like, and on no Node. `nodes` and `claims` are then empty. */
  readonly placed?: PlacedData;
};

/** The volumes of one place, such as a zone or a cloud's location. */
export type PlacedData = {
  readonly name: string;
  readonly claims: readonly string[];
  /** The Nodes that reach them, and those that are known to be in another place. */
  readonly reach: readonly string[];
  readonly elsewhere: readonly string[];
  /** The Machines whose pool would make their successors in another place. Undefined: not asked. */
  readonly moved?: readonly string[];
};

export type ObservedData = Observed<readonly HeldData[]>;

/** A PersistentVolume with data, wherever it is stored. */
export type ObservedVolume = {
  /** As in `HeldData`. */
  readonly claim: string;
  /** Its CSI driver, and its ID there. */
  readonly driver?: string;
  readonly handle?: string;
  readonly scratch?: true;
};

export type ClusterObservation = {
  readonly apiServer: Observed<'ready'>;
  readonly nodes: Observed<readonly ObservedNode[]>;
  readonly machines: Observed<
    readonly {
      readonly name: string;
      readonly state: 'running' | 'stopped' | 'absent';
      /** Why the provider could not read the state of the machine, which then counts as running. */
      readonly unknown?: string;
    }[]
  >;
  readonly backends: Observed<readonly { readonly name: string; readonly state: 'up' | 'down' | 'maintenance' }[]>;
  /** The static Pods of the control planes. Undefined: not requested. */
  readonly components?: Observed<
    readonly { readonly machine: string; readonly type: string; readonly healthy: boolean; readonly message: string }[]
  >;
  /** Data on the cluster's Machines. Undefined: not requested. */
  readonly data?: ObservedData;
  /** Undefined: not requested. */
  readonly volumes?: Observed<readonly ObservedVolume[]>;
  /** Undefined: not requested. */
  readonly addons?: readonly { readonly kind: string; readonly name: string; readonly workloads: Observed<readonly WorkloadStatus[]> }[];
};

/** Returns an observation of a cluster that could not be read: API server, Nodes, machines and backends are all unknown. */
export function unknownObservation(reason: string, at: number): ClusterObservation {
  const unknown = { known: false, reason, at } as const;
  return { apiServer: unknown, nodes: unknown, machines: unknown, backends: unknown };
}
