import { chownSync, existsSync, realpathSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { messageOf, UsageError } from '../../client/errors.ts';

/**
 * Writes a file that only the user can read. Replaces an existing file only after the new text is completely on disk.
 * Keeps symbolic links, and keeps the owner if root writes another user's file.
 * @throws UsageError; the file is unchanged then
 */
export function writePrivateFile(path: string, content: string | Uint8Array): void {
  const target = existsSync(path) ? realpathSync(path) : path;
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
