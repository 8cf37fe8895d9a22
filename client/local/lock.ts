import { linkSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { ConflictError, errnoOf } from '../errors.ts';
import type { LocalHome } from './home.ts';
import { processIdentity } from './process-identity.ts';
import { readJsonFields } from './read-files.ts';

const WAIT_MS = 120_000;

/**
 * Runs `work` while no other `slipway up` or `slipway down` can run; waits for a running one. Takes over the lock of a process that no
 * longer runs.
 * @throws ConflictError if the other process does not finish within two minutes
 */
export async function withHomeLock<T>(home: LocalHome, work: () => Promise<T>): Promise<T> {
  const path = join(home.run, 'lock');
  const deadline = Date.now() + WAIT_MS;
  while (!tryLock(path)) {
    const holder = readHolder(path);
    if (holder !== undefined && processIdentity(holder.pid) !== holder.identity) {
      removeStale(path);
      continue;
    }
    if (Date.now() > deadline) {
      throw new ConflictError({
        what: `another slipway (process ${holder?.pid ?? 'unknown'}) is starting or stopping local processes`,
        where: path,
        unchanged: 'nothing was started or stopped',
        next: ['wait for it, then run the command again'],
      });
    }
    await delay(100);
  }
  try {
    return await work();
  } finally {
    rmSync(path, { force: true });
  }
}

/** Creates the lock file with link(2), so that the file is never visible without its content, even after a power failure. */
function tryLock(path: string): boolean {
  const temporary = `${path}.${process.pid}`;
  writeFileSync(temporary, JSON.stringify({ pid: process.pid, identity: processIdentity(process.pid) }), { mode: 0o600, flush: true });
  try {
    linkSync(temporary, path);
    return true;
  } catch (error) {
    if (errnoOf(error) === 'EEXIST') return false;
    throw error;
  } finally {
    rmSync(temporary, { force: true });
  }
}

/**
 * Removes the lock file of a dead process. To avoid a race with other processes, it renames the file first, and renames it back if the lock
 * turns out to have a new holder.
 */
function removeStale(path: string): void {
  const aside = `${path}.stale.${process.pid}`;
  try {
    renameSync(path, aside);
    const holder = readHolder(aside);
    if (holder !== undefined && processIdentity(holder.pid) === holder.identity) linkSync(aside, path);
  } catch (error) {
    if (errnoOf(error) !== 'ENOENT') throw error;
  } finally {
    rmSync(aside, { force: true });
  }
}

function readHolder(path: string): { readonly pid: number; readonly identity: string } | undefined {
  const { pid, identity } = readJsonFields(path);
  return typeof pid === 'number' && typeof identity === 'string' ? { pid, identity } : undefined;
}
