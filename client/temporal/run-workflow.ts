import { randomBytes } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import type { WorkflowHandle } from '@temporalio/client';
import type { SearchAttributePair } from '@temporalio/common';
import { hasPolledLately } from '../../domain/state/serving-host.ts';
import type * as workflows from '../../workflows/all.ts';
import { controlTaskQueue } from '../../workflows/contracts/contracts.ts';
import { isRead, readersWorkflowId, readQuery, readWorkflowId, type Read } from '../../workflows/contracts/reads.ts';
import { requestKinds, type RequestType } from '../../workflows/contracts/request-kinds.ts';
import { clusterNameKey, startUnlisted } from '../../workflows/contracts/search-attributes.ts';
import { currentActor, currentCaller } from '../actor.ts';
import { InstallationOpenError } from '../errors.ts';
import { localHome } from '../local/home.ts';
import { isRunning, readRecord } from '../local/process-record.ts';
import { translateFailure } from './failures.ts';
import { noWorker, type Attempt, unreachable } from './no-answer.ts';
import { isDenied } from './refusal.ts';
import { repeatQuery } from './repeat-query.ts';
import { withDeadline, type TemporalSession, sinceMs } from './session.ts';

const POLLER_CHECK_MS = 1_000;
const ABANDON_MS = 2_000;

/** The sessions in which Temporal has refused to start a workflow. */
export const readers = new WeakSet<TemporalSession>();

export type WorkflowType = keyof typeof workflows;
export type InputOf<Type extends WorkflowType> = Parameters<(typeof workflows)[Type]>[0];
export type ResultOf<Type extends WorkflowType> = Awaited<ReturnType<(typeof workflows)[Type]>>;

type WorkflowRequest<Type extends RequestType> = Omit<Attempt, 'session'> & {
  readonly type: Type;
  /** Prefix of the workflow's ID. A random suffix makes the ID unique. */
  readonly idPrefix: string;
  readonly input?: InputOf<Type>;
  readonly timeoutMs?: number | undefined;
};

/**
 * Starts a short workflow and waits for its result. Repeats it after closing the installation, if the worker asks for that.
 * @throws NoWorkerError as soon as it is clear that no worker runs; CliError if the workflow fails
 */
export async function runWorkflow<Type extends RequestType>(
  session: TemporalSession,
  request: WorkflowRequest<Type>,
): Promise<ResultOf<Type>> {
  try {
    return await runOnce(session, request);
  } catch (error) {
    if (error instanceof InstallationOpenError && (await session.closeInstallation?.()) === true) return runOnce(session, request);
    throw error;
  }
}

async function runOnce<Type extends RequestType>(session: TemporalSession, request: WorkflowRequest<Type>): Promise<ResultOf<Type>> {
  const { type, idPrefix, input, timeoutMs = 60_000, ...attempt } = request;
  const isChange = requestKinds[type] === 'change';
  const workflowId = `${idPrefix}-${randomBytes(4).toString('hex')}`;
  const abort = new AbortController();
  const startedAt = performance.now();
  const { typedSearchAttributes = [], ...metadata } = requestMetadata(idPrefix);
  const start = (attributes: readonly SearchAttributePair[]) =>
    withDeadline(session, () =>
      session.client.start<(...args: readonly unknown[]) => Promise<ResultOf<Type>>>(type, {
        taskQueue: controlTaskQueue,
        workflowId,
        args: input === undefined ? [] : [input],
        workflowExecutionTimeout: timeoutMs,
        typedSearchAttributes: [...typedSearchAttributes, ...attributes],
        memo: currentCaller(),
        ...metadata,
      }),
    );
  try {
    const starting =
      isChange || requestKinds[type] === 'listed'
        ? start([])
        : startUnlisted(start, (details) =>
            session.reporter.trace(`Temporal refused the search attribute that hides this request, so the Web UI lists it: ${details}`),
          );
    const handle = await starting.catch((error: unknown) => {
      if (!isRead(type) || !isDenied(error)) throw error;
      return startAsReader<ResultOf<Type>>(session, { type, input }, { ...attempt, session });
    });
    const result = withDeadline(session, () => session.connection.withAbortSignal(abort.signal, () => handle.result()), timeoutMs + 5_000);
    // A change that a worker has begun waits for the next worker, because ending it would leave it half done.
    const withoutWorker = failWithoutWorker(session, attempt, abort.signal).catch(async (error: unknown) => {
      if (!abort.signal.aborted && isChange && (await hasBegun(session, handle))) return result;
      throw error;
    });
    return await Promise.race([result, withoutWorker]).catch(async (error: unknown) => {
      await abandon(session, isChange, handle).catch(() => undefined);
      throw error;
    });
  } catch (error) {
    throw translateFailure(error, { ...attempt, session });
  } finally {
    abort.abort();
    session.reporter.trace(`workflow ${type} (${workflowId}): ${sinceMs(startedAt)}`);
  }
}

/** Asks a worker to start a read-only workflow on behalf of a user whom Temporal does not allow to start workflows (ADR 30). */
async function startAsReader<Result>(session: TemporalSession, { type, input }: Pick<Read, 'type' | 'input'>, attempt: Attempt) {
  readers.add(session);
  session.reporter.trace('this user may not start workflows in Temporal, so a worker starts the workflow instead');
  const read = { nonce: randomBytes(8).toString('hex'), type, input, actor: currentActor() };
  await repeatQuery(session, {
    workflowId: readersWorkflowId,
    send: () => session.client.getHandle(readersWorkflowId).query(readQuery, read),
    explain: (error) => translateFailure(error, attempt),
  });
  return session.client.getHandle<() => Promise<Result>>(readWorkflowId(read));
}

/** Terminates a request's workflow after the CLI has stopped waiting. A change that has begun runs on, so that it completes. */
async function abandon(
  session: TemporalSession,
  isChange: boolean,
  handle: Pick<WorkflowHandle, 'fetchHistory' | 'terminate'>,
): Promise<void> {
  if (isChange && (await hasBegun(session, handle, ABANDON_MS))) return;
  await withDeadline(session, () => handle.terminate('the caller has gone'), ABANDON_MS);
}

async function hasBegun(session: TemporalSession, handle: Pick<WorkflowHandle, 'fetchHistory'>, ms?: number): Promise<boolean> {
  const { events } = await withDeadline(session, () => handle.fetchHistory(), ms);
  return (events ?? []).some((event) => Boolean(event.workflowTaskCompletedEventAttributes));
}

async function failWithoutWorker(session: TemporalSession, attempt: Omit<Attempt, 'session'>, signal: AbortSignal): Promise<never> {
  await delay(POLLER_CHECK_MS, undefined, { signal });
  if (!(await hasWorker(session))) throw noWorker({ ...attempt, session });
  return new Promise<never>(() => undefined);
}

/**
 * Returns whether a worker has polled the task queue within about the last minute. If `pid` is given, only the worker with that process ID
 * counts, which is possible because a worker's Temporal identity ends with its process ID.
 * @throws TemporalUnreachableError
 */
export async function hasWorker(session: TemporalSession, pid?: number, queue = controlTaskQueue): Promise<boolean> {
  const request = { namespace: session.target.namespace, taskQueue: { name: queue } };
  const answer = await withDeadline(session, () => session.connection.workflowService.describeTaskQueue(request)).catch(
    (error: unknown) => {
      throw unreachable(session.target, error);
    },
  );
  // Temporal lists a killed worker as a poller for another minute, so the local worker is ignored if its process has ended.
  const local = readRecord(localHome(), 'worker');
  const ended = local === undefined || isRunning(local) ? undefined : local.pid;
  return (answer.pollers ?? []).some((poller) => {
    const polling = Number(poller.identity?.split(':').at(-1));
    return (pid === undefined ? polling !== ended : polling === pid) && hasPolledLately(poller, Date.now());
  });
}

type Metadata = { readonly staticSummary: string; readonly typedSearchAttributes?: SearchAttributePair[] };

/**
 * Returns the summary and search attributes that Temporal's Web UI shows for a workflow: the request, the cluster and the user. The first
 * two are parsed from the workflow ID, such as "cluster/demo/kubeconfig".
 */
export function requestMetadata(workflowId: string): Metadata {
  const [kind, cluster, ...what] = workflowId.split('/');
  const asked = `asked for by ${currentActor()}`;
  if (kind !== 'cluster' || cluster === undefined) return { staticSummary: `${workflowId.replaceAll('/', ' ')}, ${asked}` };
  return {
    staticSummary: `${cluster}: ${what.length === 0 ? 'Kubernetes cluster' : what.join(' ')}, ${asked}`,
    typedSearchAttributes: [{ key: clusterNameKey, value: cluster }],
  };
}
