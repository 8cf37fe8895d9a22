import { closeSync, mkdirSync, openSync, rmSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { ConflictError, errnoOf, messageOf, UsageError } from '../../client/errors.ts';
import { formatAge } from '../render/age.ts';

const WAIT_MS = 3_000;
const RETRY_MS = 50;

/**
 * Runs `work` while holding client-go's `<file>.lock` on each kubeconfig file, so that kubectl cannot change them. `work` must be
 * synchronous. Signals are ignored meanwhile, so that no lock is left behind. Takes the locks in sorted order, as client-go does.
 * @throws ConflictError if another lock file is still there after `waitMs`; that file is not removed
 */
export async function withLockedFiles<T>(files: readonly string[], work: () => T, waitMs = WAIT_MS): Promise<T> {
  const locks = files.map((file) => `${file}.lock`).sort();
  const deadline = Date.now() + waitMs;
  for (;;) {
    const tried = tryLocked(locks, work);
    if ('result' in tried) return tried.result;
    if (Date.now() >= deadline) throw busy(tried.taken);
    await delay(RETRY_MS);
  }
}

function tryLocked<T>(locks: readonly string[], work: () => T): { readonly result: T } | { readonly taken: string } {
  const held: string[] = [];
  process.on('SIGINT', stay);
  process.on('SIGTERM', stay);
  try {
    for (const lock of locks) {
      if (!create(lock)) return { taken: lock };
      held.push(lock);
    }
    return { result: work() };
  } finally {
    for (const lock of held) rmSync(lock, { force: true });
    process.off('SIGINT', stay);
    process.off('SIGTERM', stay);
  }
}

function stay(): void {
  // An empty signal listener: without one, a signal would end the process and leave the lock files behind.
}

/** Creates a lock file; returns false if it exists. Its mode is 0, as in client-go, because nothing reads it. */
function create(lock: string): boolean {
  try {
    mkdirSync(dirname(lock), { recursive: true });
  } catch (cause) {
    throw cannotCreate(dirname(lock), cause);
  }
  try {
    closeSync(openSync(lock, 'wx', 0));
    return true;
  } catch (cause) {
    if (errnoOf(cause) === 'EEXIST') return false;
    throw cannotCreate(lock, cause);
  }
}

function cannotCreate(path: string, cause: unknown): UsageError {
  return new UsageError({
    what: `${path} cannot be created: ${messageOf(cause)}`,
    unchanged: 'no kubeconfig was changed',
    cause,
  });
}

function busy(lock: string): ConflictError {
  const modifiedAt = statSync(lock, { throwIfNoEntry: false })?.mtimeMs;
  const age = modifiedAt === undefined ? '' : `, and is ${formatAge(Date.now() - modifiedAt)} old`;
  return new ConflictError({
    what: `the kubeconfig is locked: ${lock} exists${age}`,
    where: lock,
    unchanged: 'no kubeconfig was changed',
    next: [
      'run the command again when the kubectl (or other tool) that changes the file has ended',
      `if no such tool is running, remove the stale lock: rm -f '${lock}'`,
    ],
  });
}
