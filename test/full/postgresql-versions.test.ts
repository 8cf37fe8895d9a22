import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { parseStoreAddress } from '../../api/store-address.ts';
import { openStore } from '../../workers/open-store.ts';
import { startPostgres, type PostgresServer } from '../integration/store/postgres-server.ts';
import { describeStoreContract } from '../integration/store/store-contract.ts';
import { installFromConda } from '../conda.ts';

/** The oldest PostgreSQL that docs/store.md names, and the newest. */
describe.each(['10', '18'])('PostgreSQL %s', (version) => {
  let server: PostgresServer;
  beforeAll(async () => {
    const folder = await mkdtemp(join(tmpdir(), 'slipway-conda-'));
    server = await startPostgres({ programs: await installFromConda(folder, `postgresql=${version}`) });
    return async () => {
      await server.remove();
      await rm(folder, { recursive: true });
    };
  });

  test('the server under test has this version', async () => {
    expect(await server.query('show server_version')).toEqual([{ server_version: expect.stringMatching(`^${version}\\.`) }]);
  });

  describeStoreContract('the store', async () => {
    const store = await openStore(parseStoreAddress(await server.newPlace(), 'the address'));
    onTestFinished(store.close);
    return store;
  });
});
