import { createCipheriv, createDecipheriv, createHmac, hkdfSync, randomBytes } from 'node:crypto';
import { sealingPublicKey, unseal, SealedBoxError } from '../../api/secrets/sealed-box.ts';
import { SecretBoxError } from './errors.ts';
import type { StoreKey } from './store-key.ts';

/** Encrypts values for the store, and opens values that clients sealed to the store's public key. */
export type SecretBox = {
  /** Public key with which the CLI seals secrets (see api/secrets/sealed-box.ts). */
  readonly publicKey: string;
  /**
   * Encrypts a value and binds it to `context`, its path in the store. A value that is copied to another path cannot be decrypted there.
   */
  encrypt(plain: Uint8Array | string, context: string): Uint8Array;
  /** @throws SecretBoxError */
  decrypt(box: Uint8Array, context: string): Buffer;
  /** @throws SealedBoxError */
  unseal(sealed: string, context: string): Uint8Array;
  /**
   * Returns a keyed hash of the content, as 64 hex digits. Unlike a plain hash, it cannot be used to test guesses of a secret without the
   * store's encryption key.
   */
  fingerprint(plain: Uint8Array | string): string;
};

/** Layout of an encrypted value in bytes: magic (4) · key ID (8) · nonce (12) · tag (16) · ciphertext. */
const MAGIC = Buffer.from('SLX1');
const KEY_ID_BYTES = 8;
const NONCE_BYTES = 12;
const TAG_BYTES = 16;
const PREFIX_BYTES = MAGIC.length + KEY_ID_BYTES;
const HEADER_BYTES = PREFIX_BYTES + NONCE_BYTES + TAG_BYTES;
const CIPHER = 'aes-256-gcm';

/**
 * Returns a box that encrypts with `key`, and also opens what was encrypted or sealed for the store's former keys. `fingerprint` keeps
 * using the store's first key, because stored references to secrets contain fingerprints.
 */
export function createChangedBox(key: StoreKey, former: readonly StoreKey[]): SecretBox {
  const [own, earlier] = [
    createSecretBox(key),
    new Map<string | undefined, SecretBox>(former.map((each) => [each.keyId, createSecretBox(each)])),
  ];
  const [first = own] = earlier.values();
  return {
    ...own,
    decrypt: (box, context) => (earlier.get(keyIdOf(box)) ?? own).decrypt(box, context),
    unseal(sealed, context) {
      for (const box of earlier.values()) {
        try {
          return box.unseal(sealed, context);
        } catch (error) {
          if (!(error instanceof SealedBoxError)) throw error;
        }
      }
      return own.unseal(sealed, context);
    },
    fingerprint: (plain) => first.fingerprint(plain),
  };
}

/** Uses AES-256-GCM with random nonces. This is safe for 2³² values under one key, far more than a store holds. */
export function createSecretBox(key: StoreKey): SecretBox {
  const prefix = Buffer.concat([MAGIC, Buffer.from(key.keyId, 'hex')]);
  const additionalData = (context: string): Buffer => Buffer.concat([prefix, Buffer.from(context)]);
  const fingerprintKey = Buffer.from(hkdfSync('sha256', key.encryptionKey, new Uint8Array(), 'slipway fingerprint 1', 32));
  return {
    publicKey: sealingPublicKey(key.sealingPrivateKey),
    encrypt(plain, context) {
      const nonce = randomBytes(NONCE_BYTES);
      const cipher = createCipheriv(CIPHER, key.encryptionKey, nonce);
      cipher.setAAD(additionalData(context));
      const ciphertext = Buffer.concat([cipher.update(plain), cipher.final()]);
      return Buffer.concat([prefix, nonce, cipher.getAuthTag(), ciphertext]);
    },
    decrypt(box, context) {
      const bytes = Buffer.from(box);
      assertOwnBox(bytes, { keyId: key.keyId, context });
      try {
        const nonce = bytes.subarray(PREFIX_BYTES, PREFIX_BYTES + NONCE_BYTES);
        const decipher = createDecipheriv(CIPHER, key.encryptionKey, nonce, { authTagLength: TAG_BYTES });
        decipher.setAAD(additionalData(context));
        decipher.setAuthTag(bytes.subarray(PREFIX_BYTES + NONCE_BYTES, HEADER_BYTES));
        return Buffer.concat([decipher.update(bytes.subarray(HEADER_BYTES)), decipher.final()]);
      } catch {
        throw new SecretBoxError(
          `the secret ${context} was altered, or copied there from another place. Restore it from a copy of the store.`,
        );
      }
    },
    unseal: (sealed, context) => unseal(key.sealingPrivateKey, sealed, context),
    fingerprint: (plain) => createHmac('sha256', fingerprintKey).update(plain).digest('hex'),
  };
}

/** Returns the ID of the key that a value was encrypted with; undefined if it is no encrypted value. */
export function keyIdOf(value: Uint8Array): string | undefined {
  if (value.length < HEADER_BYTES || !MAGIC.equals(value.subarray(0, MAGIC.length))) return undefined;
  return Buffer.from(value.subarray(MAGIC.length, PREFIX_BYTES)).toString('hex');
}

function assertOwnBox(bytes: Buffer, expected: { readonly keyId: string; readonly context: string }): void {
  const keyId = keyIdOf(bytes);
  if (keyId === undefined) throw new SecretBoxError(`the secret ${expected.context} is not in a known encrypted format`);
  if (keyId !== expected.keyId) {
    throw new SecretBoxError(
      `the secret ${expected.context} was encrypted with key ${keyId}; the key file holds key ${expected.keyId}. ` +
        'Start the worker with the key file that belongs to this store.',
    );
  }
}
