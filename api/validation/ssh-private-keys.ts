import { decodeBase64 } from '../read/provided-data.ts';
import type { Check } from './wrong.ts';

/** Returns the text of a private SSH key as OpenSSH accepts it: without byte order mark and indentation, and with Unix line ends. */
export const normalizePrivateKey = (text: string): string =>
  `${text
    .replace(/^\uFEFF/, '')
    .trim()
    .split(/\s*[\r\n]+\s*/)
    .join('\n')}\n`;

const KEY_FILE = /^-----BEGIN (OPENSSH|RSA|EC) PRIVATE KEY-----\n([\s\S]+)\n-----END \1 PRIVATE KEY-----\n$/;
const MAGIC = 'openssh-key-v1\0';

/**
 * Checks a private SSH key. Refuses encrypted ones, because the worker cannot enter a passphrase. Messages never quote
 * the key.
 */
export const checkPrivateKey: Check<string> = (text) => {
  const file = normalizePrivateKey(text);
  if (/^(ssh|ecdsa)-\S+ AAAA/.test(file)) {
    return { message: 'is a public key', expected: 'use the private key: the text of the file without ".pub"' };
  }
  const [, form, body = ''] = KEY_FILE.exec(file) ?? [];
  const isEncrypted = form === 'OPENSSH' ? readCipher(body) !== 'none' : /^Proc-Type: .*ENCRYPTED/.test(body);
  if (form === undefined || (form === 'OPENSSH' && readCipher(body) === undefined)) {
    return {
      message: 'is not a private key of OpenSSH',
      expected: 'write the whole text of the key file, from BEGIN to END; "ssh-keygen -p -f FILE" converts a key of another format',
    };
  }
  return isEncrypted
    ? {
        message: 'has a passphrase, which Slipway cannot enter',
        expected: 'use a separate key without a passphrase for Slipway, or remove the passphrase: "ssh-keygen -p -f FILE"',
      }
    : undefined;
};

/** Returns the cipher of a key in OpenSSH's own format, "none" if it is not encrypted; undefined if it has another format. */
const readCipher = (base64: string): string | undefined => {
  const bytes = Buffer.from(decodeBase64(base64) ?? []);
  if (!bytes.toString('latin1').startsWith(MAGIC) || bytes.length < MAGIC.length + 4) return undefined;
  const start = MAGIC.length + 4;
  return bytes.toString('latin1', start, start + bytes.readUInt32BE(MAGIC.length));
};
