import { observeCluster } from '../../client/read/observe-cluster.ts';
import { fetchCluster } from '../../client/temporal/clusters.ts';
import { hasWorker } from '../../client/temporal/run-workflow.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { describeOwner } from '../../domain/state/owner.ts';
import type { RolloutTarget } from '../arguments/owner-argument.ts';
import { exitCodeOf } from '../exit-codes.ts';
import { writeValue, type OutputFlags } from '../output.ts';
import { renderRollout } from '../render/rollout.ts';
import { untilDetached } from '../signals.ts';
import { colorsFor, writeData } from '../terminal.ts';
import { selectShown, viewRollout, type ShownRollout } from '../views/rollout-view.ts';
import { withTemporal } from '../with-temporal.ts';
import { findTarget } from './find-target.ts';
import { followStatus, type StatusRequest } from './follow-status.ts';
import { createStatusView } from './status-views.ts';

export type StatusFlags = OutputFlags & { readonly watch: boolean; readonly timeout?: number; readonly cluster?: string };

/**
 * Prints the status of a rollout, and keeps updating it with --watch.
 * @throws DetachedError on Ctrl-C; NotFoundError; OperationBlockedError or OperationCancelledError if the rollout has stopped;
 * TimeoutError after --timeout; TemporalUnreachableError
 */
export async function showRolloutStatus(target: RolloutTarget, flags: StatusFlags): Promise<void> {
  const { watch, output } = flags;
  await withTemporal(async (session) => {
    const { cluster, owner } = await findTarget(session, target, flags.cluster);
    const look = () => fetchCluster(session, cluster);
    const observe = async (state: ClusterState) => (await observeCluster(session, state)).nodes;
    const shown = watch
      ? await follow({ cluster, owner, look, observe, hasWorker: () => hasWorker(session), timeoutMs: flags.timeout }, flags)
      : await look().then(async (state) => selectShown(state, await observe(state), owner));
    if (output !== 'table') await writeValue(viewRollout(owner === undefined ? `cluster/${cluster}` : describeOwner(owner), shown), output);
    else if (!watch) writeData(renderRollout(shown, colorsFor(process.stdout)));
    if (!shown.complete) process.exitCode = exitCodeOf('differs');
  });
}

async function follow(request: Omit<StatusRequest, 'view' | 'signal'>, { output }: OutputFlags): Promise<ShownRollout> {
  const view = createStatusView({ showsProgress: output === 'table' });
  const detached = {
    what: `detached from the rollout of cluster ${request.cluster}`,
    unchanged: 'the operation continues in the background',
  };
  return untilDetached(detached, (signal) => followStatus({ ...request, view, signal }).finally(() => view.end()));
}
