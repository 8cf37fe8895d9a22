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

/** Deletes Pods without a grace period. Call it only for Pods of a Node that is powered off, deleted or in breakfix. */
export async function deleteAtOnce({ maintenance, access, signal }: Deletion, pods: readonly DrainPod[]): Promise<void> {
  await inBatches(pods, parallelDeletes, (pod) => maintenance.deletePod(access, pod, 0, signal));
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
