/** A recovery of the control plane from a backup. The state keeps it until the whole recovery is complete, not just the restore. */
export type Recovery = {
  readonly backup: {
    readonly id: string;
    /** Epoch milliseconds when the backup was taken. Data written after that is lost. */
    readonly createdAt: number;
    /** Kubernetes version of the control plane in the backup. The restored control plane has the same version. */
    readonly kubernetesVersion: string;
  };
  /** Set if the backup was taken from another cluster. All Machines of the recovered cluster are new then. */
  readonly from?: RecoverySource;
  /** Epoch milliseconds when the recovery was accepted. Machines created after that belong to it. */
  readonly acceptedAt: number;
  /** Names of the old control-plane Machines. They are out of service, and are removed once a new one serves. */
  readonly lost: readonly string[];
  /** True once none of the old control-plane Machines serves clients or etcd any more. */
  readonly stopped?: true;
  /** True once the API server answers with the restored data. */
  readonly restored?: true;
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
