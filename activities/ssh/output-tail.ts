/** Number of bytes kept of the end of a command's stdout or stderr. */
export const OUTPUT_LIMIT = 64 * 1024;

/** Keeps the last bytes of a stream. */
export type OutputTail = {
  readonly append: (chunk: Buffer) => void;
  /** Returns the kept bytes as UTF-8 text. Drops a partial character at the beginning; invalid bytes become U+FFFD. */
  readonly text: () => string;
};

export function createOutputTail(limit = OUTPUT_LIMIT): OutputTail {
  let chunks: Buffer[] = [];
  let length = 0;
  let cut = false;

  const compact = (): Buffer => {
    const whole = Buffer.concat(chunks, length);
    const tail = whole.subarray(Math.max(0, whole.length - limit));
    cut ||= tail.length < whole.length;
    // Copies the bytes, because a subarray would keep the whole buffer in memory.
    chunks = [Buffer.from(tail)];
    length = tail.length;
    return tail;
  };

  return {
    append: (chunk) => {
      chunks.push(chunk);
      length += chunk.length;
      // Drops old output only when twice the limit is buffered, so that each byte is copied about once, however small the chunks are.
      if (length > 2 * limit) {
        compact();
      }
    },
    text: () => {
      const tail = compact();
      return tail.toString('utf8', cut ? firstCharacterAt(tail) : 0);
    },
  };
}

/** Returns the index of the first complete UTF-8 character, which follows at most three continuation bytes. */
function firstCharacterAt(bytes: Buffer): number {
  const start = bytes.subarray(0, 4).findIndex((byte) => (byte & 0xc0) !== 0x80);
  return Math.max(0, start);
}
