import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { LocalHome } from './home.ts';
import { processIdentity } from '../../config/process-identity.mjs';
import { readJsonFields } from './read-files.ts';

export type LocalProcessName = 'temporal' | 'web-ui' | 'web-ui-gate' | 'worker' | 'simulator' | 'standby' | 'service' | `forward-${number}`;

/** Record of a process that `slipway up` started, stored in `$SLIPWAY_HOME/run/<name>.json`. */
export type ProcessRecord = {
  readonly name: LocalProcessName;
  readonly pid: number;
  /** Identity of the process when it started, from processIdentity(pid). The PID alone is not enough, because the system reuses PIDs. */
  readonly identity: string;
  /** When the process was started, in epoch milliseconds. */
  readonly startedAt: number;
  readonly log: string;
  /** Address of Temporal in the records of its server and the worker. The simulator records its own address, and the service its name. */
  readonly address: string;
  readonly namespace?: string;
  /** Address of the Web UI, for example "http://127.0.0.1:8233". */
  readonly webUi?: string;
  /** True if Temporal's server asks for credentials. */
  readonly isClosed?: boolean;
  readonly version: string;
  /** Version number of the worker's workflow code (`workflowGeneration`). Workers before generation 6 do not record it. */
  readonly generation?: number;
  /** Address of the worker's store, without a password. Missing in records that older versions of Slipway wrote. */
  readonly store?: string;
  /** Name of the Docker host that the Temporal worker serves. Missing in records that older versions of Slipway wrote. */
  readonly host?: string;
};

function recordPath(home: LocalHome, name: LocalProcessName): string {
  return join(home.run, `${name}.json`);
}

/** Returns the record of a process that `slipway up` started, even if the process has ended; undefined if there is no valid record. */
export function readRecord(home: LocalHome, name: LocalProcessName): ProcessRecord | undefined {
  const fields = readJsonFields(recordPath(home, name));
  return isRecord(fields) && fields.name === name ? fields : undefined;
}

export function writeRecord(home: LocalHome, record: ProcessRecord): void {
  const path = recordPath(home, record.name);
  const temporary = `${path}.${process.pid}`;
  writeFileSync(temporary, `${JSON.stringify(record, undefined, 2)}\n`, { mode: 0o600 });
  renameSync(temporary, path);
}

export function removeRecord(home: LocalHome, name: LocalProcessName): void {
  rmSync(recordPath(home, name), { force: true });
}

export function isRunning(record: ProcessRecord): boolean {
  return processIdentity(record.pid) === record.identity;
}

/** Returns the record of a running process; undefined if the process has ended. */
export function runningRecord(home: LocalHome, name: LocalProcessName): ProcessRecord | undefined {
  const record = readRecord(home, name);
  return record !== undefined && isRunning(record) ? record : undefined;
}

function isRecord(record: Partial<Record<keyof ProcessRecord, unknown>>): record is ProcessRecord {
  return (
    typeof record.pid === 'number' &&
    Number.isSafeInteger(record.pid) &&
    record.pid > 1 &&
    typeof record.identity === 'string' &&
    typeof record.startedAt === 'number' &&
    typeof record.log === 'string' &&
    typeof record.address === 'string' &&
    typeof record.version === 'string'
  );
}
