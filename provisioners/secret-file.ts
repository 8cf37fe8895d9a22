import { mkdtempSync, openSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/**
 * Writes a file that exists until this process ends, and returns its path. On Linux the file is only an open descriptor, so that
 * nothing stays on the disk if the process is killed.
 */
export function writeSecretFile(content: string | Uint8Array): string {
  const folder = mkdtempSync(join(tmpdir(), 'slipway-provisioner-'));
  const removeFolder = (): void => rmSync(folder, { recursive: true, force: true });
  const path = join(folder, 'secret');
  const descriptor = openSync(path, 'w', 0o600);
  const isLinux = process.platform === 'linux';
  if (isLinux) removeFolder();
  else process.once('exit', removeFolder);
  writeFileSync(descriptor, content);
  return isLinux ? `/proc/${process.pid}/fd/${descriptor}` : path;
}
