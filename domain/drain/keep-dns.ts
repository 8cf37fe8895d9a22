import type { PodDecision } from './decide-drain.ts';
import type { DrainPod } from './drain-pod.ts';

export const dnsNamespace = 'kube-system';

/** Longest time that a drain waits for another DNS Pod, because that one may never become ready. */
const patienceMs = 45_000;

export function isDnsPod({ namespace, labels }: DrainPod): boolean {
  return namespace === dnsNamespace && labels?.['k8s-app'] === 'kube-dns';
}

/**
 * Puts off the eviction of the cluster's last ready DNS Pod while another one is on its way. kubeadm gives CoreDNS no PodDisruptionBudget,
 * and both of its Pods start on the first Node.
 * @param round `dnsPods`: those of all Nodes. `timeoutMs`: the drain's time limit; 0: none
 */
export function keepDns(
  decisions: readonly PodDecision[],
  { dnsPods, elapsedMs, timeoutMs = 0 }: { readonly dnsPods: readonly DrainPod[]; readonly elapsedMs: number; readonly timeoutMs?: number },
): readonly PodDecision[] {
  if (elapsedMs >= (timeoutMs > 0 ? Math.min(patienceMs, timeoutMs / 2) : patienceMs)) return decisions;
  const evicted = new Set(decisions.filter(({ action }) => action === 'evict').map(({ pod }) => pod.uid));
  const serving = dnsPods.filter(({ ready, deletingSince }) => ready === true && deletingSince === undefined);
  const last = serving.at(-1);
  if (last === undefined || serving.some(({ uid }) => !evicted.has(uid))) return decisions;
  // Counts Pods on the drained Node too, because Kubernetes replaces them once evicted. Unscheduled Pods may never start.
  const isAnotherComing = dnsPods.some(
    ({ uid, node, phase }) => uid !== last.uid && node !== undefined && phase !== 'Failed' && phase !== 'Succeeded',
  );
  if (!isAnotherComing) return decisions;
  const reasons = ["it is the last ready Pod of the cluster's DNS"];
  return decisions.map((decision) => (decision.pod.uid === last.uid ? { ...decision, action: 'later', reasons } : decision));
}
