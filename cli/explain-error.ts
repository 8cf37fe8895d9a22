import { tmpdir } from 'node:os';
import { CliError, SetupError } from './errors.ts';
import { findFullDisk, findFullDiskOfServer } from './local/full-disk.ts';
import { localHome } from './local/home.ts';
import { shellWord } from './render/shell-word.ts';

/**
 * Returns a more precise error if the real cause is a full disk. A command that only times out
 * cannot see the cause itself.
 */
export function explainError(error: unknown): unknown {
  const isSilence = error instanceof CliError && (error.kind === 'noWorker' || error.kind === 'temporalUnreachable');
  if (!saysFull(error) && !isSilence) return error;
  const full = saysFull(error) ? findFullDisk(localHome(), [process.cwd(), tmpdir()]) : findFullDiskOfServer();
  if (full === undefined) return error;
  const evidence = full.evidence ?? (error instanceof Error ? error.message : String(error));
  return new SetupError({
    what: `no room is left on the disk at ${full.disk}`,
    where: full.folder,
    evidence,
    unchanged: 'clusters keep running; accepted work continues by itself once there is free space',
    next: [`make room at ${full.disk}   (see: du -xh ${shellWord(full.folder)} | sort -h | tail)`, 'then run the same command again'],
    cause: error,
  });
}

function saysFull(error: unknown): boolean {
  for (let current = error, depth = 0; current instanceof Error && depth < 10; current = current.cause, depth += 1) {
    if (/\b(ENOSPC|EDQUOT)\b|database or disk is full/.test(current.message)) return true;
  }
  return false;
}
