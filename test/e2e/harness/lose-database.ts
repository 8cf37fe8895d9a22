import { readdir, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import type { Installation } from './installation.ts';
import { killRecorded } from './local-processes.ts';

/** Stops the installation, and deletes Temporal's SQLite database with its WAL files. Returns the names of the deleted files. */
export async function loseDatabase(installation: Installation): Promise<readonly string[]> {
  await installation.succeed(['down']);
  // A server that is still running would write to the deleted file.
  await killRecorded(installation.home);
  const { database } = installation.home;
  const files = (await readdir(dirname(database))).filter((file) => file.startsWith(basename(database)));
  if (!files.includes(basename(database))) throw new Error(`there is no ${database} to lose`);
  for (const file of files) await rm(join(dirname(database), file));
  return files;
}
