import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { historyToJSON } from '@temporalio/common/proto-utils';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { untilCleanedUp } from '../../../activities/hosts/order-hosts.ts';
import { startPool } from '../../../workers/pools.ts';
import { until, untilTrue } from '../../e2e/harness/until.ts';
import { lendHost } from '../../integration/hosts/support/lent-host.ts';
import { fileCloud } from '../../integration/provisioner/file-cloud.ts';
import { poolOf } from '../../integration/provisioner/pool-of.ts';
import { temporaryDirectory } from '../../integration/store/temporary-directory.ts';
import { simulatedDesired } from '../simulated-world.ts';
import { useTemporal } from '../temporal.ts';
import { killIn, killKinds, type Fault } from './faults.ts';
import { createMatrixWorld, type MatrixWorld } from './matrix-world.ts';
import { ofPool, rows } from './rows.ts';

const { env } = useTemporal({ isShared: true });
let world: MatrixWorld;
beforeAll(async () => {
  world = await createMatrixWorld(env());
});
afterAll(async () => world.remove());

const subjects = Object.entries(rows).flatMap(([subject, row]) => (row === ofPool ? [subject] : []));

/** Stores a pool and a cluster with one order, and then starts the pool's workflow, as after an upgrade from a version without it. */
async function order(name: string, before: Readonly<Record<string, string>> = {}) {
  const { inventory, records, store } = world;
  const cloud = await temporaryDirectory();
  await mkdir(`${cloud}/machines`);
  for (const [file, text] of Object.entries(before)) await writeFile(`${cloud}/${file}`, text);
  const cluster = { name, uid: name, installation: store.id };
  await records.save({
    version: 1,
    revision: 1,
    identity: cluster,
    desired: simulatedDesired(name),
    machines: [],
    createdAt: 0,
  });
  const spec = { hash: name, role: 'worker', parameters: {} } as const;
  const ordered = { id: `${name}-1`, pool: name, slot: 0, cluster, spec, phase: 'ordered', orderedAt: 0 } as const;
  await inventory.pools.saveOrder(ordered);
  await inventory.pools.addUse(name, cluster);
  const { hostKey, login } = await inventory.pools.ensureKeys(ordered);
  const { port } = await lendHost({ hostKey, authorizedKey: login.publicKey });
  const variables = Object.entries({ CLOUD: cloud, PORT: String(port) }).map(([key, value]) => ({ name: key, value }));
  await inventory.pools.save({ ...poolOf(fileCloud, { env: variables, minMachines: 1 }), name });
  await startPool(env().client.workflow, name);
  return {
    cloud,
    untilReady: () =>
      untilTrue('the machine', async () => (await inventory.pools.list()).find((pool) => pool.name === name)?.orders[0]?.phase === 'ready'),
    remove: async () => {
      await records.markDeleted(name, Date.now());
      await untilCleanedUp(inventory, cluster, AbortSignal.timeout(10 * 60_000));
      await untilTrue('every fault', () => world.worker.pending().length === 0);
      await inventory.pools.remove(name);
      await env().client.workflow.getHandle(`pool/${name}`).result();
    },
  };
}

const historyOf = async (pool: string) => historyToJSON(await env().client.workflow.getHandle(`pool/${pool}`).fetchHistory());

const faults: readonly (readonly [string, (subject: string) => Fault])[] = [
  ...killKinds.map((kind) => [kind, (subject: string) => killIn(subject, kind, 20)] as const),
  ['fails once', (subject) => ({ ...killIn(subject, 'fails once'), late: true })],
];

test.for(faults)(
  'an order gets one machine, and a deleted cluster leaves none, if each activity is %s',
  { timeout: 20 * 60_000 },
  async ([kind, faultOf]) => {
    await world.worker.forget();
    await world.worker.arm(subjects.map(faultOf));
    const { cloud, untilReady, remove } = await order(kind.replace(' ', '-'));
    await untilReady();
    expect(await readdir(`${cloud}/machines`)).toHaveLength(1);
    await remove();
    expect(await readdir(`${cloud}/machines`)).toEqual([]);
    expect(await world.inventory.list()).toEqual([]);
    const calls = (await readFile(`${cloud}/calls`, 'utf8')).trim().split('\n');
    expect([...new Set(calls)]).toEqual(['PrepareRequest', 'CreateRequest', 'DeleteRequest', 'CleanUpRequest']);
  },
);

test("a provisioner's words are in the pool's history, but no key of a machine", async () => {
  await world.worker.forget();
  const { cloud, untilReady, remove } = await order('words', { CreateRequest: 'echo "the image is missing" >&2; exit 3' });
  await until('the failure', async () => /ended with status 3; it said: the image is missing/.exec(await historyOf('words')) ?? undefined);
  await rm(`${cloud}/CreateRequest`);
  await untilReady();
  await remove();
  const payloads = [...(await historyOf('words')).matchAll(/"data": "([^"]+)"/g)].map(([, data = '']) => atob(data)).join();
  expect(payloads).toContain('machine i-1 has the address 127.0.0.1');
  expect(payloads).not.toContain('PRIVATE KEY');
});
