import type { Machine } from './machine.ts';
import type { Step } from './step.ts';

/** A recovery of the control plane from a backup. The state keeps it until the whole recovery is complete, not just the restore. */
export type Recovery = {
  readonly backup: {
    readonly id: string;
    /** Epoch milliseconds when the backup was taken. Data written after that is lost. */
    readonly createdAt: number;
    /** Kubernetes version of the control plane in the backup. The restored control plane has the same version. */
    readonly kubernetesVersion: string;
    /** Revision of the snapshot. Undefined: not known, as for a recovery onto a new cluster. */
    readonly etcdRevision?: number;
  };
  /** Set if the backup was taken from another cluster. All Machines of the recovered cluster are new then. */
  readonly from?: RecoverySource;
  /** Epoch milliseconds when the recovery was accepted. Machines created after that belong to it. */
  readonly acceptedAt: number;
  /** Names of the control-plane Machines that cannot be reused. They are out of service, and are removed once the API answers. */
  readonly lost: readonly string[];
  /** Machines that are reset and bootstrapped again where they are, by name. `isNewNode`: the backup has no Node of that name, or other keys. Its Pods end. */
  readonly reused?: Readonly<Record<string, { readonly isNewNode: boolean }>>;
  /** Number of Machines of each owner that lacks hosts for all its replicas, by a key such as "machinedeployment/demo-md-0". */
  readonly fewerReplicas?: Readonly<Record<string, number>>;
  /** True once none of the old control-plane Machines serves clients or etcd any more. */
  readonly stopped?: true;
  /** True once the API server answers with the restored data. */
  readonly restored?: true;
  /** True once etcd's former data is removed from the reused Machines. */
  readonly cleaned?: true;
};

/**
 * Keys of a cluster that is created from a backup of another. `kept`: it replaces the backed-up cluster and keeps its keys. `own`: it gets
 * new keys, so that neither cluster accepts the other's credentials.
 */
export type RecoveryKeys = 'kept' | 'own';

export type RecoverySource = {
  readonly cluster: { readonly name: string; readonly uid: string };
  /**
   * API endpoint of the backed-up cluster, for example "https://172.30.4.2:6443". Restored objects that contain this address must still
   * reach the new API server.
   */
  readonly endpoint: string;
  readonly keys: RecoveryKeys;
};

/** Returns the current recovery until the API server serves the restored data. During that time Slipway runs only restore steps. */
export function pendingRecovery({ recovery }: { readonly recovery?: Recovery }): Recovery | undefined {
  return recovery?.restored === true ? undefined : recovery;
}

export function isRecovering(state: { readonly recovery?: Recovery }): boolean {
  return pendingRecovery(state) !== undefined;
}

/** True if the current recovery reuses the Machine. It then has a Node and data, although its phase is that of a new Machine. */
export function isReused({ recovery }: { readonly recovery?: Recovery }, machine: string | undefined): boolean {
  return machine !== undefined && Object.hasOwn(recovery?.reused ?? {}, machine);
}

/**
 * True if the step started before the current recovery was accepted. A recovery starts everything again, so the results
 * of earlier steps do not count.
 */
export function isOfBefore({ recovery }: { readonly recovery?: Recovery }, step: Pick<Step, 'startedAt'>): boolean {
  return recovery !== undefined && step.startedAt < recovery.acceptedAt;
}

/** True if the current recovery has marked the Machine for removal, which sets `deletion.at` to the recovery's `acceptedAt`. */
export function isDropped({ recovery }: { readonly recovery?: Recovery }, { deletion }: Machine): boolean {
  return recovery !== undefined && deletion?.at === recovery.acceptedAt;
}
