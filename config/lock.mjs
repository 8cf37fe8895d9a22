// @ts-check
import { linkSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { processIdentity } from './process-identity.mjs';

/**
 * Runs `work` while no other process holds the lock file at `path`. Takes over a lock that names no running process: that of a killed
 * holder, and one that a power cut has left empty or damaged.
 * @template T
 * @param {{path: string, waitMs: number, onWait?: (holder: number) => void, busy: (holder: number) => Error}} options
 * @param {() => Promise<T>} work
 * @returns {Promise<T>}
 * @throws the error of `busy` if the holder still runs after `waitMs`
 */
export async function withLock({ path, waitMs, onWait, busy }, work) {
  const deadline = performance.now() + waitMs;
  let hasWaited = false;
  mkdirSync(dirname(path), { recursive: true });
  while (!tryLock(path)) {
    const holder = runningHolder(path) ?? removeStale(path);
    if (holder === undefined) continue;
    if (performance.now() > deadline) throw busy(holder);
    if (!hasWaited) onWait?.(holder);
    hasWaited = true;
    await delay(100);
  }
  try {
    return await work();
  } finally {
    rmSync(path, { force: true });
  }
}

/**
 * Creates the lock file with link(2), so that other processes never see it without its content.
 * @param {string} path
 */
function tryLock(path) {
  const temporary = `${path}.${process.pid}`;
  try {
    writeFileSync(temporary, JSON.stringify({ pid: process.pid, identity: processIdentity(process.pid) }));
    linkSync(temporary, path);
    return true;
  } catch (error) {
    if (hasCode(error, 'EEXIST')) return false;
    throw error;
  } finally {
    rmSync(temporary, { force: true });
  }
}

/**
 * Removes a stale lock. If another process has taken the lock meanwhile, puts its file back and returns its ID.
 * @param {string} path
 */
function removeStale(path) {
  const aside = `${path}.stale.${process.pid}`;
  try {
    renameSync(path, aside);
    const holder = runningHolder(aside);
    if (holder !== undefined) linkSync(aside, path);
    return holder;
  } catch (error) {
    if (hasCode(error, 'ENOENT') || hasCode(error, 'EEXIST')) return undefined;
    throw error;
  } finally {
    rmSync(aside, { force: true, recursive: true });
  }
}

/**
 * Returns the ID of the process that the lock file names, if that process still runs.
 * @param {string} path
 * @returns {number | undefined}
 */
function runningHolder(path) {
  try {
    const { pid, identity } = JSON.parse(readFileSync(path, 'utf8'));
    return typeof identity === 'string' && processIdentity(pid) === identity ? pid : undefined;
  } catch {
    return undefined;
  }
}

/**
 * @param {unknown} error
 * @param {string} code
 */
function hasCode(error, code) {
  return error instanceof Error && 'code' in error && error.code === code;
}
