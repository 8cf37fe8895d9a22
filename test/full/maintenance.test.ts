import { setTimeout as delay } from 'node:timers/promises';
import { beforeAll, expect, test } from 'vitest';
import { readInside } from '../e2e/harness/docker.ts';
import { etcdctl, findEtcdLeader } from '../e2e/harness/inside-machine.ts';
import { kubectlFor, type Kubectl } from '../e2e/harness/kubectl.ts';
import { writeManifest } from '../e2e/harness/manifest.ts';
import { note } from '../e2e/harness/note.ts';
import { untilTrue } from '../e2e/harness/until.ts';
import { useInstallation } from '../e2e/harness/use-installation.ts';
import { getMachines } from '../e2e/harness/views.ts';
import { listOperations, servedDays, shortenCertificates, untilOperations, untilScheduled } from './short-certificates.ts';

// These tests run in order on one cluster with three control planes, and a small quota for etcd.
const installed = useInstallation('maintenance');
const cluster = 'kept';
const quotaBytes = 48 * 1024 ** 2;
let kubectl: Kubectl;
let names: readonly string[] = [];
const alarms = () => etcdctl(names[0] ?? '', 'alarm list');

/** Overwrites a ConfigMap with 100 kB. etcd keeps the earlier content until a compaction. */
async function write(round: number): Promise<void> {
  await kubectl('patch', 'configmap', 'churn', '-p', JSON.stringify({ data: { text: String(round).padEnd(100_000, 'x') } }));
}

beforeAll(async () => {
  const KubeadmControlPlane = {
    'kubeadmConfigSpec.clusterConfiguration.etcd.local.extraArgs': { 'quota-backend-bytes': String(quotaBytes) },
  };
  const file = await writeManifest(installed(), { cluster, controlPlanes: 3, workers: 0, spec: { KubeadmControlPlane } });
  await installed().succeed(['apply', '-f', file, '--yes']);
  kubectl = await kubectlFor(installed(), cluster);
  names = (await getMachines(installed(), cluster)).map(({ name }) => name);
  await kubectl('create', 'configmap', 'churn');
});

test('while a client writes more than the quota, Slipway defragments etcd in time, and no write is refused for lack of space', async () => {
  const failures: string[] = [];
  const rounds = Math.ceil((1.2 * quotaBytes) / 100_000);
  for (let round = 0; round < rounds; round += 1) {
    await Promise.all([write(round).catch((error: unknown) => failures.push(String(error).slice(-200))), delay(300)]);
  }
  note(`${failures.length} of ${rounds} writes failed ${failures.join('; ')}`);
  expect(failures.filter((failure) => failure.includes('database space exceeded'))).toEqual([]);
  expect(await untilOperations(installed(), cluster, 'defrag', 1)).toContainEqual(
    expect.objectContaining({ phase: 'Succeeded', actor: 'slipway' }),
  );
  expect(await alarms()).toBe('');
});

test('the command defragments the leader last and disarms the alarm', async () => {
  // Unless the cluster is paused, Slipway may start a defragmentation itself. `etcd defrag` would then follow it and start none.
  await untilTrue('a pause with no defragmentation under way', async () => {
    await installed().succeed(['pause', 'cluster', cluster]);
    const isIdle = (await listOperations(installed(), cluster, 'defrag')).every(({ phase }) => phase === 'Succeeded');
    if (!isIdle) await installed().succeed(['resume', 'cluster', cluster]);
    return isIdle;
  });
  const [first = ''] = names;
  await readInside(first, 'head -c 1000000 /dev/zero >/tmp/filler');
  await untilTrue(
    'the alarm',
    async () => {
      await etcdctl(first, 'put /filler </tmp/filler').catch(() => undefined);
      return (await alarms()).includes('NOSPACE');
    },
    { everyMs: 0 },
  );
  await expect(write(-1)).rejects.toThrow('database space exceeded');
  const leader = await findEtcdLeader(first);
  const before = (await listOperations(installed(), cluster, 'defrag')).length;

  await installed().succeed(['etcd', 'defrag', `cluster/${cluster}`, '--detach']);
  await installed().succeed(['resume', 'cluster', cluster]);
  expect(new Set((await untilOperations(installed(), cluster, 'defrag', before + 1)).map(({ phase }) => phase))).toEqual(
    new Set(['Succeeded']),
  );
  expect(await alarms()).toBe('');
  await write(-1);
  const born = await Promise.all(
    names.map(async (name) => ({ name, at: Number(await readInside(name, 'stat -c %.3W /var/lib/etcd/member/snap/db')) })),
  );
  expect(born.toSorted((a, b) => a.at - b.at).at(-1)?.name).toBe(leader);
  expect(await installed().succeed(['history', `cluster/${cluster}`, '-o', 'json'])).toContain('disarmed NOSPACE');
});

test('three control planes whose etcd members no longer trust each other get new certificates, and no Machine is replaced', async () => {
  await installed().succeed(['pause', 'cluster', cluster]);
  await Promise.all(names.map((name) => shortenCertificates(name, 1)));
  await untilTrue('the lost quorum', async () => (await installed().succeed(['describe', 'cluster', cluster])).includes('EtcdHasQuorum'), {
    everyMs: 5000,
  });
  await installed().succeed(['resume', 'cluster', cluster]);
  expect(await untilOperations(installed(), cluster, 'renew', 1)).toMatchObject([{ phase: 'Succeeded', actor: 'slipway' }]);
  await untilScheduled(kubectl, 'renewed');
  for (const name of names) expect([await servedDays(name, 6443), await servedDays(name, 2379)]).toEqual([365, 365]);
  expect((await getMachines(installed(), cluster)).map(({ name }) => name)).toEqual(names);
});
