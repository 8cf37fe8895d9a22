import { createCipheriv, createDecipheriv, type KeyObject } from 'node:crypto';
import { Transform, type TransformCallback } from 'node:stream';
import { BackupDamagedError, BackupTruncatedError } from './errors.ts';

/**
 * Encrypts a stream of any length in chunks, with a key that is used only once (the STREAM construction). Each chunk's
 * nonce contains its number and whether it is the last. So changed, missing, repeated, reordered and cut-off chunks are
 * all detected, and at most two chunks are in memory.
 */
const CHUNK_BYTES = 64 * 1024;
const TAG_BYTES = 16;
const SEALED_BYTES = CHUNK_BYTES + TAG_BYTES;
const CIPHER = 'aes-256-gcm';

type StreamKey = {
  /** AES-256 key, used for this stream only. */
  readonly key: KeyObject;
  /** The unencrypted bytes in front of the stream, used as associated data. Decryption fails if they were altered. */
  readonly context: Uint8Array;
};

/** Returns a stream that encrypts a backup in chunks. */
export function createSealer(streamKey: StreamKey): Transform {
  return chunked(CHUNK_BYTES, (plain, index, isLast) => {
    const cipher = createCipheriv(CIPHER, streamKey.key, nonce(index, isLast));
    cipher.setAAD(streamKey.context);
    return Buffer.concat([cipher.update(plain), cipher.final(), cipher.getAuthTag()]);
  });
}

/**
 * Returns a stream that decrypts a backup and emits only authenticated chunks. `where` names the backup in messages. Fails with
 * BackupTruncatedError if the end is missing, and with BackupDamagedError for other damage.
 */
export function createOpener(streamKey: StreamKey, where: string): Transform {
  return chunked(SEALED_BYTES, (sealed, index, isLast) => {
    const opened = open(streamKey, sealed, nonce(index, isLast));
    if (opened !== undefined) return opened;
    // If the final chunk decrypts with the nonce of a middle chunk, the backup was truncated after it.
    if (isLast && open(streamKey, sealed, nonce(index, false)) !== undefined) throw new BackupTruncatedError(where);
    if (isLast) throw new BackupDamagedError(where, "the backup's last chunk was altered or cut off");
    throw new BackupDamagedError(where, `chunk ${index} was altered`);
  });
}

/** Splits the input into chunks of `size` bytes and converts each. The last chunk may be shorter or empty. */
function chunked(size: number, convert: (chunk: Buffer, index: number, isLast: boolean) => Buffer): Transform {
  const waiting = new ByteQueue();
  let index = 0;
  return new Transform({
    transform(chunk: Buffer, _encoding, callback) {
      guard(callback, () => {
        waiting.push(chunk);
        // Encrypts or decrypts a chunk only once a further byte has arrived, which proves that the chunk is not the stream's last.
        while (waiting.length > size) this.push(convert(waiting.take(size), index++, false));
      });
    },
    flush(callback) {
      guard(callback, () => {
        this.push(convert(waiting.take(waiting.length), index, true));
      });
    },
  });
}

class ByteQueue {
  #pieces: Buffer[] = [];
  #length = 0;

  get length(): number {
    return this.#length;
  }

  push(piece: Buffer): void {
    this.#pieces.push(piece);
    this.#length += piece.length;
  }

  take(count: number): Buffer {
    const all = this.#pieces.length === 1 && this.#pieces[0] !== undefined ? this.#pieces[0] : Buffer.concat(this.#pieces);
    this.#pieces = count === all.length ? [] : [all.subarray(count)];
    this.#length -= count;
    return all.subarray(0, count);
  }
}

function guard(callback: TransformCallback, work: () => void): void {
  try {
    work();
  } catch (error) {
    return callback(error instanceof Error ? error : new Error(String(error)));
  }
  callback();
}

function open({ key, context }: StreamKey, sealed: Buffer, iv: Buffer): Buffer | undefined {
  if (sealed.length < TAG_BYTES) return undefined;
  try {
    const decipher = createDecipheriv(CIPHER, key, iv, { authTagLength: TAG_BYTES });
    decipher.setAAD(context);
    decipher.setAuthTag(sealed.subarray(sealed.length - TAG_BYTES));
    return Buffer.concat([decipher.update(sealed.subarray(0, sealed.length - TAG_BYTES)), decipher.final()]);
  } catch {
    return undefined;
  }
}

function nonce(index: number, isLast: boolean): Buffer {
  const bytes = Buffer.alloc(12);
  bytes.writeUInt32BE(index, 7);
  bytes.writeUInt8(isLast ? 1 : 0, 11);
  return bytes;
}
