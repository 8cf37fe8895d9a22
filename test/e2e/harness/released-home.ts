import { createReadStream } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createZstdDecompress } from 'node:zlib';
import { extract } from 'tar-stream';

/** Unpacks a SLIPWAY_HOME directory that an earlier release has created: store, keys, backups and Temporal's database. */
export async function unpackReleasedHome(commit: string, home: string): Promise<void> {
  const files = extract();
  const unpacking = (async () => {
    for await (const entry of files) {
      const path = join(home, entry.header.name);
      if (entry.header.type === 'directory') {
        entry.resume();
        continue;
      }
      await mkdir(dirname(path), { recursive: true });
      await writeFile(path, Readable.from(entry), { mode: entry.header.mode });
    }
  })();
  await pipeline(
    createReadStream(join(import.meta.dirname, '../../fixtures/releases', `${commit}.tar.zst`)),
    createZstdDecompress(),
    files,
  );
  await unpacking;
}
