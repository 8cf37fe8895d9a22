import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { z } from 'zod';
import { createClusterRecords } from '../../../activities/store/cluster-records.ts';
import { createClusterSecrets } from '../../../activities/store/cluster-secrets.ts';
import { StoreUnavailableError } from '../../../activities/store/errors.ts';
import { createIssuedKubeconfigs } from '../../../activities/store/issued-kubeconfigs.ts';
import { unlockStore } from '../../../activities/store/unlock-store.ts';
import { parseStoreAddress } from '../../../api/store-address.ts';
import { openStore, type OpenStore } from '../../../workers/open-store.ts';
import { unpackReleasedHome } from '../../e2e/harness/released-home.ts';
import { scratchOfTest } from '../../scratch.ts';
import { slipwayIn } from '../../unit/cli/support/run-slipway.ts';
import { postgresPassword, startPostgres, type PostgresServer } from './postgres-server.ts';
import { sampleEntry } from './sample-records.ts';
import { describeStoreContract } from './store-contract.ts';

let server: PostgresServer;
beforeAll(async () => {
  server = await startPostgres();
  return server.remove;
});

async function open(address: string): Promise<OpenStore> {
  const store = await openStore(parseStoreAddress(address, 'the address'));
  onTestFinished(store.close);
  return store;
}

const withoutPassword = (address: string): string => parseStoreAddress(address, 'the address').shown;
const failureOf = (work: Promise<unknown>): Promise<unknown> => work.catch((error: unknown) => error);

describe('the store on PostgreSQL, emptied before each test', () => {
  let store: OpenStore;
  beforeAll(async () => {
    store = await openStore(parseStoreAddress(await server.newPlace(), 'the address'));
  });
  afterAll(() => store.close());
  describeStoreContract('the store on PostgreSQL', async () => {
    for (const key of await store.list('')) if (key !== 'store.json') await store.delete(key);
    return store;
  });
});

test('Temporal workers that open a new database at the same time get the same store, and only one can create a given entry', async () => {
  const place = await server.newPlace();
  const stores = await Promise.all([1, 2, 3, 4].map(() => open(place)));
  expect(new Set(stores.map(({ id }) => id)).size).toBe(1);
  const created = await Promise.all(stores.map((store) => store.createIfAbsent('race', Buffer.from('x'))));
  expect(created.filter(Boolean)).toHaveLength(1);
});

test('on PostgreSQL, a record of a kubeconfig that is stored again keeps its revocation', async () => {
  const kubeconfigs = createIssuedKubeconfigs(await open(await server.newPlace()));
  const caller = { schemaVersion: 1, actor: 'ada' } as const;
  const issued = { ...caller, id: '0123456789ab', grant: 'admin', user: 'u', groups: [], issuedAt: 1, expiresAt: 3 } as const;
  const revoked = { ...caller, at: 2 };
  for (const record of [{ issued }, { issued, revoked }, { issued }]) await kubeconfigs.add('uid-1', record);
  expect(await kubeconfigs.list('uid-1', issued.id)).toEqual([{ issued, revoked }]);
  await kubeconfigs.forget('uid-1', issued.id);
  expect(await kubeconfigs.list('uid-1')).toEqual([]);
});

test('store operations fail while the PostgreSQL server is down, and work again without reopening the store', async () => {
  const place = await server.newPlace();
  const store = await open(place);
  await store.appendLine('log', 'before');
  await server.restart(async () => {
    const error = await failureOf(store.appendLine('log', 'meanwhile'));
    expect(error).toBeInstanceOf(StoreUnavailableError);
    expect(String(error)).toContain(`cannot append to log in the store in ${withoutPassword(place)}: `);
    expect(inspect(error)).not.toContain('canary');
  });
  await store.appendLine('log', 'after');
  expect(Buffer.from((await store.get('log')) ?? []).toString()).toBe('before\nafter\n');
});

test.each([
  ['a wrong password', (place: string) => place.replace('canary', 'canary-wrong'), 'password authentication failed for user "slipway"'],
  ['a missing password', withoutPassword, 'the server asks for a password: set PGPASSWORD'],
  ['a missing database', (place: string) => place.replace('/postgres?', '/none?'), 'database "none" does not exist'],
  ['a server without TLS', (place: string) => `${place}&sslmode=require`, 'does not support SSL'],
])(
  'if connecting to PostgreSQL fails because of %s, the error gives the reason and does not show the password',
  async (_, change, reason) => {
    vi.stubEnv('PGPASSWORD', undefined);
    vi.stubEnv('PGPASSFILE', '/nowhere');
    onTestFinished(() => void vi.unstubAllEnvs());
    const error = await failureOf(open(change(await server.newPlace())));
    expect(error).toBeInstanceOf(StoreUnavailableError);
    expect(String(error)).toContain(reason);
    expect(inspect(error)).not.toContain('canary');
  },
);

test("a PostgreSQL role that may not create tables can use the store's existing tables", async () => {
  const place = await server.newPlace();
  const { id } = await open(place);
  const schema = place.split('%3D').at(-1);
  await server.query(`create role writer login password 'w'; grant usage on schema ${schema} to writer;
    grant select, insert, update, delete on all tables in schema ${schema} to writer`);
  const store = await open(place.replace(/slipway:[^@]+/, 'writer:w'));
  await store.appendLine('log', 'line');
  expect(store.id).toBe(id);
});

describe('slipway store copy', () => {
  const copied = z.object({ id: z.string(), count: z.number(), digest: z.string() });

  test('slipway store copy copies a store written by an earlier release to PostgreSQL and back, with its ID, records, journal and secrets', async () => {
    const home = scratchOfTest();
    await unpackReleasedHome('8f7c8551', home);
    const [place, back] = [await server.newPlace(), join(home, 'back')];
    const slipway = slipwayIn(home);
    const there = await slipway(['store', 'copy', '--to', withoutPassword(place), '-o', 'json'], { env: { PGPASSWORD: postgresPassword } });
    expect(there).toMatchObject({ code: 0 });
    const first = copied.parse(JSON.parse(there.stdout));
    const original = await open(join(home, 'store'));
    expect(first).toMatchObject({ id: original.id, count: (await original.list('')).length - 1 });

    const store = await open(place);
    const records = createClusterRecords(store);
    expect(await records.list()).toEqual(await createClusterRecords(original).list());
    const uid = (await records.findByName('rested'))?.identity.uid ?? '';
    const box = await unlockStore(store, { kind: 'file', path: join(home, 'keys', 'store.json'), create: true });
    expect((await createClusterSecrets({ store, box }).loadPki(uid)).ca.certificatePem).toContain('BEGIN CERTIFICATE');
    await records.appendJournal(uid, sampleEntry('on-postgres'));

    const again = await slipway(['store', 'copy', '--to', back], { env: { SLIPWAY_STORE: place } });
    expect(again).toMatchObject({ code: 0, stdout: expect.stringContaining(`both have ${first.count + 1} values`) });
    expect(again.stdout + again.stderr).not.toContain('canary');
    const returned = await open(back);
    expect(returned.id).toBe(original.id);
    expect(returned.copiedAt).toBeGreaterThan(store.copiedAt ?? Infinity);
    expect(await createClusterRecords(returned).readJournal(uid)).toEqual([
      ...(await createClusterRecords(original).readJournal(uid)),
      sampleEntry('on-postgres'),
    ]);
  });

  test('slipway store copy creates nothing if the source is no store', async () => {
    const [home, place] = [scratchOfTest(), await server.newPlace()];
    const ended = await slipwayIn(home)(['store', 'copy', '--to', join(home, 'new')], { env: { SLIPWAY_STORE: place } });
    expect(ended.stderr).toContain(`there is no store in ${withoutPassword(place)}`);
    expect(existsSync(join(home, 'new'))).toBe(false);
    expect(await server.query(`select from pg_tables where schemaname = '${place.split('%3D').at(-1)}'`)).toEqual([]);
  });
});
