import { inspect } from 'node:util';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { createSealingKeyPair, seal, SealedBoxError, sealingPublicKey, unseal } from '../../../api/secrets/sealed-box.ts';

const keys = createSealingKeyPair();
const CANARY = 'canary-51e0b7';

/** Returns the error of a failed `open`, after checking that its message shows neither content nor keys. */
function refusal(open: () => unknown): Error {
  try {
    open();
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    for (const secret of [CANARY, keys.privateKey]) {
      if (inspect(error).includes(secret)) throw new Error('the refusal shows a secret', { cause: error });
    }
    return error;
  }
  throw new Error('it opened');
}

test('decrypting a sealed box returns the bytes that were encrypted, for any bytes and any context string', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 2000 }), fc.string(), (plain, context) => {
      expect([...unseal(keys.privateKey, seal(keys.publicKey, plain, context), context)]).toEqual([...plain]);
    }),
  );
});

test('text in a sealed box is encoded as UTF-8', () => {
  const sealed = seal(keys.publicKey, 'grüße 🔑', 'greeting');
  expect(Buffer.from(unseal(keys.privateKey, sealed, 'greeting')).toString('utf8')).toBe('grüße 🔑');
});

test('a sealed box reveals neither its plaintext nor its context string, and encrypting the same text twice gives different boxes', () => {
  const [one, other] = [seal(keys.publicKey, CANARY, 'place'), seal(keys.publicKey, CANARY, 'place')];
  expect(one).not.toBe(other);
  expect(one).toMatch(/^[A-Za-z0-9+/]+=*$/);
  expect(Buffer.from(one, 'base64').includes(CANARY)).toBe(false);
  expect(Buffer.from(one, 'base64').includes('place')).toBe(false);
});

test('unsealing refuses an encrypted box in which any single byte was changed', () => {
  const sealed = Buffer.from(seal(keys.publicKey, CANARY, 'place'), 'base64');
  for (let index = 0; index < sealed.length; index += 1) {
    const altered = Buffer.from(sealed);
    altered[index] = (altered[index] ?? 0) ^ 0x01;
    expect(refusal(() => unseal(keys.privateKey, altered.toString('base64'), 'place'))).toBeInstanceOf(SealedBoxError);
  }
});

test('unsealing refuses an encrypted box that was shortened or lengthened', () => {
  const sealed = Buffer.from(seal(keys.publicKey, CANARY, 'place'), 'base64');
  for (let length = 0; length < sealed.length; length += 1) {
    const shortened = sealed.subarray(0, length).toString('base64');
    expect(refusal(() => unseal(keys.privateKey, shortened, 'place'))).toBeInstanceOf(SealedBoxError);
  }
  const lengthened = Buffer.concat([sealed, Buffer.alloc(1)]).toString('base64');
  expect(refusal(() => unseal(keys.privateKey, lengthened, 'place'))).toBeInstanceOf(SealedBoxError);
});

test('unsealing refuses a box that was encrypted for another context, and names the context', () => {
  const sealed = seal(keys.publicKey, CANARY, 'kubeconfig/demo');
  const error = refusal(() => unseal(keys.privateKey, sealed, 'manifest/demo'));
  expect(error.message).toBe('the sealed value for manifest/demo was altered or was sealed for another place; seal it again');
});

test('the error for a box that was encrypted for another key names both keys', () => {
  const sealed = seal(createSealingKeyPair().publicKey, CANARY, 'place');
  expect(refusal(() => unseal(keys.privateKey, sealed, 'place')).message).toMatch(
    /^the value was sealed to key [0-9a-f]{16}, not to key [0-9a-f]{16}; ask for the current public key/,
  );
});

test('unsealing refuses any text that is no encrypted box', async () => {
  await fc.assert(
    fc.property(fc.oneof(fc.string(), fc.base64String()), (sealed) => {
      expect(refusal(() => unseal(keys.privateKey, sealed, 'place'))).toBeInstanceOf(SealedBoxError);
    }),
  );
});

test.each(['', 'x', CANARY, Buffer.alloc(31).toString('base64url'), Buffer.alloc(33).toString('base64url')])(
  'sealing refuses the invalid public key %j',
  (publicKey) => {
    expect(refusal(() => seal(publicKey, CANARY, 'place'))).toBeInstanceOf(SealedBoxError);
  },
);

test('sealing refuses the all-zero public key, with which anybody could decrypt the result', () => {
  // The all-zero X25519 public key gives the same shared secret with every private key.
  expect(() => seal(Buffer.alloc(32).toString('base64url'), CANARY, 'place')).toThrow(SealedBoxError);
});

test('unsealing refuses an invalid private key', () => {
  const sealed = seal(keys.publicKey, CANARY, 'place');
  expect(refusal(() => unseal(CANARY, sealed, 'place'))).toBeInstanceOf(SealedBoxError);
});

test('the public key for sealed boxes can be derived from the private key', () => {
  expect(sealingPublicKey(keys.privateKey)).toBe(keys.publicKey);
  expect(Buffer.from(keys.publicKey, 'base64url')).toHaveLength(32);
});
