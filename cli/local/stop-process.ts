import { setTimeout as delay } from 'node:timers/promises';
import { errnoOf } from '../../client/errors.ts';
import type { LocalHome } from '../../client/local/home.ts';
import { withHomeLock } from '../../client/local/lock.ts';
import { isRunning, readRecord, removeRecord, type LocalProcessName, runningRecord } from '../../client/local/process-record.ts';
import { writeSuccess, writeWarning } from '../terminal.ts';
import { accepts } from '../../client/temporal/listening.ts';

const POLL_MS = 50;

/** Milliseconds that the worker gets to finish or hand over its activities at shutdown. Commands running on Machines are not stopped. */
export const WORKER_GRACE_MS = 30_000;
export const SERVER_GRACE_MS = 15_000;

/** Milliseconds that the simulator gets to save its clusters. */
const SIMULATOR_GRACE_MS = 10_000;

type StopOutcome = 'stopped' | 'killed' | 'not running';

/** Stops the worker, the simulator and Temporal's server with its Web UI, in this order, and prints a line for each. */
export async function stopProcesses(home: LocalHome): Promise<void> {
  await withHomeLock(home, () => stopWhileLocked(home));
}

/** Like `stopProcesses`, for a caller that holds the home's lock. */
export async function stopWhileLocked(home: LocalHome): Promise<void> {
  tell('worker', await stopRecorded({ home, name: 'worker', graceMs: WORKER_GRACE_MS }));
  const simulator = await stopRecorded({ home, name: 'simulator', graceMs: SIMULATOR_GRACE_MS });
  if (simulator !== 'not running') tell('simulator', simulator);
  await Promise.all([stopWebUi(home), stopRecorded({ home, name: 'standby', graceMs: 0 })]);
  tell("Temporal's server", await stopRecorded({ home, name: 'temporal', graceMs: SERVER_GRACE_MS }));
}

export const webUiProcesses = ['web-ui-gate', 'web-ui'] as const;

/** Stops the Web UI of a closed installation. It has nothing to save. A killed process can hold its port for a moment longer. */
export async function stopWebUi(home: LocalHome): Promise<void> {
  const gate = runningRecord(home, 'web-ui-gate');
  await Promise.all(webUiProcesses.map((name) => stopRecorded({ home, name, graceMs: 0 })));
  const deadline = Date.now() + 2_000;
  const isHeld = async () => gate !== undefined && Date.now() < deadline && (await accepts(new URL(gate.address).host));
  while (await isHeld()) await delay(POLL_MS);
}

function tell(what: string, outcome: StopOutcome): void {
  if (outcome === 'killed') writeWarning(`${what} killed, because it did not stop in time`);
  else writeSuccess(`${what} ${outcome}`);
}

/** Stops a process that `slipway up` started: sends SIGTERM, kills its process group after `graceMs`, and then removes its record. */
export async function stopRecorded(request: {
  readonly home: LocalHome;
  readonly name: LocalProcessName;
  readonly graceMs: number;
}): Promise<StopOutcome> {
  const { home, name, graceMs } = request;
  const record = readRecord(home, name);
  if (record === undefined || !isRunning(record)) {
    removeRecord(home, name);
    return 'not running';
  }
  const gone = async (withinMs: number): Promise<boolean> => {
    const deadline = Date.now() + withinMs;
    while (isRunning(record)) {
      if (Date.now() > deadline) return false;
      await delay(POLL_MS);
    }
    return true;
  };
  send(record.pid, 'SIGTERM');
  let outcome: StopOutcome = 'stopped';
  if (!(await gone(graceMs))) {
    // The process leads its own session, so its process group contains only the process and its children.
    send(-record.pid, 'SIGKILL');
    await gone(5_000);
    outcome = 'killed';
  }
  removeRecord(home, name);
  return outcome;
}

function send(pid: number, signal: 'SIGTERM' | 'SIGKILL'): void {
  try {
    process.kill(pid, signal);
  } catch (error) {
    if (errnoOf(error) !== 'ESRCH') throw error;
  }
}
