import { setTimeout as sleep } from 'node:timers/promises';
import type { CoordinationV1Api, CoreV1Api } from '@kubernetes/client-node';
import type { WorkloadCluster } from '../seams/workload-cluster.ts';
import { observeNode } from './node-status.ts';

const pollMs = 500;

type Clients = {
  readonly core: (signal: AbortSignal) => Pick<CoreV1Api, 'readNode'>;
  readonly coordination: (signal: AbortSignal) => Pick<CoordinationV1Api, 'readNamespacedLease'>;
};

/** Namespace with a lease for each Node. A kubelet renews its lease every ten seconds and as soon as it starts. */
const leases = 'kube-node-lease';
/** Milliseconds after which a restarted kubelet has certainly written its Node's status. It does so within ten seconds. */
const statusWithinMs = 12_000;

/**
 * Waits until a restarted kubelet has renewed its lease and reported its Node as Ready after `since`. Ready alone proves nothing, because
 * it lasts about 50 s after a kubelet stops. In case the Node's clock is slow, an older status is accepted a short time after the lease
 * renewal. Ignores errors of the API server, which may run on the restarted Machine.
 */
export async function waitForKubelet(
  clients: Clients,
  node: string,
  { since, signal, onProgress }: Parameters<WorkloadCluster['waitForKubelet']>[2],
): Promise<void> {
  let heardAt: number | undefined;
  for (;;) {
    const { missing, reportedAt } = await whatIsMissing(clients, { node, since, signal });
    if (reportedAt !== undefined) heardAt ??= Date.now();
    if (missing === undefined && reportedAt !== undefined && heardAt !== undefined) {
      // Adds a second, because Kubernetes rounds the Node's heartbeat time down to whole seconds.
      if (reportedAt + 1000 > since || Date.now() - heardAt >= statusWithinMs) return;
    }
    signal.throwIfAborted();
    onProgress(missing ?? `the kubelet of ${node} to report that its Node is Ready`);
    await sleep(pollMs, undefined, { signal });
  }
}

/**
 * Checks that a kubelet has renewed its lease after `since` and that its Node is Ready. Returns what is still missing and, once the lease
 * is renewed, the Node's last heartbeat in epoch milliseconds.
 */
async function whatIsMissing(
  { core, coordination }: Clients,
  { node, since, signal }: { readonly node: string; readonly since: number; readonly signal: AbortSignal },
): Promise<{ readonly missing?: string; readonly reportedAt?: number }> {
  try {
    const { spec } = await coordination(signal).readNamespacedLease({ name: node, namespace: leases });
    if (spec?.renewTime === undefined || new Date(spec.renewTime).getTime() <= since) {
      return { missing: `the kubelet of ${node} to report` };
    }
    const found = await core(signal).readNode({ name: node });
    const heartbeat = found.status?.conditions?.find(({ type }) => type === 'Ready')?.lastHeartbeatTime;
    const reportedAt = heartbeat === undefined ? 0 : new Date(heartbeat).getTime();
    const { ready, reason, message } = observeNode(found);
    return ready === 'True' ? { reportedAt } : { reportedAt, missing: `Node ${node}: ${reason}: ${message}` };
  } catch {
    return { missing: `the API server to answer and to list Node ${node}` };
  }
}
