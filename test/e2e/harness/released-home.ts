import { createReadStream } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createZstdDecompress } from 'node:zlib';
import { extract } from 'tar-stream';
import type { PostgresServer } from '../../integration/store/postgres-server.ts';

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

/** Loads the store of an unpacked installation that had it on PostgreSQL into a new schema, and returns its address. */
export async function restoreReleasedStore(home: string, postgres: PostgresServer): Promise<string> {
  const address = await postgres.newPlace();
  const [, schema] = /search_path%3D(\w+)/.exec(address) ?? [];
  const dump = await readFile(join(home, 'store.sql'), 'utf8');
  await postgres.query(dump.replaceAll('public.slipway_', `${schema}.slipway_`));
  return address;
}
