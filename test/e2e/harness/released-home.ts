import { createReadStream, globSync, readFileSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createZstdDecompress } from 'node:zlib';
import { extract } from 'tar-stream';
import { z } from 'zod';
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

/** Returns the IDs of a cluster's backups in an unpacked installation, oldest first. */
export function listReleasedBackups(home: string, cluster: string): readonly string[] {
  const paths = globSync(join(home, 'backups', cluster, '*', '*.slipway-backup'));
  return paths.map((path) => basename(path, '.slipway-backup')).toSorted();
}

const record = z.object({ machines: z.array(z.object({ name: z.string() })) });

/** Returns the sorted names of all Machines in an unpacked installation, whose store has one record for each cluster. */
export function listReleasedMachines(home: string): readonly string[] {
  const records = globSync(join(home, 'store/data/clusters/*/records/*.json')).map((path) => readFileSync(path, 'utf8'));
  return records.flatMap((text) => record.parse(JSON.parse(text)).machines.map(({ name }) => name)).toSorted();
}
