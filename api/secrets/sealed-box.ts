import {
  createCipheriv,
  createDecipheriv,
  createHash,
  createPrivateKey,
  createPublicKey,
  diffieHellman,
  generateKeyPairSync,
  hkdfSync,
  KeyObject,
} from 'node:crypto';

/**
 * Encrypts values that pass between CLI and worker through Temporal, where everyone with access can read the histories.
 * Only the holder of the private key can open a box. A box does not prove who sent it, because everyone with the public
 * key can make one.
 * Layout: magic (4) · recipient id (8) · ephemeral X25519 public key (32) · tag (16) · ciphertext. Key and nonce come
 * from HKDF-SHA256 over the shared secret, salted with both public keys. Each ephemeral key encrypts one box, so the
 * nonce need not be random. Everything before the tag, and the context, is authenticated as additional data.
 */
const MAGIC = Buffer.from('SLS1');
const RECIPIENT_ID_BYTES = 8;
const PUBLIC_KEY_BYTES = 32;
const TAG_BYTES = 16;
const HEADER_BYTES = MAGIC.length + RECIPIENT_ID_BYTES + PUBLIC_KEY_BYTES;
const CIPHER = 'aes-256-gcm';

/** Thrown when a box cannot be opened or a key is invalid. The message never contains plain text or key material. */
export class SealedBoxError extends Error {
  override readonly name = 'SealedBoxError';
}

export type SealingKeyPair = {
  /** The public key: 32 bytes as base64url. It is not secret. */
  readonly publicKey: string;
  /** The private key in PKCS #8 format, as base64. */
  readonly privateKey: string;
};

/** Makes a new X25519 key pair. The CLI makes one for each encrypted answer that it requests. */
export function createSealingKeyPair(): SealingKeyPair {
  const { publicKey, privateKey } = generateKeyPairSync('x25519');
  return {
    publicKey: exportPublicKey(publicKey).toString('base64url'),
    privateKey: privateKey.export({ format: 'der', type: 'pkcs8' }).toString('base64'),
  };
}

/** Returns the public key of a private key, in the form that `seal` takes. */
export function sealingPublicKey(privateKey: string | KeyObject): string {
  return exportPublicKey(createPublicKey(readPrivateKey(privateKey))).toString('base64url');
}

/**
 * Encrypts a value to a public key. `context` names the purpose of the box, for example "manifest/demo"; the box opens
 * only with the same context. Returns base64. The length of the value is not hidden.
 * @throws SealedBoxError if `publicKey` is not an X25519 key
 */
export function seal(publicKey: string, plain: Uint8Array | string, context: string): string {
  return Buffer.concat(sealInParts(publicKey, plain, context)).toString('base64');
}

/** Like `seal`, but returns the parts of the box, so that a large value is not copied. */
export function sealInParts(publicKey: string, plain: Uint8Array | string, context: string): readonly Buffer[] {
  const recipient = readPublicKey(publicKey);
  const recipientBytes = exportPublicKey(recipient);
  const ephemeral = generateKeyPairSync('x25519');
  const ephemeralBytes = exportPublicKey(ephemeral.publicKey);
  const header = Buffer.concat([MAGIC, recipientId(recipientBytes), ephemeralBytes]);
  const { key, nonce } = deriveKey({
    privateKey: ephemeral.privateKey,
    publicKey: recipient,
    salt: Buffer.concat([ephemeralBytes, recipientBytes]),
  });
  const cipher = createCipheriv(CIPHER, key, nonce);
  cipher.setAAD(Buffer.concat([header, Buffer.from(context)]));
  const ciphertext = [cipher.update(plain), cipher.final()];
  return [header, cipher.getAuthTag(), ...ciphertext];
}

/** Returns the ID of the key that opens a box, in hexadecimal. Undefined: the bytes are no box. */
export function addresseeOf(box: Buffer): string | undefined {
  const isBox = box.length >= HEADER_BYTES && box.subarray(0, MAGIC.length).equals(MAGIC);
  return isBox ? box.toString('hex', MAGIC.length, MAGIC.length + RECIPIENT_ID_BYTES) : undefined;
}

/**
 * Decrypts a box that `seal` made for this key and context.
 * @throws SealedBoxError if it is not a box, was altered, or is for another key or context
 */
export function unseal(privateKey: string | KeyObject, sealed: string | Buffer, context: string): Uint8Array {
  const own = readPrivateKey(privateKey);
  const ownBytes = exportPublicKey(createPublicKey(own));
  const box = typeof sealed === 'string' ? Buffer.from(sealed, 'base64') : sealed;
  if (box.length < HEADER_BYTES + TAG_BYTES || !box.subarray(0, MAGIC.length).equals(MAGIC)) {
    throw new SealedBoxError('the encrypted value has a format that this version of Slipway does not know; encrypt it again');
  }
  const header = box.subarray(0, HEADER_BYTES);
  const addressee = header.subarray(MAGIC.length, MAGIC.length + RECIPIENT_ID_BYTES);
  const ownId = recipientId(ownBytes);
  if (!addressee.equals(ownId)) {
    throw new SealedBoxError(
      `the value was sealed to key ${addressee.toString('hex')}, not to key ${ownId.toString('hex')}; ` +
        'ask for the current public key and seal it again',
    );
  }
  const ephemeralBytes = header.subarray(MAGIC.length + RECIPIENT_ID_BYTES);
  try {
    const { key, nonce } = deriveKey({
      privateKey: own,
      publicKey: readPublicKey(ephemeralBytes.toString('base64url')),
      salt: Buffer.concat([ephemeralBytes, ownBytes]),
    });
    const decipher = createDecipheriv(CIPHER, key, nonce, { authTagLength: TAG_BYTES });
    decipher.setAAD(Buffer.concat([header, Buffer.from(context)]));
    decipher.setAuthTag(box.subarray(HEADER_BYTES, HEADER_BYTES + TAG_BYTES));
    return Buffer.concat([decipher.update(box.subarray(HEADER_BYTES + TAG_BYTES)), decipher.final()]);
  } catch {
    // Replaces Node.js's decryption error, which is unhelpful and might contain the input.
    throw new SealedBoxError(`the sealed value for ${context} was altered or was sealed for another place; seal it again`);
  }
}

function deriveKey(exchange: { readonly privateKey: KeyObject; readonly publicKey: KeyObject; readonly salt: Uint8Array }): {
  readonly key: Buffer;
  readonly nonce: Buffer;
} {
  const secret = agree(exchange);
  const derived = Buffer.from(hkdfSync('sha256', secret, exchange.salt, 'slipway sealed box 1', 32 + 12));
  return { key: derived.subarray(0, 32), nonce: derived.subarray(32) };
}

/** Computes the X25519 shared secret. Fails for weak public keys, which OpenSSL refuses because they give a predictable secret. */
function agree(pair: { readonly privateKey: KeyObject; readonly publicKey: KeyObject }): Buffer {
  try {
    return diffieHellman({ privateKey: pair.privateKey, publicKey: pair.publicKey });
  } catch {
    throw new SealedBoxError('the public key for encryption is not valid; ask for the current public key');
  }
}

function exportPublicKey(key: KeyObject): Buffer {
  return Buffer.from(key.export({ format: 'jwk' }).x ?? '', 'base64url');
}

function recipientId(publicKey: Uint8Array): Buffer {
  return createHash('sha256').update(publicKey).digest().subarray(0, RECIPIENT_ID_BYTES);
}

function readPublicKey(publicKey: string): KeyObject {
  try {
    return createPublicKey({ format: 'jwk', key: { kty: 'OKP', crv: 'X25519', x: publicKey } });
  } catch {
    throw new SealedBoxError('the public key to seal to is not an X25519 key of 32 bytes in base64url');
  }
}

function readPrivateKey(privateKey: string | KeyObject): KeyObject {
  if (privateKey instanceof KeyObject) return privateKey;
  try {
    return createPrivateKey({ key: Buffer.from(privateKey, 'base64'), format: 'der', type: 'pkcs8' });
  } catch {
    throw new SealedBoxError('the private key to unseal with is not an X25519 key');
  }
}
