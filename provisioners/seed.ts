import { createHash } from 'node:crypto';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runTool } from './run-tool.ts';

/** Returns the disk image from which cloud-init's NoCloud source reads a machine's host name and user data. `more` maps file names to texts. */
export async function makeSeed(
  { order, userData }: { readonly order: string; readonly userData: string },
  more: Readonly<Record<string, string>> = {},
): Promise<Buffer> {
  // Only this user can open the folder.
  const folder = await mkdtemp(join(tmpdir(), 'slipway-seed-'));
  try {
    const id = createHash('sha256').update(userData).digest('hex').slice(0, 16);
    await writeFile(join(folder, 'meta-data'), JSON.stringify({ 'instance-id': id, 'local-hostname': order }), { mode: 0o600 });
    for (const [name, text] of Object.entries({ 'user-data': userData, ...more })) {
      await writeFile(join(folder, name), text, { mode: 0o600 });
    }
    return await runTool('xorriso', ['-as', 'mkisofs', '-quiet', '-volid', 'cidata', '-joliet', '-rock', folder]);
  } finally {
    await rm(folder, { recursive: true });
  }
}
