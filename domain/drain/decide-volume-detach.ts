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

export type VolumeDetachDecision =
  | { readonly action: 'done'; readonly reasons: readonly string[] }
  | { readonly action: 'wait'; readonly waitingFor: readonly string[]; readonly reasons: readonly string[] }
  /** The Machine is removed although these volumes are attached. Removing its infrastructure detaches them. */
  | { readonly action: 'giveUp'; readonly left: readonly string[]; readonly reasons: readonly string[] };

/**
 * Decides whether the Machine's removal still has to wait for volumes. It does not wait if the kubelet that would
 * unmount them does not answer (Cluster API machine_controller.go, shouldWaitForNodeVolumes), nor for volumes of Pods
 * that the drain does not evict.
 */
export function decideVolumeDetach(facts: VolumeDetachFacts): VolumeDetachDecision {
  const { attached, claimsOfLeftPods, reachable, elapsedMs, timeoutMs = 0 } = facts;
  const waitingFor = attached.filter(({ claim }) => claim === undefined || !claimsOfLeftPods.includes(claim)).map(describe);
  if (waitingFor.length === 0) {
    return { action: 'done', reasons: [attached.length === 0 ? 'no volume is attached' : 'only volumes of Pods that stay are attached'] };
  }
  if (!reachable) {
    return { action: 'giveUp', left: waitingFor, reasons: ['its Node does not answer, so its volumes would never be detached'] };
  }
  if (timeoutMs > 0 && elapsedMs >= timeoutMs) {
    return { action: 'giveUp', left: waitingFor, reasons: [`nodeVolumeDetachTimeoutSeconds of ${timeoutMs / 1000} s is over`] };
  }
  return { action: 'wait', waitingFor, reasons: ['volumes are attached yet'] };
}

function describe({ name, claim }: AttachedVolume): string {
  return claim === undefined ? name : `${name} (PersistentVolumeClaim ${claim})`;
}
