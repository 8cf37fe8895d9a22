import { statfsSync, statSync } from 'node:fs';
import { dirname, isAbsolute, join } from 'node:path';
import { localHome, type LocalHome } from './home.ts';
import { readRecord } from './process-record.ts';
import { lastLogLines } from './read-files.ts';

/** Free bytes below which a disk counts as full, because Temporal's database could not write its next entry. */
const LEAST_BYTES = 512 * 1024;

export type FullDisk = {
  readonly folder: string;
  /** Mount point of the full disk. */
  readonly disk: string;
  /** Last message about the full disk in Temporal's log. */
  readonly evidence: string | undefined;
};

/**
 * Returns the full disk that prevents this host's Temporal server and worker from answering; undefined if there is
 * none, or if the server runs on another host.
 */
export function findFullDiskOfServer(): FullDisk | undefined {
  const home = localHome();
  return readRecord(home, 'temporal') === undefined ? undefined : findFullDisk(home);
}

/** Returns the first full disk among those that hold SLIPWAY_HOME, the store and the folders in `others`; undefined if none is full. */
export function findFullDisk(home: LocalHome, others: readonly string[] = []): FullDisk | undefined {
  const folder = [home.root, ...(isAbsolute(home.store) ? [home.store] : []), ...others].find(hasNoRoom);
  if (folder === undefined) return undefined;
  const complaints = lastLogLines(join(home.logs, 'temporal.log')).match(
    /database or disk is full[^"]*|no space left on device|disk quota exceeded/gi,
  );
  return { folder, disk: mountPoint(folder), evidence: complaints === null ? undefined : `Temporal's log: ${complaints.at(-1)}` };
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
