import { dirname, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { readVariable, variables } from '../../api/environment.mjs';
import { ConflictError, SetupError } from '../../client/errors.ts';
import { shownStore, type LocalHome } from '../../client/local/home.ts';
import { ownProgram, productRoot } from '../../client/local/own-program.ts';
import { isRunning, runningRecord, writeRecord, type ProcessRecord } from '../../client/local/process-record.ts';
import { lastLogLines } from '../../client/local/read-files.ts';
import { START_LIMIT_MS, startProcess } from '../../client/local/start-process.ts';
import { describeInstallation } from '../../client/temporal/installation.ts';
import { exemptServer } from '../../client/temporal/proxies.ts';
import { hasWorker } from '../../client/temporal/run-workflow.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import { slipwayVersion } from '../../client/version.ts';
import { readBundle, workerBundle } from '../../packaging/kept-bundle.mjs';
import { workflowGeneration } from '../../workflows/contracts/contracts.ts';
import type { InstallationDescription } from '../../workflows/contracts/request-contracts.ts';
import { hasCodeChangedSince } from './changed-code.ts';
import { keepWorkersVariables, knownVariables, mergeVariables, refuseOtherVariables, saveLasting } from './saved-variables.ts';
import { stopRecorded, WORKER_GRACE_MS } from './stop-process.ts';

/**
 * Environment variables that make glibc return the worker's freed memory to the system. By default, each of the worker's twenty threads
 * keeps large freed blocks in its own malloc arena. Values set by the user take precedence.
 */
export const allocatorSettings = { MALLOC_ARENA_MAX: '2', MALLOC_MMAP_THRESHOLD_: '131072' } as const;

export type RunningWorker = {
  readonly record: ProcessRecord;
  readonly started: boolean;
  readonly installation: InstallationDescription;
  /** Version of the running worker that `slipway up` replaced; undefined if there was none. */
  readonly replaced?: string;
};

/**
 * Starts the local worker, unless it is already running, and waits until it answers. Saves its variables once it has accepted them.
 * @param isSupervised true in the service, whose variables `up --service` saves
 * @throws ConflictError if a running worker is newer, or has other settings; SetupError if it ends or does not answer
 */
export async function ensureWorker(home: LocalHome, session: TemporalSession, isSupervised: boolean): Promise<RunningWorker> {
  const { address, namespace } = session.target;
  const running = runningRecord(home, 'worker');
  const known = knownVariables(home);
  const wanted = mergeVariables(known, process.env);
  const start = async (): Promise<RunningWorker> => {
    const worker = await startWorker(home, session);
    if (!isSupervised) saveLasting(home, known, wanted);
    return worker;
  };
  if (running === undefined) return start();
  if (running.address !== address || running.namespace !== namespace) {
    throw new ConflictError({
      what: `the running worker (process ${running.pid}) serves Temporal at ${running.address}, namespace ${running.namespace}`,
      where: `wanted: ${address}, namespace ${namespace}`,
      unchanged: 'nothing was started or stopped',
      next: ['slipway down', 'slipway up'],
    });
  }
  refuseDowngrade(running);
  // Replaces a running worker from a different version of Slipway, because it could not run the current workflows.
  const isOther = running.version !== slipwayVersion() || running.generation !== workflowGeneration;
  // The worker is also replaced if its code has changed, which happens in a checkout without a new version.
  const isReplaced = isOther || hasCodeChangedSince(productRoot, running.startedAt);
  if (isReplaced) {
    await stopForSuccessor(home);
    return { ...(await start()), replaced: running.version };
  }
  if (readVariable('SLIPWAY_STORE') !== undefined) refuseOtherStore(home, running);
  if (!isSupervised) refuseOtherVariables(home, known, wanted);
  return { record: running, started: false, installation: await answerWhenPolling(session, running) };
}

/**
 * Stops the running worker, and keeps its variables for the next one.
 * @throws ConflictError if the next worker could not take over the running one's clusters
 */
export async function stopForSuccessor(home: LocalHome): Promise<void> {
  const running = runningRecord(home, 'worker');
  if (running === undefined) return;
  refuseDowngrade(running);
  refuseOtherStore(home, running);
  keepWorkersVariables(home);
  await stopRecorded({ home, name: 'worker', graceMs: WORKER_GRACE_MS });
}

function refuseOtherStore(home: LocalHome, { pid, store }: ProcessRecord): void {
  if (store === undefined || store === shownStore(home)) return;
  throw new ConflictError({
    what: `the running worker (process ${pid}) uses the store in ${store}`,
    where: `wanted: ${shownStore(home)}`,
    unchanged: 'nothing was started or stopped',
    next: ['set SLIPWAY_STORE to that store, or', 'slipway down, then slipway up'],
  });
}

/** @throws ConflictError if the running worker is of a newer workflow generation, whose clusters this version could not manage */
export function refuseDowngrade(running: ProcessRecord | undefined): void {
  if (running?.generation === undefined || running.generation <= workflowGeneration) return;
  throw new ConflictError({
    what: `the running worker (process ${running.pid}, version ${running.version}) is newer than this command, whose worker could not manage its clusters`,
    where: `workflow generation ${running.generation}; this command has ${workflowGeneration}`,
    unchanged: 'nothing was started or stopped',
    next: ["install the worker's version of Slipway, or a later one"],
  });
}

/**
 * Returns the path of the worker's program. Prefers the prebuilt bundle, which needs less memory, if the sources have not
 * changed since `npm ci`.
 */
export function workerProgram(): string {
  return readBundle(productRoot, workerBundle) === undefined ? ownProgram('workers') : join(productRoot, dirname(workerBundle), 'main.mjs');
}

async function startWorker(home: LocalHome, session: TemporalSession): Promise<RunningWorker> {
  const { address, namespace } = session.target;
  const log = join(home.logs, 'worker.log');
  const started = await startProcess({
    command: process.execPath,
    args: [workerProgram()],
    env: {
      ...allocatorSettings,
      ...exemptServer(process.env, address),
      SLIPWAY_HOME: home.root,
      SLIPWAY_STORE: home.store,
      TEMPORAL_ADDRESS: address,
      TEMPORAL_NAMESPACE: namespace,
      // Address of Temporal's Web UI, for links in notices.
      SLIPWAY_WEB_UI: readVariable('SLIPWAY_WEB_UI') ?? runningRecord(home, 'temporal')?.webUi,
    },
    cwd: productRoot,
    log,
  });
  const record: ProcessRecord = {
    name: 'worker',
    pid: started.pid,
    identity: started.identity,
    startedAt: Date.now(),
    log,
    address,
    namespace,
    version: slipwayVersion(),
    generation: workflowGeneration,
    store: shownStore(home),
    host: readVariable('SLIPWAY_HOST') ?? variables.SLIPWAY_HOST.default,
  };
  writeRecord(home, record);
  const ended = started.exited.then((how): never => {
    throw endedWorker(log, how);
  });
  const installation = await Promise.race([ended, answerWhenPolling(session, record)]);
  return { record, started: true, installation };
}

function endedWorker(log: string, how?: string): SetupError {
  return new SetupError({
    what: `the worker exited during its start${how === undefined ? '' : ` (${how})`}`,
    where: `log: ${log}`,
    evidence: withoutNoise(lastLogLines(log, 12)),
    next: ['fix the error in the log, then: slipway up'],
  });
}

/** Removes stack frames and info entries from lines of the worker's log, so that the error is easy to find. */
function withoutNoise(lines: string): string {
  return lines.replaceAll(/^(\s+at |\{"level":30,).*\n?/gm, '');
}

/**
 * Asks the local worker to describe the installation. Waits until it polls Temporal first, because a worker on another host could otherwise
 * answer instead.
 */
async function answerWhenPolling(session: TemporalSession, record: ProcessRecord): Promise<InstallationDescription> {
  const { pid, log } = record;
  const deadline = Date.now() + START_LIMIT_MS;
  while (Date.now() < deadline) {
    if (await hasWorker(session, pid)) return describeInstallation(session, deadline - Date.now(), record.host);
    const isGone = !isRunning(record);
    // Waits a second after the worker's process has exited, so that the more useful error with its exit status is reported first.
    await delay(isGone ? 1_000 : 200);
    if (isGone) throw endedWorker(log);
  }
  throw new SetupError({
    what: `the worker (process ${pid}) did not become ready within ${START_LIMIT_MS / 60_000} minutes`,
    where: `log: ${log}`,
    unchanged: 'the worker is still starting, which takes longer on a busy host',
    evidence: lastLogLines(log, 12),
    next: ['slipway status   (shows whether it answers now)', 'slipway down, then slipway up'],
  });
}
