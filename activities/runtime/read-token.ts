import { createReadStream } from 'node:fs';
import { decodeText } from '../../api/decode-text.mjs';
import { readUpTo } from '../../api/read/read-up-to.ts';

/** Maximum bytes of a bearer token. HTTP servers accept no header this long. */
const longestToken = 64 * 1024;

/**
 * Reads a bearer token from a file. `variable` is the environment variable that names the file, for error messages.
 * @throws Error
 */
export async function readToken(file: string, variable: string): Promise<string> {
  const token = await readUpTo(createReadStream(file), longestToken).catch(() => {
    throw new Error(`the token could not be read from ${file} (${variable})`);
  });
  if (token === undefined) throw new Error(`${file} (${variable}) is too long for a token`);
  return decodeText(token).trim();
}
