import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { createInstallation } from '../e2e/harness/installation.ts';
import { listReleasedBackups, restoreReleasedStore, unpackReleasedHome } from '../e2e/harness/released-home.ts';
import { startPostgres } from '../integration/store/postgres-server.ts';

/** Opens the installations that test/fixtures/releases/make-installation.ts has left in the middle of a change. */

async function unpack(release: string) {
  const installation = await createInstallation('midway');
  onTestFinished(installation.remove, 180_000);
  await unpackReleasedHome(release, installation.home.root);
  const succeed = (command: string): Promise<string> => installation.succeed(command.split(' '));
  const lines = async (command: string) => (await succeed(command)).trim().split('\n').toSorted();
  return {
    installation,
    succeed,
    lines,
    plan: async (cluster: string) => (await installation.run(['plan', '-f', join(installation.home.root, `${cluster}.yaml`)])).stdout,
    /** Retries, because a gate can be approved only once the continued cluster waits for it. */
    approve: (cluster: string, gate: string) =>
      expect
        .poll(() => succeed(`approve cluster/${cluster} --gate ${gate} --reason checked`), { timeout: 120_000, interval: 1_000 })
        .toBeDefined(),
  };
}

test('after an upgrade of Slipway, a rotation of keys ends without a new Machine, and both its backups recover', async () => {
  const { installation, succeed, lines, plan, approve } = await unpack('a930135a-rotation');
  const backups = listReleasedBackups(installation.home.root, 'turning');
  await installation.up();
  const machines = await lines('get machines --cluster turning -o name');
  expect(machines).toHaveLength(6);

  await approve('turning', 'old-keys');
  await expect.poll(() => succeed('get operations --cluster turning'), { timeout: 120_000 }).toMatch(/turning-apply-2 .* Succeeded/);
  expect(await plan('turning')).toContain('nothing to do');
  expect(await lines('get machines --cluster turning -o name')).toEqual(machines);

  expect(backups).toHaveLength(2);
  for (const backup of backups) {
    await succeed(`recover cluster/turning --backup ${backup} --yes`);
    expect(await plan('turning')).toContain('nothing to do');
    expect(await lines('get machines --cluster turning -o name')).toEqual(machines);
  }
});

test('after an upgrade of Slipway on PostgreSQL, a change in place ends without a new Machine, and hosts and pools stay', async () => {
  const postgres = await startPostgres();
  onTestFinished(postgres.remove);
  const { installation, succeed, lines, plan, approve } = await unpack('a930135a-hosts');
  const { root } = installation.home;
  const backups = listReleasedBackups(root, 'tuned');
  // Leaves out the PrepareRequest, which a pool repeats for the clusters of an earlier release.
  const cloudCalls = (): string => readFileSync(join(root, 'tmp/cloud/calls'), 'utf8').replaceAll('PrepareRequest\n', '');
  const calls = cloudCalls();
  installation.env['SLIPWAY_STORE'] = await restoreReleasedStore(root, postgres);
  // The store names the Docker engine of the computer on which the fixture was made.
  installation.env['SLIPWAY_REPLACE_ENGINE'] = 'vm/WSNU:FBED:IVEF:OHUG:LPIM:PQWH:NHQY:UXG4:3V6J:QYTE:NRDV:2SLS';
  await installation.up();
  const machines = await lines('get machines --cluster tuned -o name');
  expect(machines).toHaveLength(6);

  // The approval of the gate control-plane is still valid.
  await approve('tuned', 'after-canary');
  await succeed('rollout status cluster/tuned');
  expect(await plan('tuned')).toContain('nothing to do');
  expect(await lines('get machines --cluster tuned -o name')).toEqual(machines);

  // This backup precedes the change, so the manifest brings it again.
  await succeed(`recover cluster/tuned --backup ${backups[0]} --yes`);
  expect(await lines('get machines --cluster tuned -o name')).toEqual(machines);
  expect(await plan('tuned')).toContain('max-pods');

  expect(await succeed('get operations --cluster metal')).toMatch(/metal-create-1 .* Blocked/);
  const hosts = await succeed('host list');
  expect(hosts).toMatch(/rack-1 .*metal-control-plane-/);
  expect(hosts).toMatch(/metal-\w+ .*metal-md-0-/);
  expect(hosts).toContain('rack-2');
  expect(cloudCalls()).toBe(calls);
});
