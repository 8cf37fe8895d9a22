import { readdir } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { createInventory } from '../../../activities/hosts/inventory.ts';
import type { Store, StoreValues } from '../../../activities/seams/store.ts';
import { createClusterRecords } from '../../../activities/store/cluster-records.ts';
import { openFileStore } from '../../../activities/store/file-store.ts';
import { MIGRATION_LEASE, migrateStore } from '../../../activities/store/migrate-store.ts';
import { encodeJson, parseJson } from '../../../activities/store/store-json.ts';
import { unlockStore } from '../../../activities/store/unlock-store.ts';
import { parseStoreAddress } from '../../../api/store-address.ts';
import { documents, kindAt } from '../../../stored/documents.ts';
import { storedVersion } from '../../../stored/migrate.ts';
import { keepCopy } from '../../../workers/store-copies.ts';
import { openValues } from '../../../workers/open-store.ts';
import { unpackReleasedHome } from '../../e2e/harness/released-home.ts';
import { scratchOfTest } from '../../scratch.ts';
import { startPostgres, type PostgresServer } from './postgres-server.ts';

const host = { name: 'h1', pool: 'cloud', address: '192.0.2.1', port: 22, user: 'root', hostKey: 'ssh-ed25519 AAAA', labels: {} };
const provisioner = { command: 'make', args: [], env: [], parameters: {}, minMachines: 0, maxMachines: 1, idleTimeoutMs: 1, timeoutMs: 1 };
const pool = { name: 'cloud', user: 'root', port: 22, provisioner };

/** Puts two clusters and the fleet of 0.3.0's installation into a store, with a host and a pool as that release wrote them. */
async function openReleased(address: string) {
  const home = scratchOfTest();
  await unpackReleasedHome('deb28ec8', home);
  const released = await openFileStore(join(home, 'store'));
  const box = await unlockStore(released, { kind: 'file', path: join(home, 'keys', 'store.json'), create: false });
  const clusters = (await createClusterRecords(released).list()).filter(({ identity }) => ['mended', 'late'].includes(identity.name));
  const isKept = (key: string) =>
    /^(store\.json|fleets|names)/.test(key) || (key.endsWith('.json') && clusters.some(({ identity }) => key.includes(identity.uid)));
  const before = new Map<string, Uint8Array>([
    ['hosts/h1/host.json', encodeJson(host)],
    ['pools/cloud/pool', box.encrypt(encodeJson({ schemaVersion: 1, value: { pool, savedAt: 1 } }), 'pools/cloud/pool')],
  ]);
  for (const key of (await released.list('')).filter(isKept)) before.set(key, (await released.get(key)) ?? new Uint8Array());

  const values = await openValues(parseStoreAddress(address, 'the address'), { create: true });
  onTestFinished(values.close);
  const store: Store = { ...values, id: released.id };
  const putBack = () => Promise.all([...before].map(([key, value]) => store.put(key, value)));
  await putBack();
  /** Returns each value as text, a secret one decrypted. */
  const contentOf = async (source: StoreValues = store) => {
    const keys = (await source.list('')).filter((key) => !key.startsWith(MIGRATION_LEASE) && key !== 'copied.json');
    const texts = keys.map(async (key) => {
      const [kind, value] = [kindAt(key), Buffer.from((await source.get(key)) ?? [])];
      return [key, (kind && documents[kind].isSecret ? box.decrypt(value, key) : value).toString()] as const;
    });
    return Object.fromEntries(await Promise.all(texts));
  };
  const deps = { store, box, location: 'here', assertAlone: async () => undefined, keepCopy: async () => 'a copy' };
  return { home, store, box, deps, putBack, contentOf, recordKeys: [...before.keys()].filter((key) => kindAt(key) === 'cluster') };
}

/** Returns the store of a process that is killed after this many writes: every later write fails. */
function killedAfter(store: Store, writes: number): Store {
  let left = writes;
  const spend = (key: string): void => {
    if (left <= 0) throw new Error('killed');
    if (!key.startsWith(MIGRATION_LEASE)) left -= 1;
  };
  return { ...store, put: async (key, value) => (spend(key), store.put(key, value)) };
}

let postgres: PostgresServer;
beforeAll(async () => {
  postgres = await startPostgres();
  return postgres.remove;
});

describe.each([
  ['a directory', async () => join(scratchOfTest(), 'store')],
  ['PostgreSQL', () => postgres.newPlace()],
])('the migration of a store in %s', (_name, newPlace) => {
  test('gives the same store after a kill at any write, and for two workers that start together', async () => {
    const { store, deps, putBack, contentOf } = await openReleased(await newPlace());
    expect(await migrateStore(deps)).toEqual({ from: 2, copy: 'a copy', damaged: [] });
    const migrated = await contentOf();
    const rewritten = Object.keys(migrated).filter((key) => key === 'store.json' || kindAt(key) !== undefined);
    for (const key of rewritten) expect(parseJson(migrated[key] ?? '')).toMatchObject({ schemaVersion: storedVersion });
    expect(await migrateStore(deps)).toBeUndefined();

    // store.json is written twice.
    for (let writes = 1; writes <= rewritten.length; writes += 1) {
      await putBack();
      await expect(migrateStore({ ...deps, store: killedAfter(store, writes) })).rejects.toThrow('killed');
      expect(parseJson((await store.get('store.json')) ?? '')).toMatchObject({ schemaVersion: storedVersion, migratingFrom: 2 });
      // Only the first round waits until the killed worker's lease has expired.
      if (writes > 1) for (const key of await store.list(MIGRATION_LEASE)) await store.delete(key);
      expect(await migrateStore({ ...deps, leaseMs: 600 })).toEqual({ from: 2, damaged: [] });
      expect(await contentOf()).toEqual(migrated);
    }

    await putBack();
    const both = await Promise.all([1, 2].map(() => migrateStore({ ...deps, leaseMs: 3_000 })));
    expect(both.filter((result) => result?.copy !== undefined)).toHaveLength(1);
    expect(await contentOf()).toEqual(migrated);
  });

  test('keeps a copy from before in a directory, and leaves only a damaged value as it was', async () => {
    const { home, store, box, deps, contentOf, recordKeys } = await openReleased(await newPlace());
    const [damagedKey = ''] = recordKeys;
    await store.put(damagedKey, encodeJson({ schemaVersion: 1, machines: 'none' }));
    const [before, folder] = [await contentOf(), join(home, 'store-copies')];
    const { copy = '', damaged } =
      (await migrateStore({ ...deps, keepCopy: (values, version) => keepCopy({ values, shown: 'here' }, { home, version }) })) ?? {};
    expect(await readdir(folder)).toEqual([basename(copy)]);
    expect(await contentOf(await openFileStore(copy))).toEqual(before);
    expect(damaged?.map(({ name }) => name)).toEqual([damagedKey]);
    expect((await contentOf())[damagedKey]).toBe(before[damagedKey]);
    const [records, inventory] = [createClusterRecords(store), createInventory({ store, box })];
    expect([(await records.list()).length, (await records.listDamaged()).length]).toEqual([1, 1]);
    expect([await inventory.list(), await inventory.pools.load('cloud')]).toEqual([[{ host }], pool]);
  });
});

test('a store stays as it is while an older worker runs', async () => {
  const { deps, contentOf } = await openReleased(join(scratchOfTest(), 'store'));
  const before = await contentOf();
  await expect(migrateStore({ ...deps, assertAlone: () => Promise.reject(new Error('it runs')) })).rejects.toThrow('it runs');
  expect(await contentOf()).toEqual(before);
});

test('records that are put back from an older copy read like their migrated ones', async () => {
  const { store, deps, putBack } = await openReleased(join(scratchOfTest(), 'store'));
  await migrateStore(deps);
  const migrated = await createClusterRecords(store).list();
  expect(migrated.flatMap(({ standing }) => standing?.remediations ?? []).map(({ tried }) => tried[0]?.action)).toContain('breakfix');
  await putBack();
  expect(await createClusterRecords(store).list()).toEqual(migrated);
});
