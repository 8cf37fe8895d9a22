import { tmpdir } from 'node:os';
import { causesOf, CliError, messageOf, SetupError } from '../client/errors.ts';
import { findFullDisk, findFullDiskOfServer } from '../client/local/full-disk.ts';
import { localHome } from '../client/local/home.ts';
import { shellWord } from '../client/shell-word.ts';

/** Replaces an error by one that names a full disk, if that is the real cause. A command would otherwise often report only a timeout. */
export function explainError(error: unknown): unknown {
  const saysFull = causesOf(error).some(({ message }) => /\b(ENOSPC|EDQUOT)\b|database or disk is full/.test(message));
  const isSilence = error instanceof CliError && (error.kind === 'noWorker' || error.kind === 'temporalUnreachable');
  if (!saysFull && !isSilence) return error;
  const full = saysFull ? findFullDisk(localHome(), [process.cwd(), tmpdir()]) : findFullDiskOfServer();
  if (full === undefined) return error;
  return new SetupError({
    what: `no room is left on the disk at ${full.disk}`,
    where: full.folder,
    evidence: full.evidence ?? messageOf(error),
    unchanged: 'clusters keep running; accepted work continues by itself once there is free space',
    next: [`make room at ${full.disk}   (see: du -xh ${shellWord(full.folder)} | sort -h | tail)`, 'then run the same command again'],
    cause: error,
  });
}
