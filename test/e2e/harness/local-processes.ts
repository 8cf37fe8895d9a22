import { existsSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import type { LocalHome } from '../../../client/local/home.ts';
import { isRunning, runningRecord, type LocalProcessName, type ProcessRecord } from '../../../client/local/process-record.ts';
import { ownerProfilePath } from '../../../config/tool-paths.mjs';

/** Returns the worker or Temporal server that `slipway up` has recorded. @throws if it is not running */
export function requireProcess(home: LocalHome, name: LocalProcessName): ProcessRecord {
  const record = runningRecord(home, name);
  if (record === undefined) throw new Error(`no ${name} runs for ${home.root}`);
  return record;
}

/** Kills the recorded process with SIGKILL, and waits until it is gone. */
export async function killProcess(record: ProcessRecord): Promise<void> {
  if (!isRunning(record)) return;
  process.kill(record.pid, 'SIGKILL');
  for (let waited = 0; isRunning(record); waited += 20) {
    if (waited > 10_000) throw new Error(`${record.name} (process ${record.pid}) outlived SIGKILL`);
    await delay(20);
  }
}

/** Kills everything that `slipway up` has started, to clean up after a test in any state. */
export async function killRecorded(home: LocalHome): Promise<void> {
  for (const name of ['worker', 'simulator', 'standby', 'web-ui-gate', 'web-ui', 'temporal'] as const) {
    const record = runningRecord(home, name);
    if (record !== undefined) await killProcess(record);
  }
}

/** Returns the variables with which a command in another home reaches this home's Temporal, whether that is closed or open. */
export function reachTemporal(home: LocalHome): NodeJS.ProcessEnv {
  const profile = ownerProfilePath({ SLIPWAY_HOME: home.root });
  return existsSync(profile) ? { TEMPORAL_CONFIG_FILE: profile } : { TEMPORAL_ADDRESS: requireProcess(home, 'temporal').address };
}
