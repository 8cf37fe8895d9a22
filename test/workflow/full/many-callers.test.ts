import { expect, test } from 'vitest';
import { DrainImpossibleError } from '../../../activities/kubernetes/errors.ts';
import { ConflictError } from '../../../client/errors.ts';
import { followOperation, type Followed } from '../../../cli/follow/follow-operation.ts';
import { fetchProgress } from '../../../client/follow/progress.ts';
import { findViews, type View } from '../../../cli/get/find-views.ts';
import { followViews } from '../../../cli/get/watch-views.ts';
import { openSession, type TemporalSession } from '../../../client/temporal/session.ts';
import { currentOperation } from '../../../domain/state/cluster-state.ts';
import { isBlocked } from '../cluster-fixture.ts';
import { useClusters } from '../use-clusters.ts';
import { sendCommand } from '../../../client/change/send-command.ts';

const { env, startWithCluster, send, until } = useClusters();
const callers = 20;
const name = 'crowd';

const open = () =>
  openSession({
    address: env().address,
    namespace: env().client.options.namespace,
    origin: 'environment',
    connection: { address: env().address },
  });
const phaseOfScale = (views: readonly View[]) =>
  views.flatMap((view) => (view.kind === 'Operation' && view.verb === 'scale' ? [view.phase] : []))[0];

const refuseEnd = () => Promise.reject(new Error('the cluster stays'));

/** Watches the scale operation like `slipway get operations --watch`. */
function watch(session: TemporalSession, signal: AbortSignal) {
  const phases = new Set<string | undefined>();
  const screen = { show: async (views: readonly View[]) => void phases.add(phaseOfScale(views)), end: () => undefined };
  const look = () => findViews(session, { kind: 'operation', names: [], cluster: name });
  return { phases, ended: followViews({ look, hasWorker: async () => true, screen, signal, pollMs: 100 }) };
}

/** Follows an operation like every command that waits for its result. */
function follow(session: TemporalSession, operationId: string, signal: AbortSignal): Promise<Followed> {
  const view = { show: () => undefined, silent: () => undefined, end: () => undefined };
  return followOperation({
    cluster: name,
    operationId,
    view,
    look: (before) => fetchProgress(session, name, before),
    hasWorker: async () => true,
    readEnd: refuseEnd,
    signal,
    pollMs: 100,
    timeoutMs: 60_000,
  });
}

test('an abort is accepted while twenty callers wait for the Blocked operation', async () => {
  await using world = await startWithCluster(name, 1, 2);
  world.failing.set('drainNode', () => new DrainImpossibleError('w-1', ['two PodDisruptionBudgets match']));
  const owner = { role: 'worker', name: `${name}-md-0` } as const;
  const sessions = await Promise.all(Array.from({ length: callers }, open));
  const stop = new AbortController();
  try {
    // The watches begin while the workflow is idle, because a watch ends if its first query times out.
    const watchers = sessions.map((session) => watch(session, stop.signal));
    await expect.poll(() => watchers.every(({ phases }) => phases.size > 0)).toBe(true);
    const { operationId } = await send(name, 'scale', { owner, replicas: 1 });
    const followers = sessions.map((session) => follow(session, operationId, stop.signal));
    expect((await Promise.all(followers)).map((followed) => followed.kind === 'rested' && followed.operation.phase)).toEqual(
      Array.from({ length: callers }, () => 'Blocked'),
    );
    await expect.poll(() => watchers.every(({ phases }) => phases.has('Blocked'))).toBe(true);

    world.failing.clear();
    // Aborts the operation while the workflow has more waiting callers than Temporal allows. Callers that Temporal refuses try again.
    const abort = (session: TemporalSession) =>
      sendCommand(session, {
        cluster: name,
        command: 'resume',
        request: { how: 'abort', actor: 'tester', reason: 'not now' },
      });
    const aborts = await Promise.allSettled(sessions.map(abort));
    const accepted = aborts.flatMap((result) => (result.status === 'fulfilled' ? [result.value.operationId] : []));
    expect(accepted).toHaveLength(1);
    const refused = aborts.flatMap((result) =>
      result.status === 'rejected' ? [[result.reason instanceof ConflictError, String(result.reason)]] : [],
    );
    expect(refused).toEqual(Array.from({ length: callers - 1 }, () => [true, expect.stringContaining('is not Blocked')]));

    const ends = await Promise.all(sessions.map((session) => follow(session, accepted[0] ?? '', stop.signal)));
    expect(ends.every((followed) => followed.kind === 'rested' && followed.operation.phase === 'Succeeded')).toBe(true);
    await expect.poll(() => watchers.every(({ phases }) => phases.has('Superseded'))).toBe(true);
    const state = await until(name, (seen) => !isBlocked(seen) && currentOperation(seen)?.phase === 'Succeeded');
    expect(state.machines.filter(({ role }) => role === 'worker')).toHaveLength(2);
    stop.abort();
    await Promise.all(watchers.map(({ ended }) => ended));
  } finally {
    stop.abort();
    await Promise.all(sessions.map(({ connection }) => connection.close()));
  }
});
