import type { Check } from './wrong.ts';

const TYPES = new Set([
  'ssh-ed25519',
  'ssh-rsa',
  'ecdsa-sha2-nistp256',
  'ecdsa-sha2-nistp384',
  'ecdsa-sha2-nistp521',
  'sk-ssh-ed25519@openssh.com',
  'sk-ecdsa-sha2-nistp256@openssh.com',
]);
const EXPECTED = 'write one line of a public key file: "ssh-ed25519 AAAA… comment"';
const MIN_RSA_BITS = 2048;

/** Splits the binary data of an SSH key into its length-prefixed fields; undefined if it is incomplete. */
const readFields = (blob: Uint8Array): readonly Uint8Array[] | undefined => {
  const view = new DataView(blob.buffer, blob.byteOffset, blob.byteLength);
  const fields: Uint8Array[] = [];
  let position = 0;
  while (position < blob.length) {
    if (position + 4 > blob.length) return undefined;
    const end = position + 4 + view.getUint32(position);
    if (end > blob.length) return undefined;
    fields.push(blob.subarray(position + 4, end));
    position = end;
  }
  return fields;
};

const decode = (base64: string): Uint8Array | undefined => {
  try {
    return Uint8Array.from(atob(base64), (char) => char.charCodeAt(0));
  } catch {
    return undefined;
  }
};

const countBits = (integer: Uint8Array): number => {
  const start = integer.findIndex((byte) => byte !== 0);
  const first = integer[start];
  return first === undefined ? 0 : (integer.length - start - 1) * 8 + (32 - Math.clz32(first));
};

/**
 * Checks a public key in the format of authorized_keys. The caller must not show the value, because users sometimes
 * paste a private key.
 */
export const checkPublicKey: Check<string> = (line) => {
  if (line.includes('PRIVATE KEY')) return { reason: 'Forbidden', message: 'is a private key', expected: EXPECTED };
  const [type = '', base64 = ''] = line.trim().split(/\s+/);
  if (line.includes('\n') || !TYPES.has(type)) return { message: 'is not an SSH public key', expected: EXPECTED };
  const fields = readFields(decode(base64) ?? new Uint8Array());
  const named = fields?.[0] === undefined ? '' : new TextDecoder().decode(fields[0]);
  if (fields === undefined || named !== type || fields.length < 2) {
    return { message: 'is not a complete SSH public key', expected: EXPECTED };
  }
  const modulus = type === 'ssh-rsa' ? fields[2] : undefined;
  if (type === 'ssh-rsa' && countBits(modulus ?? new Uint8Array()) < MIN_RSA_BITS) {
    return { message: `is an RSA key of fewer than ${MIN_RSA_BITS} bits`, expected: 'use an Ed25519 key' };
  }
  return undefined;
};

const OPTION = String.raw`(?:restrict|cert-authority|verify-required|no-touch-required|(?:no-)?(?:pty|user-rc|(?:agent|port|X11)-forwarding)|[\w-]+="(?:[^"\\\n]|\\.)*")`;
/** Matches the options before a key in authorized_keys, such as `restrict,from="192.0.2.0/24" `. */
const OPTIONS = new RegExp(`^${OPTION}(?:,${OPTION})* `);

/** Checks a line of authorized_keys: a public key, with or without options. */
export const checkAuthorizedKey: Check<string> = (line) => checkPublicKey(line.replace(OPTIONS, ''));
