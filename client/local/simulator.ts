import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { SetupError } from '../errors.ts';
import { slipwayVersion } from '../version.ts';
import type { LocalHome } from './home.ts';
import { ownProgram, productRoot } from './own-program.ts';
import { runningRecord, writeRecord, type ProcessRecord } from './process-record.ts';
import { lastLogLines, readJsonFields } from './read-files.ts';
import { startProcess, untilReady } from './start-process.ts';

/** Default factor by which time in simulated clusters runs faster than real time. */
export const defaultSimulatorSpeed = '10';

/**
 * Starts the simulator for clusters with backend.inMemory, unless it is already running. The simulator writes its address to a file that
 * the worker reads, and saves its clusters on a normal shutdown.
 * @throws SetupError if it does not start
 */
export async function ensureSimulator(
  home: LocalHome,
  speed: string,
): Promise<{ readonly record: ProcessRecord; readonly started: boolean }> {
  const running = runningRecord(home, 'simulator');
  if (running !== undefined) return { record: running, started: false };
  const log = join(home.logs, 'simulator.log');
  const accessFile = accessFileOf(home);
  const simulator = await startProcess({
    command: process.execPath,
    args: [ownProgram('simulator'), '--access-file', accessFile, '--state-file', stateFile(home), '--speed', speed],
    env: process.env,
    cwd: productRoot,
    log,
  });
  const { pid, identity } = simulator;
  const record: ProcessRecord = {
    name: 'simulator',
    pid,
    identity,
    startedAt: Date.now(),
    log,
    address: 'starting',
    version: slipwayVersion(),
  };
  writeRecord(home, record);
  // The simulator is ready only when its address file has the new PID, because a killed simulator leaves its old file behind.
  await untilReady(
    simulator,
    () => readJsonFields(accessFile)['pid'] === pid,
    (ended) => startFailed(log, ended),
  );
  const listening = { ...record, address: String(readJsonFields(accessFile)['address']) };
  writeRecord(home, listening);
  return { record: listening, started: true };
}

/** Returns whether the simulator has saved clusters to disk, so that it must be started again. */
export function hasSavedClusters(home: LocalHome): boolean {
  return existsSync(stateFile(home));
}

/**
 * Switches a simulated Machine off, as a power failure would. `cluster` is the cluster's UID.
 * @throws SetupError if the simulator refuses
 */
export async function switchOff(home: LocalHome, target: { readonly cluster: string; readonly machine: string }): Promise<void> {
  const { address, token } = readJsonFields(accessFileOf(home));
  const response = await fetch(`${String(address)}/v1/control/setPower`, {
    method: 'POST',
    headers: { authorization: `Bearer ${String(token)}` },
    body: JSON.stringify({ ...target, on: false }),
  });
  if (!response.ok) throw new SetupError({ what: `the simulator did not switch ${target.machine} off: ${await response.text()}` });
}

function accessFileOf(home: LocalHome): string {
  return join(home.run, 'simulator-access.json');
}

function stateFile(home: LocalHome): string {
  return join(home.root, 'simulator-state.json');
}

function startFailed(log: string, ended: string | undefined): SetupError {
  return new SetupError({
    what: ended === undefined ? 'the simulator did not answer in time' : `the simulator exited during its start (${ended})`,
    where: `log: ${log}`,
    evidence: lastLogLines(log, 10),
    next: ['fix the error in the log, then: slipway up --simulator'],
  });
}
