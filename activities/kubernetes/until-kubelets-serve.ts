import { setTimeout as sleep } from 'node:timers/promises';
import type { ServingMachine } from '../../domain/node/serving-request.ts';
import type { ApiAccess, WorkloadCluster } from '../seams/workload-cluster.ts';

const pollMs = 125;

/**
 * Approves the kubelets' serving CSRs until the API server reaches each kubelet, which `kubectl logs` and `exec` need. Returns without an
 * error after `withinMs`, because the periodic health check approves later CSRs.
 */
export async function untilKubeletsServe(
  workload: Pick<WorkloadCluster, 'approveServingRequests' | 'reachesKubelet'>,
  access: ApiAccess,
  { machines, withinMs, signal }: { readonly machines: readonly ServingMachine[]; readonly withinMs: number; readonly signal: AbortSignal },
): Promise<void> {
  const deadline = performance.now() + withinMs;
  for (let left = machines; ; await sleep(pollMs, undefined, { signal })) {
    const signed = await workload.approveServingRequests(access, left, signal);
    // A signed CSR is not enough: a recovery or a key rotation deletes the kubelet's certificate, but the old CSR stays in the cluster.
    const serving = await Promise.all(left.map(async ({ name }) => signed.includes(name) && workload.reachesKubelet(access, name, signal)));
    left = left.filter((_, index) => !serving[index]);
    if (left.length === 0 || performance.now() >= deadline) return;
  }
}
