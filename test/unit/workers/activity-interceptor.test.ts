import { once } from 'node:events';
import { MockActivityEnvironment } from '@temporalio/testing';
import { DefaultLogger } from '@temporalio/worker';
import { afterEach, expect, test, vi } from 'vitest';
import { activityStartedAt, cancellationSignal } from '../../../activities/runtime/progress.ts';
import { ActivityGuard } from '../../../workers/activity-interceptor.ts';
import { HostNotFoundError } from '../../../activities/hosts/errors.ts';
import { reworded } from '../../../activities/runtime/final-error.ts';

type Told = { readonly workflow: string; readonly run: string | undefined; readonly signal: string; readonly attempt: number };

/** Runs one attempt of an activity, and returns its result and the signals that its workflow received. */
async function attemptAt(request: { readonly attempt: number; readonly workflowType?: string; readonly refuses?: boolean }) {
  const { attempt, workflowType = 'joinMachine', refuses = false } = request;
  const told: Told[] = [];
  const getHandle = (workflow: string, run?: string) => ({
    signal: async ({ name }: { readonly name: string }, fact: { readonly attempt: number }) => {
      if (refuses) throw new Error('the workflow has ended');
      told.push({ workflow, run, signal: name, attempt: fact.attempt });
    },
  });
  const info = { attempt, workflowType, workflowExecution: { workflowId: 'cluster/demo/machine/w-1/join', runId: 'run-1' } };
  const environment = new MockActivityEnvironment(info, {
    interceptors: [(context) => ({ inbound: new ActivityGuard(context) })],
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the only part of a client that the guard may use
    client: { workflow: { getHandle }, withAbortSignal: async (_: AbortSignal, run: () => Promise<unknown>) => run() } as never,
  });
  return { answer: await environment.run(async () => 'done'), told };
}

test("the activity interceptor signals the attempt number of a retried activity to its step's workflow", async () => {
  const { answer, told } = await attemptAt({ attempt: 3 });
  expect(told).toEqual([{ workflow: 'cluster/demo/machine/w-1/join', run: 'run-1', signal: 'retried', attempt: 3 }]);
  expect(answer).toBe('done');
});

test.each([
  ["sends no signal for an activity's first attempt", { attempt: 1 }],
  ["sends no signal to a cluster's own workflow", { attempt: 2, workflowType: 'clusterWorkflow' }],
  ['sends no signal to a workflow of a CLI request', { attempt: 2, workflowType: 'readMachineLogs' }],
])('the activity interceptor %s', async (_, request) => {
  expect((await attemptAt(request)).told).toEqual([]);
});

test("a retried activity runs even if the signal to its step's workflow fails", async () => {
  expect(await attemptAt({ attempt: 2, refuses: true })).toEqual({ answer: 'done', told: [] });
});

afterEach(() => void vi.useRealTimers());

function guarded(workflowType = 'joinMachine'): MockActivityEnvironment {
  const info = { workflowType, scheduledTimestampMs: Date.now() };
  return new MockActivityEnvironment(info, {
    interceptors: [(context) => ({ inbound: new ActivityGuard(context) })],
    logger: new DefaultLogger('ERROR'),
  });
}

const sleepForAnHour = (): void => void vi.setSystemTime(Date.now() + 3_600_000);

async function timesOutInSleep(): Promise<string> {
  sleepForAnHour();
  return 'timed out';
}

test("the result of a step's activity does not count if the worker has slept meanwhile, but that of another activity does", async () => {
  vi.useFakeTimers({ toFake: ['Date'] });
  await expect(guarded().run(timesOutInSleep)).rejects.toMatchObject({ type: 'WorkerLostError', details: [{ watchedMs: 0 }] });
  expect(await guarded('readMachineLogs').run(timesOutInSleep)).toBe('timed out');
});

test("a step's activity is stopped after a sleep, and reports only the time before the sleep as watched", async () => {
  vi.useFakeTimers({ toFake: ['Date', 'setInterval', 'clearInterval'], now: Date.now() + 86_400_000 });
  const result = guarded().run(async () => {
    const aborted = once(cancellationSignal(), 'abort');
    vi.advanceTimersByTime(30_000);
    sleepForAnHour();
    vi.advanceTimersByTime(2000);
    await aborted;
  });
  await expect(result).rejects.toMatchObject({ type: 'WorkerLostError', details: [{ watchedMs: 30_000 }] });
});

test('the timeouts of an activity that was scheduled before a sleep start after the sleep', async () => {
  vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 2 * 86_400_000 });
  const environment = new MockActivityEnvironment(
    { scheduledTimestampMs: Date.now() - 3_600_000 },
    { interceptors: [(context) => ({ inbound: new ActivityGuard(context) })] },
  );
  expect(await environment.run(async () => activityStartedAt())).toBe(Date.now());
});

test.each([
  ['Error', 'WorkerDiskFullError', 'WorkerDiskFullError'],
  ['StoreUnavailableError', 'StoreUnavailableError', 'StoreUnavailableError'],
  ['BackupDestinationFullError', 'WorkerDiskFullError', 'BackupDestinationFullError'],
])('an %s that a full disk has caused reaches a step as %s, and another workflow as %s', async (name, type, elsewhere) => {
  const cause = Object.assign(new Error('no space left on device'), { code: 'ENOSPC' });
  const error = Object.assign(new Error('cannot write', { cause }), { name, isFinal: name === 'BackupDestinationFullError' });
  await expect(guarded().run(() => Promise.reject(error))).rejects.toMatchObject({ type });
  await expect(guarded('backupCluster').run(() => Promise.reject(error))).rejects.toMatchObject({ type: elsewhere });
});

test.for([
  ['a final error ends the retries', new HostNotFoundError('a'), 8, true],
  ['also after a provider host has passed it on', reworded(new HostNotFoundError('a'), 'on host b'), 8, true],
  ['another error does not', new Error('a'), 8, false],
  ['nor does a final one if the attempts have no limit, which Temporal gives as 0', new HostNotFoundError('a'), 0, false],
] as const)('%s', async ([, error, maximumAttempts, nonRetryable]) => {
  const environment = new MockActivityEnvironment(
    { retryPolicy: { maximumAttempts } },
    { interceptors: [(context) => ({ inbound: new ActivityGuard(context) })], logger: new DefaultLogger('ERROR') },
  );
  await expect(environment.run(() => Promise.reject(error))).rejects.toMatchObject({ type: error.name, nonRetryable });
});
