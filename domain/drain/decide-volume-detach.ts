/** A volume attached to a Node, with the name from VolumeAttachments and the Node's status. */
export type AttachedVolume = {
  readonly name: string;
  /** PersistentVolumeClaim of the volume as "namespace/name". Undefined: no claim is bound to it. */
  readonly claim?: string;
};

export type VolumeDetachFacts = {
  readonly attached: readonly AttachedVolume[];
  /** Claims of Pods that the drain does not evict. Their volumes stay attached as long as the Node exists. */
  readonly claimsOfLeftPods: readonly string[];
  readonly reachable: boolean;
  readonly elapsedMs: number;
  /** nodeVolumeDetachTimeout in milliseconds. 0 or undefined: no limit, as in Cluster API. */
  readonly timeoutMs?: number;
};

/** Whether a Machine's removal keeps waiting for Pods or volumes. `giveUp`: it continues although those in `left` remain. */
export type WaitDecision =
  | { readonly action: 'done' }
  | { readonly action: 'wait'; readonly waitingFor: readonly string[] }
  | { readonly action: 'giveUp'; readonly left: readonly string[] };

/**
 * Decides whether a Machine's removal must keep waiting for volumes to detach. Like Cluster API (shouldWaitForNodeVolumes), it does not
 * wait if the kubelet is unreachable, and ignores volumes of Pods that the drain does not evict. Deleting the machine detaches any
 * remaining volumes.
 */
export function decideVolumeDetach(facts: VolumeDetachFacts): WaitDecision {
  const { attached, claimsOfLeftPods, reachable, elapsedMs, timeoutMs = 0 } = facts;
  const waitingFor = attached.filter(({ claim }) => claim === undefined || !claimsOfLeftPods.includes(claim)).map(describe);
  if (waitingFor.length === 0) return { action: 'done' };
  const isOver = timeoutMs > 0 && elapsedMs >= timeoutMs;
  return !reachable || isOver ? { action: 'giveUp', left: waitingFor } : { action: 'wait', waitingFor };
}

function describe({ name, claim }: AttachedVolume): string {
  return claim === undefined ? name : `${name} (PersistentVolumeClaim ${claim})`;
}
