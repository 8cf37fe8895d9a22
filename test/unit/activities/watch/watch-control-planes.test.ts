import { expect, onTestFinished, test, vi } from 'vitest';
import { createControlPlaneWatch, listenForEnds, type ControlPlaneWatch } from '../../../../activities/watch/watch-control-planes.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import type { HealthReport } from '../../../../domain/state/control-plane-health.ts';
import { recordHealth } from '../../../../domain/health/record-health.ts';
import { runningState } from '../../cli/support/sample-cluster.ts';

/** A fake cluster whose machines can be switched off. A test starts one health watch on it for each Temporal worker that it simulates. */
function createWatchedCluster({ answerMs = 0 } = {}) {
  let state: ClusterState = runningState();
  let running = true;
  let asked = 0;
  let reports: readonly HealthReport[] = [];
  const startWatch = (): ControlPlaneWatch =>
    createControlPlaneWatch({
      host: state.host,
      listClusters: () => Promise.resolve([{ name: state.identity.name, healthy: state.health === undefined }]),
      findCluster: () => {
        asked += 1;
        if (answerMs > 0) vi.setSystemTime(Date.now() + answerMs);
        return Promise.resolve(state);
      },
      tell: (_, report) => {
        reports = [...reports, report];
        state = recordHealth(state, report, 0);
        return Promise.resolve();
      },
      records: { load: () => Promise.resolve({ ...state, version: 1 }) },
      look: () =>
        Promise.resolve({
          infrastructure: {
            known: true,
            at: 0,
            value: state.machines.map(({ name, role }) => ({ name, state: running || role === 'worker' ? 'running' : 'stopped' })),
          },
          apiServer: { known: true, at: 0, value: running },
          etcd: { refused: [] },
        }),
      prober: { refresh: () => Promise.resolve(), judge: () => [] },
      warn: (message, facts) => {
        throw new Error(`${message}: ${JSON.stringify(facts)}`);
      },
    });
  return {
    startWatch,
    setRunning: (now: boolean) => (running = now),
    health: () => state.health,
    reports: () => reports,
    counts: () => ({ tellings: reports.length, asked }),
  };
}

const lookTwice = async (...watches: readonly ControlPlaneWatch[]): Promise<void> => {
  for (const watch of [...watches, ...watches]) await watch.look(AbortSignal.timeout(180_000));
};

test("one Temporal worker can clear a cluster's fault that another worker's health check has reported", async () => {
  const cluster = createWatchedCluster();
  const [first, second] = [cluster.startWatch(), cluster.startWatch()];
  await lookTwice(first, second);
  expect(cluster.health()).toBeUndefined();

  cluster.setRunning(false);
  await lookTwice(first);
  expect(cluster.health()?.quorumLost).toBeDefined();

  cluster.setRunning(true);
  await lookTwice(second);
  expect(cluster.health()).toBeUndefined();
});

test("the health watch queries a healthy cluster's workflow once and sends it no report", async () => {
  const cluster = createWatchedCluster();
  const watch = cluster.startWatch();
  await lookTwice(watch, watch, watch);
  expect(cluster.counts()).toEqual({ tellings: 0, asked: 1 });
});

test("a health report's timestamp is the start of the health check, not its end", async () => {
  vi.useFakeTimers({ toFake: ['Date'], now: 10_000 });
  onTestFinished(() => void vi.useRealTimers());
  const cluster = createWatchedCluster({ answerMs: 700 });
  const watch = cluster.startWatch();
  await lookTwice(watch);
  cluster.setRunning(false);
  await lookTwice(watch);
  cluster.setRunning(true);
  vi.setSystemTime(20_000);
  await lookTwice(watch);
  expect(cluster.reports().at(-1)).toMatchObject({ lost: [], lookedAt: 20_700 });
});

test("a failure to get Docker's events is reported once, until its reason changes or events arrive again", async () => {
  const attempts = ['no socket', 'no socket', 'denied', 'denied', 'event', 'denied'];
  const stopped = new AbortController();
  const reasons: string[] = [];
  await listenForEnds(
    { lookAt: () => Promise.resolve() },
    {
      async *ends() {
        const attempt = attempts.shift();
        if (attempt === undefined) stopped.abort();
        else if (attempt === 'event') yield runningState().identity;
        else throw new Error(attempt);
      },
      againAfterMs: 0,
      signal: stopped.signal,
      failed: (reason) => void reasons.push(reason),
    },
  );
  expect(reasons).toEqual(['no socket', 'denied', 'denied']);
});
