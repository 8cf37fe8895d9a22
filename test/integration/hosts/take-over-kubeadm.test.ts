import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { createHostAddresses } from '../../../activities/hosts/addresses.ts';
import { createInventory } from '../../../activities/hosts/inventory.ts';
import { takeOverKubeadm } from '../../../activities/hosts/take-over-kubeadm.ts';
import { createClusterPki } from '../../../activities/pki/cluster-pki.ts';
import type { CommandResult } from '../../../activities/seams/command-runner.ts';
import { createClusterRecords } from '../../../activities/store/cluster-records.ts';
import { createClusterSecrets } from '../../../activities/store/cluster-secrets.ts';
import { SecretNotFoundError } from '../../../activities/store/errors.ts';
import { openFileStore } from '../../../activities/store/file-store.ts';
import { createSecretBox } from '../../../activities/store/secret-box.ts';
import { loadStoreKey } from '../../../activities/store/store-key.ts';
import { ownTools, readAuthoritiesScript } from '../../../domain/hosts/kubeadm-look-scripts.ts';
import { decideAdoption } from '../../../domain/recovery/adopt-kubeadm/decide-adoption.ts';
import { adoptedState } from '../../../domain/recovery/adopt.ts';
import { planSteps } from '../../../domain/plan/plan-steps.ts';
import { scratchOfFile } from '../../scratch.ts';
import { createHost, storedFacts } from '../../unit/domain/hosts/example-facts.ts';
import { now, sampleCluster, sampleFacts } from '../../unit/domain/recovery/adopt-kubeadm/sample-cluster.ts';
import { fakeRunner } from '../ssh/fake-runner.ts';
import { noSoftware, softwareFile } from './support/no-software.ts';

const folder = scratchOfFile();

const pki = await createClusterPki(now);
const files = {
  'ca.crt': pki.ca.certificatePem,
  'ca.key': pki.ca.privateKeyPem,
  'front-proxy-ca.crt': pki.frontProxyCa.certificatePem,
  'front-proxy-ca.key': pki.frontProxyCa.privateKeyPem,
  'etcd/ca.crt': pki.etcdCa.certificatePem,
  'etcd/ca.key': pki.etcdCa.privateKeyPem,
  'sa.key': pki.serviceAccount.privateKeyPem,
  'sa.pub': pki.serviceAccount.publicKeyPem,
};
const authorities = Object.entries(files)
  .map(([name, text]) => `${name} ${Buffer.from(text).toString('base64')}\n`)
  .join('');

for (const name of ownTools) {
  mkdirSync(dirname(join(folder, 'root', name)), { recursive: true });
  writeFileSync(join(folder, 'root', name), name);
}
const archive = execFileSync('tar', ['-C', join(folder, 'root'), '-czf', '-', ...ownTools]);

const signal = AbortSignal.timeout(10 * 60_000);
const { described } = decideAdoption(sampleFacts, { name: 'lab', versions: ['v1.34.4'] });
if (described === undefined) throw new Error('the sample cannot be described');
const { desired, owners } = described;

/** Creates a store and an inventory with the hosts of the sample kubeadm cluster. A chosen call to a host can be made to fail. */
async function createWorld(name: string) {
  const store = await openFileStore(join(folder, name));
  const box = createSecretBox(await loadStoreKey(join(folder, `${name}.json`)));
  const inventory = createInventory({ store, box, now: () => now });
  for (const { name: host } of sampleFacts.hosts) {
    const findings = [
      { check: 'cluster', severity: 'failure', message: 'it belongs to another cluster', next: '' },
      { check: 'swap', severity: 'warning', message: 'swap is on', next: '' },
    ] as const;
    const address = `10.0.0.${host.slice(-1)}`;
    await inventory.save(createHost(host, { address, user: 'ubuntu', facts: { ...storedFacts, nodeAddress: address }, findings }));
  }
  const records = createClusterRecords(store);
  const secrets = createClusterSecrets({ store, box, now: () => now });
  let [calls, failing] = [0, Infinity];
  const answer = async (script: string): Promise<CommandResult> => {
    calls += 1;
    if (calls === failing) throw new Error('the connection is lost');
    return { exitCode: script.startsWith('for file in') ? 1 : 0, stdout: script === readAuthoritiesScript ? authorities : '', stderr: '' };
  };
  const runner = fakeRunner({
    run: (_target, script) => answer(script),
    send: async (_target, script, { input }) => {
      await buffer(input);
      return answer(script);
    },
  });
  const cluster = { installation: store.id, name: 'lab', uid: await records.reserveUid('lab') };
  const software = { ...noSoftware, open: async () => softwareFile('tools', archive) };
  const addresses = createHostAddresses({ inventory, host: 'local', isDeleted: async () => false });
  const deps = { inventory, runner, software, records, secrets, addresses };
  return {
    ...deps,
    cluster,
    takeOver: async (failAt = Infinity): Promise<number> => {
      [calls, failing] = [0, failAt];
      await takeOverKubeadm(deps, { cluster, facts: sampleFacts, desired, owners, onProgress: () => undefined }, signal);
      return calls;
    },
  };
}

test("a host whose adopted Node is in another network keeps the Node's address", async () => {
  const { takeOver, inventory } = await createWorld('private');
  const name = sampleFacts.hosts[0]?.name ?? '';
  const { address } = await inventory.update(name, (host) => ({ ...host, facts: { ...storedFacts, nodeAddress: '192.0.2.1' } }));
  await takeOver();
  const named = (await inventory.list()).filter(({ host }) => host.nodeAddress !== undefined);
  expect(named).toMatchObject([{ host: { name, nodeAddress: address, facts: { nodeAddress: address } } }]);
});

test('taking over a kubeadm cluster stores everything needed to manage it, and leaves no steps to run', async () => {
  const { takeOver, records, secrets, inventory, cluster } = await createWorld('once');
  await takeOver();
  const record = await records.load(cluster.uid);
  if (record?.allocation === undefined) throw new Error('it was not recorded');
  expect(record.allocation).toMatchObject({
    loadBalancerAddress: 'api.lab.example',
    apiServerHost: 'api.lab.example',
    apiServerHostPort: 6443,
  });
  expect(record.machines.map(({ name, uid, role, phase, address, ssh }) => [name, uid, role, phase, address, ssh?.host])).toEqual(
    sampleCluster.nodes.map(({ name, uid, isControlPlane, address }) => [
      name,
      uid,
      isControlPlane ? 'control-plane' : 'worker',
      'Running',
      address,
      address,
    ]),
  );
  expect(await secrets.loadPki(cluster.uid)).toEqual(pki);
  const entries = await inventory.list();
  expect(entries.map(({ host, claim }) => [host.name, claim?.machine, claim?.made?.owner])).toEqual(
    [1, 2, 3, 4, 5].map((number) => [`rack-${number}`, `node-${number}`, number < 4 ? 'lab-control-plane' : 'lab-md-0']),
  );
  expect(entries.map(({ host }) => host.findings?.map(({ check }) => check))).toEqual(entries.map(() => ['swap']));

  const names = record.machines.map(({ name }) => name);
  const { identity, revision, version, createdAt, allocation, machines, standing } = record;
  const state = adoptedState({
    identity,
    desired: record.desired,
    revision,
    version,
    createdAt,
    allocation,
    machines,
    ...(standing === undefined ? {} : { standing }),
    host: 'local',
    infrastructurePresent: true,
    provisioned: names,
    nodes: names,
    actor: 'ada',
    now,
  });
  // The adopted cluster keeps its own network add-on, so the step InstallAddons changes nothing.
  expect(planSteps(state).start.map(({ kind }) => kind)).toEqual(['InstallAddons']);
  expect(planSteps({ ...state, addonsReady: true })).toMatchObject({ action: 'finished' });
});

test('taking over a kubeadm cluster can be repeated after an interruption at any point', async () => {
  const whole = await createWorld('whole');
  const calls = await whole.takeOver();
  expect(calls).toBeGreaterThan(10);
  const expected = await whole.records.load(whole.cluster.uid);
  // Interrupts the adoption of the cluster by dropping the SSH connection: at the first host, between two hosts, and at the last host.
  for (const failAt of [1, 2, 3, 4, 5, calls]) {
    const { takeOver, records, inventory, cluster } = await createWorld(`fails-${failAt}`);
    await expect(takeOver(failAt)).rejects.toThrow('the connection is lost');
    await takeOver();
    await takeOver();
    expect(await records.load(cluster.uid)).toEqual({ ...expected, identity: cluster });
    expect((await inventory.list()).every(({ claim }) => claim?.cluster.uid === cluster.uid && claim.made !== undefined)).toBe(true);
  }
});

test('taking over a kubeadm cluster records nothing if another cluster has claimed one of its hosts meanwhile', async () => {
  const { takeOver, records, secrets, inventory, cluster } = await createWorld('taken');
  await inventory.claim('rack-4', { cluster: { installation: 'here', name: 'other', uid: 'other' }, machine: 'other-md-0-x' });
  await expect(takeOver()).rejects.toThrow('host rack-4 is Machine other-md-0-x of cluster other');
  expect(await records.load(cluster.uid)).toBeUndefined();
  expect((await inventory.list()).filter(({ claim }) => claim?.cluster.uid === cluster.uid)).toEqual([]);
  await expect(secrets.loadPki(cluster.uid)).rejects.toThrow(SecretNotFoundError);
});
