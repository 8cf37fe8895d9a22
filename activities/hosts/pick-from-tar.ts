import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { extract, pack } from 'tar-stream';

/** Copies only the entries with these names into a new tar archive. Stops reading after the last of them. */
export async function* pickFromTar(archive: AsyncIterable<Uint8Array>, names: readonly string[]): AsyncGenerator<Uint8Array> {
  const missing = new Set(names);
  // The low highWaterMark keeps the extraction from reading ahead.
  const [entries, picked] = [extract({ highWaterMark: 1 }), pack()];
  // The loop over the entries throws the archive's errors. The pipeline also fails when that loop ends early, which is no error.
  pipeline(archive, entries).catch(() => undefined);
  for await (const entry of entries) {
    const copy = missing.delete(entry.header.name) ? picked.entry(entry.header) : undefined;
    // Keeps the pieces small, because the timeout of an upload over SSH applies to each piece.
    for await (const piece of entry) copy?.write(piece);
    copy?.end(undefined);
    if (missing.size === 0) break;
  }
  if (missing.size > 0) throw new Error(`the archive ended before ${[...missing].join(', ')} was read`);
  picked.finalize();
  yield* Readable.from(picked);
}
