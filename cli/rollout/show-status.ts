import { defined } from '../../api/defined.ts';
import { describeOwner, type Owner } from '../../domain/state/owner.ts';
import { DetachedError } from '../errors.ts';
import { exitCodeOf } from '../exit-codes.ts';
import { observeCluster } from '../describe/observe-cluster.ts';
import { writeValue } from '../output.ts';
import type { RolloutTarget } from '../arguments/owner-argument.ts';
import { renderRollout } from '../render/rollout.ts';
import { fetchCluster } from '../temporal/clusters.ts';
import { hasWorker } from '../temporal/run-workflow.ts';
import { withTemporal, type TemporalSession } from '../temporal/session.ts';
import { colorsFor, writeData } from '../terminal.ts';
import { viewRollout } from '../views/rollout-view.ts';
import { selectShown, type ShownRollout } from '../views/shown-rollout.ts';
import { findTarget } from './find-target.ts';
import { followStatus } from './follow-status.ts';
import { createSilentStatusView, createStatusView } from './status-views.ts';

type StatusFlags = {
  readonly watch: boolean;
  readonly timeout?: number;
  readonly cluster?: string;
  readonly output: 'table' | 'json' | 'yaml';
};

/**
 * Prints the status of a rollout, and follows it with --watch.
 * @throws DetachedError on Ctrl-C; NotFoundError; the errors of followStatus
 */
export async function showRolloutStatus(target: RolloutTarget, flags: StatusFlags): Promise<void> {
  const { watch, output } = flags;
  await withTemporal(async (session) => {
    const { cluster, owner } = await findTarget(session, target, flags.cluster);
    const asked = { cluster, ...defined({ owner }) };
    const shown = watch
      ? await follow(session, { ...asked, ...defined({ timeoutMs: flags.timeout }), silent: output !== 'table' })
      : await lookOnce(session, asked);
    if (output !== 'table') await writeValue(viewRollout(owner === undefined ? `cluster/${cluster}` : describeOwner(owner), shown), output);
    else if (!watch) writeData(renderRollout(shown, colorsFor(process.stdout)));
    if (!shown.complete) process.exitCode = exitCodeOf('differs');
  });
}

type Asked = { readonly cluster: string; readonly owner?: Owner };

async function lookOnce(session: TemporalSession, { cluster, owner }: Asked): Promise<ShownRollout> {
  const state = await fetchCluster(session, cluster);
  return selectShown(state, (await observeCluster(session, state)).nodes, owner);
}

async function follow(
  session: TemporalSession,
  asked: Asked & { readonly timeoutMs?: number; readonly silent: boolean },
): Promise<ShownRollout> {
  const { cluster, owner, timeoutMs, silent } = asked;
  const abort = new AbortController();
  const detach = (): void => {
    if (abort.signal.aborted) process.exit(exitCodeOf('detached'));
    abort.abort(
      new DetachedError({
        what: `detached from the rollout of cluster ${cluster}`,
        unchanged: 'the operation continues in the background',
      }),
    );
  };
  // Uses `on` instead of `once`, because log-update ends the process on a signal that has no other listener.
  process.on('SIGINT', detach);
  process.on('SIGTERM', detach);
  const view = silent ? createSilentStatusView() : createStatusView();
  try {
    return await followStatus({
      cluster,
      ...defined({ owner }),
      look: () => fetchCluster(session, cluster),
      observe: async (state) => (await observeCluster(session, state)).nodes,
      hasWorker: () => hasWorker(session),
      view,
      signal: abort.signal,
      ...defined({ timeoutMs }),
    });
  } finally {
    view.end();
    process.off('SIGINT', detach);
    process.off('SIGTERM', detach);
  }
}
