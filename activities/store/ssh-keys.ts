import { generateKeyPairSync, randomBytes } from 'node:crypto';

export type SshKey = {
  /** An OpenSSH private key file ("BEGIN OPENSSH PRIVATE KEY"), as ssh2 and sshd read it. */
  readonly privateKey: string;
  /** One line "ssh-ed25519 AAAA… comment", for authorized_keys or known_hosts. */
  readonly publicKey: string;
};

export type SshHostKey = SshKey & {
  /** Fingerprint of the key as `ssh-keygen -l` prints it, "SHA256:…". */
  readonly fingerprint: string;
};

const KEY_TYPE = 'ssh-ed25519';
const MAGIC = 'openssh-key-v1\0';
/** OpenSSH's file format pads an unencrypted private key to a multiple of this many bytes. */
const BLOCK_BYTES = 8;
const PEM_COLUMNS = 70;

/**
 * Generates an ed25519 key in OpenSSH's file format, following OpenSSH's PROTOCOL.key.
 *
 * generateKeyPairSync of ssh2 1.17 is not used, because it drops leading zero bytes of the public key
 * (mscdex/ssh2#1513). About one key in 250 would be unreadable, and its Machine unreachable.
 */
export function createSshKey(comment: string): SshKey {
  const { privateKey } = generateKeyPairSync('ed25519');
  const { d: seed = '', x: point = '' } = privateKey.export({ format: 'jwk' });
  const publicPoint = Buffer.from(point, 'base64url');
  const publicBlob = Buffer.concat([field(KEY_TYPE), field(publicPoint)]);
  // OpenSSH's key format contains this random number twice. After decrypting a key, ssh compares the two to check the passphrase.
  const check = randomBytes(4);
  const secret = Buffer.concat([
    check,
    check,
    publicBlob,
    field(Buffer.concat([Buffer.from(seed, 'base64url'), publicPoint])),
    field(comment),
  ]);
  const padding = Buffer.from([1, 2, 3, 4, 5, 6, 7]).subarray(0, -secret.length & (BLOCK_BYTES - 1));
  const file = Buffer.concat([
    Buffer.from(MAGIC),
    field('none'),
    field('none'),
    field(''),
    count(1),
    field(publicBlob),
    field(Buffer.concat([secret, padding])),
  ]);
  return { privateKey: encodePem(file), publicKey: `${KEY_TYPE} ${publicBlob.toString('base64')} ${comment}` };
}

/** Encodes SSH's type "string": the length in four bytes, then the bytes. */
function field(value: string | Uint8Array): Buffer {
  const bytes = Buffer.from(value);
  return Buffer.concat([count(bytes.length), bytes]);
}

function count(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
}

function encodePem(file: Buffer): string {
  const lines = file.toString('base64').match(new RegExp(`.{1,${PEM_COLUMNS}}`, 'g')) ?? [];
  return ['-----BEGIN OPENSSH PRIVATE KEY-----', ...lines, '-----END OPENSSH PRIVATE KEY-----', ''].join('\n');
}
