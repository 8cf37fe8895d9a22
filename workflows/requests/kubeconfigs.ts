import { ActivityFailure, isCancellation, proxyActivities, uuid4 } from '@temporalio/workflow';
import type { createKubeconfigActivities } from '../../activities/entry/kubeconfig-activities.ts';
import { interactive } from '../contracts/activity-options.ts';

type Activities = ReturnType<typeof createKubeconfigActivities>;
type Input<Name extends keyof Activities> = Parameters<Activities[Name]>[0];

const activities = proxyActivities<Activities>(interactive);

/** Issues a kubeconfig, also while the API server is away. `pending` then says why it has no rights yet. */
export async function issueKubeconfig(request: Omit<Input<'issueKubeconfig'>, 'id'>) {
  const id = uuid4().slice(-12);
  const { sealed } = await activities.issueKubeconfig({ ...request, id });
  return { sealed, id, ...(await trySync({ cluster: request.cluster, id })) };
}

/** Revokes a kubeconfig. `pending` says why it still has its rights. */
export async function revokeKubeconfig(request: Input<'revokeKubeconfig'>) {
  const issued = await activities.revokeKubeconfig(request);
  return { issued, ...(await trySync({ cluster: request.cluster, id: request.id })) };
}

/** Revokes what a removed user has fetched. Returns a result for each cluster concerned, whose `pending` says why rights may be left. */
export async function revokeKubeconfigsOf(removal: Input<'revokeKubeconfigsOf'>) {
  const results = (await activities.revokeKubeconfigsOf(removal)).map(async ({ cluster, ids, left }) => {
    let answer: Awaited<ReturnType<typeof trySync>> = {};
    for (const id of ids) if (answer.pending === undefined) answer = await trySync({ cluster, id });
    return { cluster: cluster.identity.name, ids, left, ...answer };
  });
  return Promise.all(results);
}

/** Does not fail if the cluster's provider host has no worker, because the store has the change and the health watch completes it. */
async function trySync(request: Input<'syncKubeconfig'>): Promise<{ readonly pending?: string }> {
  try {
    return await activities.syncKubeconfig(request);
  } catch (error) {
    if (isCancellation(error) || !(error instanceof ActivityFailure)) throw error;
    return { pending: error.cause?.message ?? error.message };
  }
}
