/** Reads a whole stream, but stops and closes it when it exceeds `limit` bytes; then returns undefined. */
export const readUpTo = async (source: AsyncIterable<Uint8Array>, limit: number): Promise<Uint8Array | undefined> => {
  const bytes = await readFirst(source, limit + 1);
  return bytes.length > limit ? undefined : bytes;
};

/** Reads the first `wanted` bytes of a stream, or fewer if it is shorter, and closes it. */
export const readFirst = async (source: AsyncIterable<Uint8Array>, wanted: number): Promise<Uint8Array> => {
  const chunks: Uint8Array[] = [];
  let length = 0;
  for await (const chunk of source) {
    chunks.push(chunk);
    length += chunk.length;
    if (length >= wanted) break;
  }
  return Buffer.concat(chunks, Math.min(length, wanted));
};
