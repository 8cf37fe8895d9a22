import { createReadStream } from 'node:fs';
import { decodeText } from '../../api/decode-text.mjs';
import { readUpTo } from '../../api/read/read-up-to.ts';
import { seal } from '../../api/secrets/sealed-box.ts';
import { messageOf, UsageError } from '../../client/errors.ts';
import { fetchSealingKey } from '../../client/temporal/installation.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';

const LARGEST_KEY_FILE = 1024 * 1024;

/**
 * Reads a file that `slipway backup key export` wrote.
 * @throws UsageError
 */
export async function readKeyFile(path: string): Promise<string> {
  if (/^\s*\{\s*"/.test(path)) {
    throw new UsageError({
      what: 'the key file is a key, not a path',
      unchanged: 'nothing was sent',
      next: ['write the key into a file, and name that file'],
    });
  }
  try {
    const bytes = await readUpTo(createReadStream(path), LARGEST_KEY_FILE);
    if (bytes !== undefined) return decodeText(bytes);
  } catch (cause) {
    throw new UsageError({
      what: `the key file ${path} cannot be read: ${messageOf(cause)}`,
      unchanged: 'nothing was sent',
      cause,
    });
  }
  throw new UsageError({
    what: `${path} is not a key file: it is larger than 1 MiB`,
    unchanged: 'nothing was sent',
    next: ['name the file that "slipway backup key export" wrote'],
  });
}

/** Encrypts a backup key so that only this installation's worker can read it. */
export async function sealKey(session: TemporalSession, text: string): Promise<string> {
  return seal(await fetchSealingKey(session), text, 'backup-key');
}
