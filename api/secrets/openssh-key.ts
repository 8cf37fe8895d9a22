/** An ed25519 key as a JSON Web Key: its seed and its public point, in base64url. */
type WebKey = { readonly d?: string; readonly x?: string };

const KEY_TYPE = 'ssh-ed25519';
const MAGIC = 'openssh-key-v1\0';
/** OpenSSH's file format pads an unencrypted private key to a multiple of this many bytes. */
const BLOCK_BYTES = 8;
const PEM_COLUMNS = 70;

/** Encodes an ed25519 key as an unencrypted key file and a line of authorized_keys, following OpenSSH's PROTOCOL.key. */
export function encodeOpenSshKey(key: WebKey, comment: string): { readonly privateKey: string; readonly publicKey: string } {
  const { d: seed = '', x: point = '' } = key;
  const publicPoint = Buffer.from(point, 'base64url');
  const publicBlob = Buffer.concat([field(KEY_TYPE), field(publicPoint)]);
  // OpenSSH's key format contains this number twice. It is not random here, because a key must always give the same text: otherwise
  // each apply would find the pool that holds it changed.
  const check = publicPoint.subarray(0, 4);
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
