import { setTimeout as sleep } from 'node:timers/promises';
import type { ServingMachine } from '../../domain/node/serving-request.ts';
import type { ApiAccess, WorkloadCluster } from '../seams/workload-cluster.ts';

const pollMs = 125;

/**
 * Approves the CSRs of these Machines' kubelets until `kubectl logs` and `exec` work for all of them, or for `withinMs`. After that, the
 * periodic health check approves what is left.
 */
export async function untilKubeletsServe(
  workload: Pick<WorkloadCluster, 'approveServingRequests' | 'reachesKubelet'>,
  access: ApiAccess,
  { machines, withinMs, signal }: { readonly machines: readonly ServingMachine[]; readonly withinMs: number; readonly signal: AbortSignal },
): Promise<void> {
  const deadline = performance.now() + withinMs;
  for (let left = machines; ; await sleep(pollMs, undefined, { signal })) {
    const signed = await workload.approveServingRequests(access, left, signal);
    // The signed CSR may be that of a certificate which a recovery or a rotation has removed, while the kubelet has yet to ask again.
    const serving = await Promise.all(left.map(async ({ name }) => signed.includes(name) && workload.reachesKubelet(access, name, signal)));
    left = left.filter((_, index) => !serving[index]);
    if (left.length === 0 || performance.now() >= deadline) return;
  }
}
