import { cp, mkdir, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { simulatedDesired } from './simulated-world.ts';
import { useClusters } from './use-clusters.ts';

const { ask, handleOf, untilEnded, startSimulation } = useClusters();

test("a damaged record is named, and repaired from the workflow's history", async () => {
  await using world = await startSimulation();
  const before = await world.create(simulatedDesired('cut', 1, 0));
  await handleOf('cut').terminate('stopped');
  const folder = join(world.folder, 'store/data/clusters', before.identity.uid, 'records');
  await rm(folder, { recursive: true });
  await mkdir(folder);
  // Another version than the one that the worker remembers.
  await writeFile(join(folder, '000000000001.json'), '{"schemaVer');
  expect(await world.keeper.listUnmanaged()).toMatchObject([{ subject: 'cluster/cut', isDamaged: true }]);
  expect(await world.keeper.continueAll()).toMatchObject({ continued: [{ subject: 'cluster/cut' }], unmanaged: [] });
  expect((await untilEnded('cut')).machines).toEqual(before.machines);
  await handleOf('cut').terminate('the test is over');
});

test('an older store is adopted only with the keys that were rotated since, which a backup has', async () => {
  await using world = await startSimulation();
  await world.keeper.start();
  const desired = simulatedDesired('rotated', 1, 0);
  const { uid } = (await world.create(desired)).identity;
  const [folder, copy] = [join(world.folder, 'store/data/clusters', uid), join(world.folder, 'copy')];
  await cp(folder, copy, { recursive: true });
  const secrets = await world.openSecrets();
  await secrets.saveKeyRing(uid, { ...(await secrets.loadKeyRing(uid)), changedAt: 77 });
  await world.create(simulatedDesired('rotated', 1, 1));
  const leases = () => world.call('listObjects', { cluster: uid, apiVersion: 'coordination.k8s.io/v1', kind: 'Lease' });
  await expect.poll(async () => JSON.stringify(await leases()), { timeout: 60_000 }).toContain('ring\\":77');
  await ask('backupCluster', { cluster: 'rotated', origin: 'manual', actor: 'tester' });
  await handleOf('rotated').terminate('stopped');
  await rm(folder, { recursive: true });
  await cp(copy, folder, { recursive: true });
  const adopt = () => ask('adoptCluster', { name: 'rotated', actor: 'tester' });

  const [keys, hidden] = [join(world.folder, 'store/data/backup-keys'), join(world.folder, 'hidden')];
  await rename(keys, hidden);
  await expect(adopt()).rejects.toMatchObject({ cause: { cause: { message: expect.stringContaining('adopt cluster/rotated --key') } } });
  await rename(hidden, keys);
  expect(await adopt()).toMatchObject({ changes: expect.arrayContaining([expect.stringContaining('are taken from backup')]) });
  expect((await (await world.openSecrets()).loadKeyRing(uid)).changedAt).toBe(77);
  await handleOf('rotated').terminate('the test is over');
});
