import { expect, test } from 'vitest';
import { fenceHosts } from '../../../activities/adopt/behind-fence.ts';
import { createFence } from '../../../activities/adopt/fence.ts';
import { backupSecrets } from '../../../stored/schemas/backup.ts';
import { collectHosts } from '../../../activities/backup/collect-hosts.ts';
import { createDirectoryDestination } from '../../../activities/backup/directory-destination.ts';
import { restartHost } from '../../../activities/hosts/restart-host.ts';
import { restoreHosts, setAsideChanged } from '../../../activities/recovery/restore-hosts.ts';
import { openFileStore } from '../../../activities/store/file-store.ts';
import { fail } from '../../../domain/hosts/host-finding.ts';
import { storedFacts } from '../../unit/domain/hosts/example-facts.ts';
import { wholeCluster } from '../../unit/domain/rollout/support/rolling.ts';
import { machine } from '../../unit/domain/support/clusters.ts';
import { sampleSecrets } from '../backup/sample-backup.ts';
import { temporaryDirectory } from '../store/temporary-directory.ts';
import { lendHost } from './support/lent-host.ts';
import { openInventory } from './support/open-inventory.ts';

const record = wholeCluster(1, 1);
const cluster = record.identity;
const { signal } = new AbortController();

/** Opens an installation to which a user has added the host of Machine cp-1, and restores a backup without hosts there. */
async function openInstallation() {
  const [opened, lent] = await Promise.all([openInventory(), lendHost()]);
  const login = { user: 'admin', hostKey: lent.hostKey.publicKey };
  const host = { name: 'rack', pool: 'default', labels: {}, address: '127.0.0.1', port: lent.port, ...login };
  await opened.inventory.save({ ...host, findings: [fail('cluster', 'it belongs to another cluster', '')] }, lent.clientKey.privateKey);
  const machines = [machine('cp-1', 'Running', { ssh: { host: 'rack.invalid', ...login } })];
  const saved = { cluster, machines, hosts: [], loadBalancer: undefined };
  await restoreHosts(opened.inventory, saved);
  return { ...opened, lent, host, saved };
}

async function openFence(backups: string, now: number, privateKey = 'key of the cluster') {
  const opened = await openInstallation();
  const destination = createDirectoryDestination({ path: backups, create: true });
  const [records, secrets] = [{ load: async () => record }, { loadFirstSshKey: async () => ({ privateKey, publicKey: '' }) }];
  const deps = { ...opened, store: await openFileStore(opened.folder), destination, records, secrets, now: () => now };
  return { ...deps, start: () => createFence(deps) };
}

test('a host that was added by hand gets its Machine back by its key, and is set aside uncleaned if it runs a newer one', async () => {
  const { lent, ...deps } = await openInstallation();
  await lent.become({ node: '' });
  await setAsideChanged(deps, cluster, signal);
  expect(await deps.inventory.list()).toMatchObject([
    { host: { findings: [] }, claim: { machine: 'cp-1', made: { role: 'control-plane' } } },
  ]);
  await lent.become({ node: 'newer' });
  await setAsideChanged(deps, cluster, signal);
  const { host, claim } = await deps.inventory.find('rack');
  expect([host.quarantined?.reason, claim, await lent.cleaned()]).toEqual([expect.stringContaining('newer'), undefined, 0]);
});

test('a host that was added again without its node address gets that of the backup', async () => {
  const [{ inventory, host, saved }, { inventory: next }] = await Promise.all([openInstallation(), openInventory()]);
  const named = { nodeAddress: '10.9.0.0/24', facts: { ...storedFacts, nodeAddress: '10.9.0.5' } };
  await Promise.all([inventory.save({ ...host, ...named }), next.save({ ...host, facts: storedFacts }, 'key')]);
  const { hosts = [] } = backupSecrets.parse({ ...sampleSecrets, hosts: await collectHosts(inventory, cluster) });
  await restoreHosts(next, { ...saved, hosts });
  expect(await next.list()).toMatchObject([{ host: named }]);
});

test("a backup brings back the cluster's hosts with their logins and jump hosts, and no other host", async () => {
  const [{ inventory, host, saved }, { inventory: next }] = await Promise.all([openInstallation(), openInventory()]);
  const jump = { address: 'gate.invalid', port: 22, user: 'ann', hostKey: 'pinned', privateKey: 'key of the gate' };
  for (const name of ['balancer', 'free']) await inventory.save({ ...host, name, hostKey: name }, `key of ${name}`, jump);
  await inventory.claim('balancer', { cluster });
  const { hosts = [] } = backupSecrets.parse({ ...sampleSecrets, hosts: await collectHosts(inventory, cluster) });
  await restoreHosts(next, { ...saved, hosts });
  await restoreHosts(next, { ...saved, hosts });
  expect(await collectHosts(next, cluster)).toMatchObject([
    { jump, privateKey: 'key of balancer' },
    { host, claim: { machine: 'cp-1' } },
  ]);
  expect((await next.list()).map((entry) => entry.host.quarantined)).toEqual([undefined, undefined]);
});

test('the latest take-over counts even if its clock is behind, and a mark without the key of the cluster does not', async () => {
  const backups = await temporaryDirectory();
  const [first, second, stranger] = await Promise.all([openFence(backups, 9), openFence(backups, 1), openFence(backups, 99, 'other')]);
  for (const { start } of [first, second, stranger]) expect(await start().takeOver(cluster, signal)).toEqual([]);
  expect([await first.start().isTaken(cluster.uid), await second.start().isTaken(cluster.uid)]).toEqual([true, false]);
});

test('a mark on a host is remembered, and stops power commands when the host is away', async () => {
  const [old, next] = [await openFence(await temporaryDirectory(), 1), await openFence(await temporaryDirectory(), 2)];
  await next.start().takeOver(cluster, signal);
  await old.lent.become({ mark: (await next.destination.list('', signal))[0]?.key ?? '' });
  await old.start().refresh(cluster.uid);
  await old.lent.leave();
  const restart = { host: { ...old.host, power: { on: ['false'], off: ['false'] } }, since: 0, signal };
  await expect(restartHost({ ...old, runner: fenceHosts(old.start(), old) }, restart)).rejects.toThrow('another installation');
});
