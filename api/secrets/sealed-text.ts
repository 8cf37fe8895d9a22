import { gunzipSync, gzipSync } from 'node:zlib';
import { LIMITS } from '../limits.ts';
import { seal } from './sealed-box.ts';

/**
 * Size in bytes at which a text is compressed before encryption. Manifests of network add-ons have hundreds of KiB and shrink to a tenth,
 * which keeps them within Temporal's payload limit of 2 MiB.
 */
const COMPRESS_FROM = 8 * 1024;
/** First bytes of compressed data. No UTF-8 text begins with them, so they show whether a text was compressed. */
const GZIP = Buffer.from([0x1f, 0x8b]);

/** Encrypts a text to a public key. Long texts are compressed first. */
export const sealText = (publicKey: string, text: string, context: string): string =>
  seal(publicKey, Buffer.byteLength(text) < COMPRESS_FROM ? text : gzipSync(text), context);

/**
 * Converts decrypted bytes back to text, and decompresses them if needed.
 * @throws RangeError if it is larger than a manifest may be
 */
export const readSealedText = (bytes: Uint8Array): string => {
  const opened = Buffer.from(bytes);
  const isCompressed = opened.subarray(0, GZIP.length).equals(GZIP);
  return (isCompressed ? gunzipSync(opened, { maxOutputLength: LIMITS.manifestBytes }) : opened).toString('utf8');
};
