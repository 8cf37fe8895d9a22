import { Buffer } from 'node:buffer';
import { createCipheriv, createDecipheriv, createHmac, createSecretKey, randomBytes, type KeyObject } from 'node:crypto';
import { compactPayloads, type Payload } from './compact-payloads.ts';

/** The keys of SLIPWAY_PAYLOAD_KEYS_FILE. */
export type PayloadKeys = {
  /** ID of the key that encrypts; undefined if payloads are written unencrypted. */
  readonly current: string | undefined;
  /** All keys that decrypt, by their IDs. */
  readonly all: ReadonlyMap<string, KeyObject>;
};

/** Thrown if the payload key file is malformed, or if its keys cannot decrypt a Temporal payload. The message contains no key. */
export class PayloadKeyError extends Error {
  override readonly name = 'PayloadKeyError';
}

const encrypted = 'binary/encrypted';
/** Length of the nonce. An encrypted Temporal payload consists of nonce, ciphertext and authentication tag, in this order. */
const NONCE_BYTES = 12;
const TAG_BYTES = 16;
const CIPHER = 'aes-256-gcm';

/**
 * Parses the file of keys that encrypt Temporal payloads: one per line, 32 bytes in base64. The first key encrypts, unless a line "plain"
 * precedes it. Key IDs are derived from the keys, so they cannot clash between files.
 * @throws PayloadKeyError
 */
export function parsePayloadKeys(text: string): PayloadKeys {
  const all = new Map<string, KeyObject>();
  const ids: (string | undefined)[] = [];
  for (const [index, line] of text.split('\n').entries()) {
    const word = line.replace(/#.*/, '').trim();
    if (word === '') continue;
    if (word === 'plain') {
      ids.push(undefined);
      continue;
    }
    if (!/^[A-Za-z0-9+/]{43}=$/.test(word)) {
      throw new PayloadKeyError(`line ${index + 1} of SLIPWAY_PAYLOAD_KEYS_FILE is not a key: make one with "openssl rand -base64 32"`);
    }
    const key = createSecretKey(word, 'base64');
    const id = createHmac('sha256', key).update('slipway payload key id 1').digest('hex').slice(0, 16);
    all.set(id, key);
    ids.push(id);
  }
  if (all.size === 0) throw new PayloadKeyError('SLIPWAY_PAYLOAD_KEYS_FILE has no key: add one with "openssl rand -base64 32"');
  return { current: ids[0], all };
}

/**
 * Returns the data converter for Temporal's clients and workers. It compresses large payloads, and then encrypts every payload if keys are
 * configured and the key file does not begin with "plain". It also reads unencrypted payloads, so that an existing installation can switch
 * encryption on.
 */
export function payloadConverter(keys: PayloadKeys | undefined) {
  const encryption = {
    encode: async <P extends Payload>(payloads: P[]): Promise<P[]> => payloads.map((payload) => encrypt(payload, keys)),
    decode: async <P extends Payload>(payloads: P[]): Promise<P[]> => payloads.map((payload) => decrypt(payload, keys)),
  };
  return { payloadCodecs: [...compactPayloads.payloadCodecs, encryption] };
}

function encrypt<P extends Payload>(payload: P, keys: PayloadKeys | undefined): P {
  const { metadata, data } = payload;
  const key = keys?.current === undefined ? undefined : keys.all.get(keys.current);
  if (keys?.current === undefined || key === undefined || data == null) return payload;
  const inner = metadata?.['encoding'] ?? new Uint8Array();
  const nonce = randomBytes(NONCE_BYTES);
  const cipher = createCipheriv(CIPHER, key, nonce).setAAD(inner);
  return {
    ...payload,
    metadata: {
      ...metadata,
      encoding: Buffer.from(encrypted),
      'encryption-key-id': Buffer.from(keys.current),
      'encrypted-encoding': inner,
    },
    data: Buffer.concat([nonce, cipher.update(data), cipher.final(), cipher.getAuthTag()]),
  };
}

function decrypt<P extends Payload>(payload: P, keys: PayloadKeys | undefined): P {
  const { metadata, data } = payload;
  if (data == null || metadata == null || textOf(metadata['encoding']) !== encrypted) return payload;
  const { 'encryption-key-id': keyId, 'encrypted-encoding': inner = new Uint8Array(), ...others } = metadata;
  const id = textOf(keyId);
  const key = keys?.all.get(id);
  if (key === undefined) {
    const lack = keys === undefined ? 'SLIPWAY_PAYLOAD_KEYS_FILE is not set' : 'SLIPWAY_PAYLOAD_KEYS_FILE lacks that key';
    throw new PayloadKeyError(`a payload in Temporal is encrypted with key ${id}, and ${lack}: use the same file as the workers`);
  }
  try {
    const decipher = createDecipheriv(CIPHER, key, data.subarray(0, NONCE_BYTES), { authTagLength: TAG_BYTES });
    decipher.setAAD(inner).setAuthTag(data.subarray(-TAG_BYTES));
    const plain = Buffer.concat([decipher.update(data.subarray(NONCE_BYTES, -TAG_BYTES)), decipher.final()]);
    return { ...payload, metadata: { ...others, encoding: inner }, data: plain };
  } catch {
    throw new PayloadKeyError(`a payload in Temporal that is encrypted with key ${id} was altered`);
  }
}

function textOf(bytes: Uint8Array | undefined): string {
  return Buffer.from(bytes ?? []).toString();
}
