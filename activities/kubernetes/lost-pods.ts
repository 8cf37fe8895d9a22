import { setTimeout as sleep } from 'node:timers/promises';
import { decideRelease, isEnding } from '../../domain/drain/decide-release.ts';
import { reportProgress } from '../runtime/progress.ts';
import type { DrainPod } from '../../domain/drain/drain-pod.ts';
import type { NodeMaintenance } from '../seams/node-maintenance.ts';
import type { ApiAccess } from '../seams/workload-cluster.ts';
import { inBatches } from '../runtime/until-all-ended.ts';

const parallelDeletes = 8;

type Deletion = {
  readonly maintenance: Pick<NodeMaintenance, 'listPods' | 'deletePod'>;
  readonly access: ApiAccess;
  readonly signal: AbortSignal;
};

/** Kubernetes' default grace period. */
const graceSeconds = 30;

/** Begins the deletion of Pods. It needs no proof: they stay until their kubelet confirms their end, and no kubelet starts them again. */
export async function markDeleted({ maintenance, access, signal }: Deletion, pods: readonly DrainPod[]): Promise<void> {
  const running = pods.filter((pod) => !isEnding(pod));
  await inBatches(running, parallelDeletes, (pod) => maintenance.deletePod(access, pod, graceSeconds, signal));
}

/** Deletes Pods without a grace period. Call it only with proof that their host has stopped those that must not run twice. */
export async function deleteAtOnce({ maintenance, access, signal }: Deletion, pods: readonly DrainPod[]): Promise<void> {
  await inBatches(pods, parallelDeletes, (pod) => maintenance.deletePod(access, pod, 0, signal));
}

/**
 * Deletes the terminating Pods of a Node that is out of service, and waits a limited time from `since` (epoch milliseconds) for Kubernetes
 * to detach their volumes. Returns the Pods and volumes that remain.
 */
export async function releaseNode(
  request: Deletion & { readonly maintenance: Pick<NodeMaintenance, 'listAttachedVolumes'>; readonly now: () => number },
  node: string,
  since: number,
): Promise<{ readonly left: readonly string[] }> {
  const { maintenance, access, signal, now } = request;
  for (;;) {
    const [pods, attached] = await Promise.all([
      maintenance.listPods(access, node, signal),
      maintenance.listAttachedVolumes(access, node, signal),
    ]);
    const decision = decideRelease({ pods, attached, elapsedMs: now() - since });
    if (decision.action === 'done') return { left: [] };
    if (decision.action === 'giveUp') return { left: decision.left };
    reportProgress({ phase: 'out of service', waitingFor: decision.waitingFor.slice(0, 3).join(', ') });
    // Kubernetes' Pod garbage collector would delete these Pods too, but it runs every 20 s and skips Nodes that are still Ready.
    await deleteAtOnce(request, pods.filter(isEnding));
    await sleep(1000, undefined, { signal });
  }
}

/**
 * Deletes the unfinished Pods of deleted Nodes, so that their controllers replace them at once. Kubernetes would delete them only a minute
 * later.
 */
export async function removePodsOfLostNodes(
  request: Deletion & {
    /** Names of the Nodes. All of them must be deleted or cordoned already, so that no replacement is scheduled there. */
    readonly nodes: readonly string[];
    readonly onNode: (node: string) => void;
  },
): Promise<void> {
  const { maintenance, access, nodes, signal, onNode } = request;
  for (const node of nodes) {
    onNode(node);
    const pods = (await maintenance.listPods(access, node, signal)).filter(
      ({ mirror, phase }) => !mirror && phase !== 'Succeeded' && phase !== 'Failed',
    );
    await deleteAtOnce(request, pods);
  }
}
