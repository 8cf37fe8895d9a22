import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { msToTs } from '@temporalio/common/time';
import { expect, test } from 'vitest';
import { ForeignHostError } from '../../activities/provider-hosts/join.ts';
import { openFileStore } from '../../activities/store/file-store.ts';
import { parsePayloadKeys, PayloadKeyError } from '../../api/encrypted-payloads.ts';
import { claimNamespace, ForeignStoreError } from '../../workers/claim-namespace.ts';
import { temporaryDirectory } from '../integration/store/temporary-directory.ts';
import { useTemporal } from './temporal.ts';

const { env } = useTemporal();
const worker = fileURLToPath(new URL('../../workers/main.ts', import.meta.url));

type Claimant = {
  readonly host: string;
  readonly storeId?: string;
  readonly copiedAt?: number;
  readonly keys?: readonly string[];
  readonly clusterHosts?: readonly string[];
};

/** Creates a namespace, and returns a function that claims it as a starting worker does. */
async function newNamespace() {
  const { connection } = env();
  const namespace = `claimed-${randomUUID()}`;
  await connection.workflowService.registerNamespace({ namespace, workflowExecutionRetentionPeriod: msToTs('1 day') });
  return {
    namespace,
    claim: ({ host, storeId = 'store-1', copiedAt, clusterHosts = [], keys }: Claimant) =>
      claimNamespace({
        connection,
        namespace,
        store: { id: storeId, copiedAt },
        host,
        clusterHosts,
        payloadKeys: keys === undefined ? undefined : parsePayloadKeys(keys.join('\n')),
      }),
  };
}

test('only Temporal workers with the same host name and store can serve a Temporal namespace', async () => {
  const { claim } = await newNamespace();
  await claim({ host: 'local' });
  await claim({ host: 'local', clusterHosts: ['local'] });
  await expect(claim({ host: 'other' })).rejects.toThrow(ForeignHostError);
  await expect(claim({ host: 'local', storeId: 'store-2' })).rejects.toThrow(ForeignStoreError);
  await claim({ host: 'local' });
});

test("once a Temporal worker has used a copy of Slipway's store, workers that use the original or an older copy are refused", async () => {
  const { claim } = await newNamespace();
  await claim({ host: 'local' });
  await claim({ host: 'local', copiedAt: 2_000 });
  await expect(claim({ host: 'local' })).rejects.toThrow("this worker's store is outdated: it was copied at 1970-01-01T00:00:02.000Z");
  await expect(claim({ host: 'local', copiedAt: 1_000 })).rejects.toThrow(ForeignStoreError);
  await claim({ host: 'local', copiedAt: 2_000 });
  await claim({ host: 'local', copiedAt: 3_000 });
  await expect(claim({ host: 'local', copiedAt: 2_000 })).rejects.toThrow(ForeignStoreError);
});

test('a Temporal worker is refused if it lacks the newest payload encryption key that any worker has used in the namespace', async () => {
  const { claim } = await newNamespace();
  const [one, two] = [`${'A'.repeat(43)}=`, `${'B'.repeat(43)}=`];
  await claim({ host: 'local', keys: ['plain', one] });
  await claim({ host: 'local' });
  await claim({ host: 'local', keys: [one] });
  await expect(claim({ host: 'local' })).rejects.toThrow(PayloadKeyError);
  await expect(claim({ host: 'local', keys: [two] })).rejects.toThrow(PayloadKeyError);
  await claim({ host: 'local', keys: [two, one] });
  await claim({ host: 'local', keys: ['plain', two, one] });
  await expect(claim({ host: 'local', keys: [one] })).rejects.toThrow(PayloadKeyError);
});

test('a Temporal namespace that has no recorded host accepts only workers of the host that runs its clusters', async () => {
  const { claim } = await newNamespace();
  await expect(claim({ host: 'other', clusterHosts: ['local'] })).rejects.toThrow(/belong to provider host local, .* SLIPWAY_HOST=local\./);
  await claim({ host: 'local', clusterHosts: ['local'] });
});

test('a Temporal worker of another host refuses to start in the namespace, and says why', async ({ signal }) => {
  const { namespace, claim } = await newNamespace();
  const home = await temporaryDirectory();
  const { id } = await openFileStore(join(home, 'store'));
  await claim({ host: 'local', storeId: id });
  const settings = { SLIPWAY_HOME: home, SLIPWAY_HOST: 'other', TEMPORAL_ADDRESS: env().address, TEMPORAL_NAMESPACE: namespace };
  const run = promisify(execFile)(process.execPath, [worker], { env: { PATH: process.env['PATH'], ...settings }, signal });
  await expect(run).rejects.toMatchObject({
    code: 1,
    stderr: expect.stringContaining('this worker is configured for host other. Nothing was started.'),
  });
});
