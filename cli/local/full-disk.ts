import { closeSync, fstatSync, openSync, readSync, statfsSync, statSync } from 'node:fs';
import { dirname, isAbsolute, join } from 'node:path';
import { defined } from '../../api/defined.ts';
import { localHome, type LocalHome } from './home.ts';
import { readRecord } from './process-record.ts';

/** Free bytes below which a disk counts as full, because Temporal's database could not write its next entry. */
const LEAST_BYTES = 512 * 1024;
const TAIL_BYTES = 16 * 1024;

export type FullDisk = {
  readonly folder: string;
  /** Mount point of the full disk. */
  readonly disk: string;
  /** Last message about the full disk in Temporal's log. */
  readonly evidence?: string;
};

/**
 * Returns the full disk that prevents this host's Temporal server and worker from answering; undefined if there is
 * none, or if the server runs on another host.
 */
export function findFullDiskOfServer(): FullDisk | undefined {
  const home = localHome();
  return readRecord(home, 'temporal') === undefined ? undefined : findFullDisk(home);
}

/** Returns the first folder on a full disk: one that the installation writes to, or one of `others`. */
export function findFullDisk(home: LocalHome, others: readonly string[] = []): FullDisk | undefined {
  const folder = [home.root, ...(isAbsolute(home.store) ? [home.store] : []), ...others].find(hasNoRoom);
  if (folder === undefined) return undefined;
  const evidence = lastComplaint(join(home.logs, 'temporal.log'));
  return { folder, disk: mountPoint(folder), ...defined({ evidence }) };
}

function hasNoRoom(folder: string): boolean {
  try {
    const { bavail, bfree, bsize } = statfsSync(nearestExisting(folder));
    return (process.getuid?.() === 0 ? bfree : bavail) * bsize < LEAST_BYTES;
  } catch {
    return false;
  }
}

function nearestExisting(folder: string): string {
  return statSync(folder, { throwIfNoEntry: false }) === undefined && dirname(folder) !== folder
    ? nearestExisting(dirname(folder))
    : folder;
}

/** Returns the mount point of a folder's disk: the highest folder on the same disk. */
function mountPoint(folder: string): string {
  const here = nearestExisting(folder);
  const above = dirname(here);
  return above === here || statSync(above).dev !== statSync(here).dev ? here : mountPoint(above);
}

function lastComplaint(log: string): string | undefined {
  try {
    const file = openSync(log, 'r');
    try {
      const { size } = fstatSync(file);
      const tail = Buffer.alloc(Math.min(size, TAIL_BYTES));
      readSync(file, tail, 0, tail.length, size - tail.length);
      const text = tail
        .toString('utf8')
        .match(/database or disk is full[^"]*|no space left on device|disk quota exceeded/gi)
        ?.at(-1);
      return text === undefined ? undefined : `Temporal's log: ${text}`;
    } finally {
      closeSync(file);
    }
  } catch {
    return undefined;
  }
}
