import { decodeBase64 } from '../read/provided-data.ts';
import type { Check } from './wrong.ts';
import { hasStandIn } from '../secrets/stand-in.ts';

/** Returns the text of a private SSH key as OpenSSH accepts it: without byte order mark and indentation, and with Unix line ends. */
export const normalizePrivateKey = (text: string): string =>
  `${text
    .replace(/^\uFEFF/, '')
    .trim()
    .split(/\s*[\r\n]+\s*/)
    .join('\n')}\n`;

const KEY_FILE = /^-----BEGIN (OPENSSH |RSA |EC |ENCRYPTED |)PRIVATE KEY-----\n([\s\S]+)\n-----END \1PRIVATE KEY-----\n$/;
const MAGIC = 'openssh-key-v1\0';

/** Checks a private SSH key, which may have a passphrase. Messages never quote the key. */
export const checkPrivateKey: Check<string> = (text) => {
  if (hasStandIn(text)) return undefined;
  const file = normalizePrivateKey(text);
  if (/^(ssh|ecdsa)-\S+ AAAA/.test(file)) {
    return { message: 'is a public key', expected: 'use the private key: the text of the file without ".pub"' };
  }
  if (readKeyFormat(file) === undefined) {
    return {
      message: 'is not a private key of OpenSSH',
      expected: 'write the whole text of the key file, from BEGIN to END; "ssh-keygen -p -f FILE" converts a key of another format',
    };
  }
  return undefined;
};

export type KeyFormat = { readonly name: 'OpenSSH' | 'PEM' | 'PKCS#8'; readonly hasPassphrase: boolean };

/** Returns the format of a normalized key file; undefined if it is not a private key in a format that Slipway reads. */
export const readKeyFormat = (file: string): KeyFormat | undefined => {
  const [, label, body = ''] = KEY_FILE.exec(file) ?? [];
  if (label === undefined) return undefined;
  if (label === '' || label === 'ENCRYPTED ') return { name: 'PKCS#8', hasPassphrase: label !== '' };
  if (label !== 'OPENSSH ') return { name: 'PEM', hasPassphrase: /^Proc-Type: .*ENCRYPTED/.test(body) };
  const cipher = readCipher(body);
  return cipher === undefined ? undefined : { name: 'OpenSSH', hasPassphrase: cipher !== 'none' };
};

/** Returns the cipher of a key in OpenSSH's own format, "none" if it is not encrypted; undefined if it has another format. */
const readCipher = (base64: string): string | undefined => {
  const bytes = Buffer.from(decodeBase64(base64) ?? []);
  if (!bytes.toString('latin1').startsWith(MAGIC) || bytes.length < MAGIC.length + 4) return undefined;
  const start = MAGIC.length + 4;
  return bytes.toString('latin1', start, start + bytes.readUInt32BE(MAGIC.length));
};
