import { gunzipSync } from 'node:zlib';
import { LIMITS } from '../limits.ts';
import { decodeBase64 } from './provided-data.ts';

export const ENCODINGS = ['', 'base64', 'gzip', 'gzip+base64'] as const;
export type Encoding = (typeof ENCODINGS)[number];

/** Decodes the content of a file; undefined if it does not have the given encoding, or is too large. */
export const decodeContent = (bytes: Uint8Array, encoding: Encoding): Uint8Array | undefined => {
  const isBase64 = encoding === 'base64' || encoding === 'gzip+base64';
  const decoded = isBase64 ? decodeBase64(Buffer.from(bytes).toString('latin1')) : bytes;
  const isCompressed = encoding === 'gzip' || encoding === 'gzip+base64';
  return decoded !== undefined && isCompressed ? unpack(decoded) : decoded;
};

const unpack = (bytes: Uint8Array): Uint8Array | undefined => {
  try {
    // Decompresses in large chunks, because joining many small buffers would take longer than the decompression.
    const { buffer, byteOffset, length } = gunzipSync(bytes, { maxOutputLength: LIMITS.clusterBytes, chunkSize: 256 * 1024 });
    return new Uint8Array(buffer, byteOffset, length);
  } catch {
    // Invalid or oversized gzip data. zlib's error message is dropped, because it does not help a user.
    return undefined;
  }
};
