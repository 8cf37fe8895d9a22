/** Progress of an add-on's rollout, counted as `kubectl rollout status` does. */
export type AddonRollout = {
  /** Name of the add-on, for example "kube-proxy". */
  readonly name: string;
  /**
   * Number of wanted Pods: replicas of a Deployment, or reachable Nodes of a DaemonSet, because Pods on unreachable
   * Nodes cannot be replaced.
   */
  readonly wanted: number;
  /** Number of Pods with the newest template. */
  readonly updated: number;
  /** Number of Pods with the newest template that are available. */
  readonly available: number;
  /** Number of Pods with an older template that still run. */
  readonly old: number;
  /** The outdated Pod to replace next, if Pods of unreachable Nodes keep the DaemonSet's controller from replacing it. */
  readonly stalledAt?: { readonly namespace: string; readonly name: string; readonly uid: string };
};

/** Returns what the rollouts still wait for, for example "kube-proxy 3/5 updated"; empty if all are complete. */
export function addonsToCome(rollouts: readonly AddonRollout[]): readonly string[] {
  return rollouts.flatMap(({ name, wanted, updated, available, old }) => {
    if (updated < wanted) return [`${name} ${updated}/${wanted} updated`];
    if (old > 0) return [`${name}: ${old} old ${old === 1 ? 'Pod' : 'Pods'} to end`];
    return available < wanted ? [`${name} ${available}/${wanted} available`] : [];
  });
}
