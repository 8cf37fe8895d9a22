import { chownSync, existsSync, readFileSync, realpathSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { messageOf, UsageError } from '../../client/errors.ts';
import { findLosses } from '../../domain/loss/find-losses.ts';

/** Size above which a file is no earlier output of a command, and is not read. */
const LARGEST_OUTPUT = 64 * 1024 * 1024;

/**
 * Refuses a path that the user has named if writing there would destroy something. Call it before the command has any effect.
 * @param isRenewed tells whether the file's text is an earlier version of what the command writes
 * @throws UsageError
 */
export function refuseOverwrite(path: string, isRenewed: (text: string) => boolean = () => false, advice: readonly string[] = []): void {
  if (!existsSync(path)) return;
  const present = statSync(path);
  const refuse = (what: string) =>
    new UsageError({ what, unchanged: 'nothing was changed', next: ['name another file, or move this one away', ...advice] });
  if (!present.isFile()) throw refuse(`${path} is not a regular file`);
  const isOwn = (): boolean => {
    try {
      return present.size <= LARGEST_OUTPUT && isRenewed(readFileSync(path, 'utf8'));
    } catch {
      // A file that cannot be read or parsed is no output of this command.
      return false;
    }
  };
  if (findLosses({ action: 'write file', path, bytes: present.size, isRenewed: isOwn() }).length > 0) {
    throw refuse(`${path} already exists, and its content would be lost`);
  }
}

/**
 * Writes a file that only the user can read. Replaces an existing file only after the new text is completely on disk.
 * Keeps symbolic links, and keeps the owner if root writes another user's file.
 * @throws UsageError; the file is unchanged then
 */
export function writePrivateFile(path: string, content: string | Uint8Array): void {
  const target = existsSync(path) ? realpathSync.native(path) : path;
  const temporary = `${target}.${process.pid}.tmp`;
  try {
    writeFileSync(temporary, content, { flag: 'wx', mode: 0o600, flush: true });
    const before = statSync(target, { throwIfNoEntry: false });
    if (before !== undefined && process.getuid?.() === 0) chownSync(temporary, before.uid, before.gid);
    renameSync(temporary, target);
  } catch (cause) {
    rmSync(temporary, { force: true });
    throw new UsageError({
      what: `${path} cannot be written: ${messageOf(cause)}`,
      unchanged: 'the file is unchanged',
      cause,
    });
  }
}
