import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createClusterRecords } from '../../../activities/store/cluster-records.ts';
import { openFileStore } from '../../../activities/store/file-store.ts';
import { createSealingKeyPair, seal, unseal } from '../../../api/secrets/sealed-box.ts';
import { DEFAULT_BACKUP_SCHEDULE } from '../../../api/backup-schedule.ts';
import { sealText } from '../../../api/secrets/sealed-text.ts';
import type { DesiredCluster } from '../../../api/desired-cluster.ts';
import { backupScheduleId, type RecoverLostInput, type RecoverOntoInput } from '../../../workflows/contracts/backup-contracts.ts';
import { workflowTypes } from '../../../workflows/contracts/contracts.ts';
import { operationOf } from '../cluster-fixture.ts';
import { createSimulatedWorld, simulatedDesired, type SimulatedWorld } from '../simulated-world.ts';
import { unlessItHangs } from '../simulator-calls.ts';
import type { InputOf, ResultOf } from '../../../client/temporal/run-workflow.ts';
import { randomUUID } from 'node:crypto';
import { z } from 'zod';
import { createClusterSecrets } from '../../../activities/store/cluster-secrets.ts';
import { createClusterSeeds } from '../../../activities/store/cluster-seeds.ts';
import { createSecretBox } from '../../../activities/store/secret-box.ts';
import { loadStoreKey } from '../../../activities/store/store-key.ts';
import type { ClusterState } from '../../../domain/state/cluster-state.ts';
import { findWaits } from '../../../domain/status/waits.ts';
import { useClusters } from '../use-clusters.ts';

const { env, ask, send, until, untilEnded, handleOf, startSimulation } = useClusters();

const sealingKey = async (): Promise<string> => (await ask('describeInstallation')).sealingKey;

/** Adds a file to all Machines. The store holds its text as a secret, and the templates depend on the reference to it. */
async function withFile(desired: DesiredCluster): Promise<DesiredCluster> {
  const content = { sealed: sealText(await sealingKey(), 'kind: EncryptionConfiguration', 'manifest') };
  const file = { path: '/etc/kubernetes/encryption.yaml', owner: 'root:root', permissions: '0600', append: false, content };
  const add = <T extends { readonly bootstrap: DesiredCluster['controlPlane']['bootstrap'] }>(owner: T): T => ({
    ...owner,
    bootstrap: { ...owner.bootstrap, files: [file] },
  });
  return { ...desired, controlPlane: add(desired.controlPlane), machineDeployments: desired.machineDeployments.map(add) };
}

async function exportKeys(): Promise<string> {
  const { publicKey, privateKey } = createSealingKeyPair();
  const { sealed } = await ask('exportBackupKeys', { recipient: publicKey });
  return Buffer.from(unseal(privateKey, sealed, 'backup-keys')).toString('utf8');
}

const schedule = { ...DEFAULT_BACKUP_SCHEDULE, name: 'command', cron: '0 0 1 1 *' };
const settled: InputOf<'changeBackupSchedule'> = { cluster: 'sim-lost', change: { kind: 'show', settled: true }, actor: 'tester' };

/** Waits until the store has the cluster's final state, which the backup will contain. */
async function untilRecorded(world: SimulatedWorld, uid: string): Promise<void> {
  const records = await openRecords(world);
  await expect
    .poll(async () => (await records.load(uid))?.standing)
    .toMatchObject({ paused: { actor: 'tester' }, backupSchedule: { actor: 'tester' } });
}

test('a cluster that Temporal and the store have lost is recovered from its backup and the exported key alone', async () => {
  const before = await createSimulatedWorld(env(), 50);
  const lost = await before.withWorkers(async () => {
    await before.apply(await withFile(simulatedDesired('sim-lost', 3, 2)));
    const { identity, machines, desired } = await untilEnded('sim-lost');
    await before.write(identity.uid, 'before');
    await send('sim-lost', 'schedule', { change: { kind: 'set', schedule } });
    await ask('changeBackupSchedule', settled);
    await send('sim-lost', 'pause', { paused: true, reason: 'the audit' });
    await untilRecorded(before, identity.uid);
    const { backup } = await ask(workflowTypes.backup, {
      cluster: 'sim-lost',
      origin: 'manual',
      actor: 'tester',
    });
    await before.write(identity.uid, 'after');
    const keys = await exportKeys();
    await handleOf('sim-lost').terminate('its database is lost');
    await env().client.schedule.getHandle(backupScheduleId('sim-lost')).delete();
    return { uid: identity.uid, installation: identity.installation, machines, desired, backup, keys };
  });
  const { uid, machines, backup } = lost;
  const controlPlanes = machines.filter(({ role }) => role === 'control-plane').map(({ name }) => name);
  const [worker, goneWorker] = machines.filter(({ role }) => role === 'worker');
  for (const name of controlPlanes.slice(1)) await before.power(uid, name, false);
  await before.call('deleteMachine', { cluster: uid, machine: goneWorker?.name ?? '', uid: goneWorker?.uid ?? '' });

  const after = await createSimulatedWorld(env(), 50, before);
  await after.withWorkers(async () => {
    const asked: InputOf<'checkBackup'> = { cluster: 'sim-lost' };
    await expect(ask('checkBackup', asked)).rejects.toMatchObject({ cause: { cause: { type: 'BackupKeyError' } } });
    const checked = await ask('checkBackup', {
      ...asked,
      key: seal(await sealingKey(), lost.keys, 'backup-key'),
      actor: 'tester',
    });
    expect(checked).toMatchObject({ id: backup.id, cluster: { uid } });
    const { etcdRevision: _revision, bytes: _bytes, ...restorable } = checked;
    const input: RecoverLostInput = { name: 'sim-lost', uid, backup: restorable, changes: [], actor: 'tester' };
    const { operationId } = await ask(workflowTypes.recoverLost, input);
    await expect(ask(workflowTypes.recoverLost, input)).rejects.toMatchObject({ cause: { type: 'Conflict' } });

    const state = await untilEnded('sim-lost', operationId);
    expect(operationOf(state)).toMatchObject({ phase: 'Succeeded', verb: 'recover' });
    // The cluster was recovered while it was paused, and it is still paused.
    expect(state.paused).toMatchObject({ actor: 'tester', reason: 'the audit' });
    expect(await ask('changeBackupSchedule', settled)).toMatchObject({
      ...schedule,
      source: 'command',
      note: expect.stringContaining('set by tester'),
    });
    expect(state.identity).toEqual({ installation: lost.installation, name: 'sim-lost', uid });
    const [held, names] = [await after.read(uid), state.machines.map(({ name }) => name)];
    expect(held.etcd.values).toMatchObject({ before: 'before' });
    expect(held.etcd.values).not.toHaveProperty('after');
    expect(held.etcd.members.map(({ learner }) => learner)).toEqual([false, false, false]);
    expect(held.machines.map(({ name }) => name).toSorted()).toEqual(names.toSorted());
    expect(held.nodes.map(({ name }) => name).toSorted()).toEqual(names.toSorted());
    expect(names).toContain(worker?.name);
    expect(names).toContain(controlPlanes[0]);
    for (const gone of [...controlPlanes.slice(1), goneWorker?.name]) expect(names).not.toContain(gone);

    // The recovered Machines count as up to date, although the new store refers to the same file contents by other secret IDs.
    expect(state.desired.controlPlane.bootstrap.files).not.toEqual(lost.desired.controlPlane.bootstrap.files);
    const records = await openRecords(after);
    expect(await records.findByName('sim-lost')).toMatchObject({ identity: { uid }, desired: state.desired });
    expect((await records.listRevisions(uid)).map(({ revision }) => revision)).toEqual([1, 2]);
    await ask(workflowTypes.backup, { cluster: 'sim-lost', origin: 'manual', actor: 'tester' });
    await send('sim-lost', 'delete', { prepared: [] });
    await handleOf('sim-lost').result();
    await expect(ask(workflowTypes.recoverLost, input)).rejects.toMatchObject({ cause: { cause: { type: 'ClusterDeletedError' } } });
  });
});

const back = async (cluster: string): Promise<string> =>
  (await ask(workflowTypes.backup, { cluster, origin: 'manual', actor: 'tester' })).backup.id;
const check = (input: InputOf<'checkSource'>): Promise<ResultOf<'checkSource'>> => ask('checkSource', input);
const recover = async (name: string, { checked }: ResultOf<'checkSource'>, allowClone = false): Promise<ClusterState> => {
  const input: RecoverOntoInput = { name, checked, allowClone, changes: ['told'], actor: 'tester' };
  const { operationId } = await ask(workflowTypes.recoverOnto, input);
  return untilEnded(name, operationId);
};

const deployment = {
  kind: 'Deployment',
  namespace: 'default',
  name: 'web',
  replicas: 3,
  labels: { app: 'web' },
  emptyDir: false,
  graceSeconds: 1,
} as const;
const held = z.looseObject({
  moved: z.object({ to: z.string(), keys: z.string() }).optional(),
  nodes: z.array(z.looseObject({ name: z.string() })),
  machines: z.array(z.looseObject({ name: z.string() })),
  etcd: z.looseObject({ values: z.record(z.string(), z.string()), members: z.array(z.looseObject({ learner: z.boolean() })) }),
  workloads: z.looseObject({ pods: z.array(z.looseObject({ name: z.string(), node: z.string().optional() })) }),
});
const read = (world: SimulatedWorld, cluster: string) =>
  world.client.call('control/read', { cluster }, { signal: unlessItHangs(), answer: held });

async function openSecrets({ folder }: SimulatedWorld) {
  return createClusterSecrets({
    store: await openFileStore(join(folder, 'store')),
    box: createSecretBox(await loadStoreKey(join(folder, 'key.json'))),
  });
}
async function openRecords({ folder }: SimulatedWorld) {
  return createClusterRecords(await openFileStore(join(folder, 'store')));
}

/** Leaves the secrets of two interrupted recoveries in the store: one whose workflow was terminated, and one that may continue. */
async function leaveSeeds(world: SimulatedWorld): Promise<readonly [string, string]> {
  const [seeds, secrets] = [createClusterSeeds(await openFileStore(join(world.folder, 'store'))), await openSecrets(world)];
  const leave = async (attempt: { readonly workflowId: string; readonly runId: string }): Promise<string> => {
    const uid = randomUUID();
    await seeds.begin({ uid, name: 'sim-copy', attempt });
    await secrets.internSecret(uid, 'a text of the backup');
    return uid;
  };
  const { workflowId, runId } = await handleOf('sim-old').describe();
  return [await leave({ workflowId: `test/${randomUUID()}`, runId: randomUUID() }), await leave({ workflowId, runId })];
}

const scheduleOf = (cluster: string) =>
  ask('changeBackupSchedule', {
    cluster,
    change: { kind: 'show' },
    actor: 'tester',
  });

/** Checks a cluster that was made from another cluster's backup. */
async function expectMade(world: SimulatedWorld, state: ClusterState, keys: 'kept' | 'own'): Promise<void> {
  expect(operationOf(state)).toMatchObject({ phase: 'Succeeded', verb: 'recover', changes: ['told'] });
  expect(state).toMatchObject({ phase: 'Provisioned', revision: 1 });
  expect(state.recovery).toBeUndefined();
  expect(await scheduleOf(state.identity.name)).toMatchObject({ ...schedule, source: 'command' });
  const seen = await read(world, state.identity.uid);
  expect(seen.etcd.values).toMatchObject({ before: 'before' });
  expect(seen.etcd.values).not.toHaveProperty('after');
  expect(seen.etcd.members.map(({ learner }) => learner)).toEqual([false, false, false]);
  const names = state.machines.map(({ name }) => name).toSorted();
  expect(names).toHaveLength(5);
  expect(seen.machines.map(({ name }) => name).toSorted()).toEqual(names);
  expect(seen.nodes.map(({ name }) => name).toSorted()).toEqual(names);
  expect(seen.moved).toEqual({ to: `https://${state.allocation?.loadBalancerAddress}:6443`, keys });
  const web = seen.workloads.pods.filter(({ name }) => name.startsWith('web-'));
  expect(web).toHaveLength(3);
  for (const { node } of web) expect(names).toContain(node);
}

test("a cluster restored from a backup keeps the original's certificate authorities if the original is lost, and gets new ones if it still runs", async () => {
  const before = await createSimulatedWorld(env(), 50);
  const old = await before.withWorkers(async () => {
    await before.apply(await withFile(simulatedDesired('sim-old', 3, 2)));
    const state = await untilEnded('sim-old');
    const { uid } = state.identity;
    await before.call('apply', { cluster: uid, objects: [deployment] });
    await before.write(uid, 'before');
    await send('sim-old', 'schedule', { change: { kind: 'set', schedule } });
    await expect.poll(() => scheduleOf('sim-old')).toMatchObject(schedule);
    const id = await back('sim-old');
    await before.write(uid, 'after');

    await expect(check({ name: 'sim-copy', id: '20200101-000000-abcdef' })).rejects.toMatchObject({
      cause: { cause: { type: 'BackupNotFoundError' } },
    });
    const source = await check({ name: 'sim-copy', id });
    expect(source).toMatchObject({
      answers: true,
      checked: { backup: { id, cluster: { name: 'sim-old', uid } }, source: { standing: 'managed' } },
    });
    expect(source.checked.taken).toBeUndefined();
    await expect(recover('sim-copy', source)).rejects.toMatchObject({ cause: { type: 'Conflict' } });

    const [abandoned, underWay] = await leaveSeeds(before);
    const copy = await recover('sim-copy', source, true);
    await expectMade(before, copy, 'own');
    const store = await openFileStore(join(before.folder, 'store'));
    expect(await store.list(`clusters/${abandoned}/secrets/`)).toEqual([]);
    expect(await store.list(`clusters/${underWay}/secrets/`)).toHaveLength(1);
    expect((await createClusterSeeds(store).list()).map(({ uid: left }) => left)).toEqual([underWay]);
    const secrets = await openSecrets(before);
    const [pki, own] = [await secrets.loadPki(uid), await secrets.loadPki(copy.identity.uid)];
    for (const part of ['ca', 'frontProxyCa', 'etcdCa', 'serviceAccount'] as const) {
      expect(own[part].privateKeyPem).not.toBe(pki[part].privateKeyPem);
    }
    const { etcd } = await read(before, uid);
    expect(etcd.values).toMatchObject({ before: 'before', after: 'after' });
    // The name "sim-copy" now has the new cluster's UID, so applying a manifest of that name would change the new cluster.
    expect(await (await openRecords(before)).reserveUid('sim-copy')).toBe(copy.identity.uid);
    expect((await check({ name: 'sim-copy', from: 'sim-old' })).checked.taken).toContain('there is a cluster sim-copy already');
    await expect(recover('sim-copy', source, true)).rejects.toMatchObject({ cause: { cause: { type: 'RecordConflictError' } } });

    const keys = await exportKeys();
    for (const name of ['sim-copy', 'sim-old']) {
      await send(name, 'delete', { prepared: [] });
      await handleOf(name).result();
    }
    return { uid, id, keys, pki, installation: state.identity.installation, files: state.desired.controlPlane.bootstrap.files };
  });

  // The old cluster is unknown to this store and this Temporal server.
  const after = await createSimulatedWorld(env(), 50, before);
  await after.withWorkers(async () => {
    await expect(check({ name: 'sim-new', from: 'sim-old' })).rejects.toMatchObject({ cause: { cause: { type: 'BackupKeyError' } } });
    const source = await check({
      name: 'sim-new',
      from: 'sim-old',
      key: seal(await sealingKey(), old.keys, 'backup-key'),
      actor: 'tester',
    });
    expect(source).toMatchObject({ answers: false, checked: { backup: { id: old.id }, source: { standing: 'unknown' } } });
    const state = await recover('sim-new', source);
    await expectMade(after, state, 'kept');
    expect(state.identity).toMatchObject({ name: 'sim-new' });
    expect(state.identity.uid).not.toBe(old.uid);
    expect(state.identity.installation).not.toBe(old.installation);
    expect(state.desired.controlPlane.bootstrap.files).not.toEqual(old.files);
    expect(await (await openSecrets(after)).loadPki(state.identity.uid)).toEqual(old.pki);
    expect(await (await openRecords(after)).findByName('sim-new')).toMatchObject({ identity: state.identity, desired: state.desired });
    await back('sim-new');
  });
});

test('a recovery that is cancelled after its restore is continued, and keeps what was written since', async () => {
  await using world = await startSimulation(50);
  const created = await world.create(simulatedDesired('sim-on', 3, 0));
  const { uid } = created.identity;
  await ask(workflowTypes.backup, { cluster: 'sim-on', origin: 'manual', actor: 'tester' });
  const checked = await ask('checkBackup', { cluster: 'sim-on', uid });
  const { etcdRevision: _revision, bytes: _bytes, ...backup } = checked;
  await world.hang(uid, 'waitForNode');
  const { operationId } = await send('sim-on', 'recover', { backup, survey: await ask('surveyRecovery', { ...created, backup: checked }) });
  await until('sim-on', ({ recovery }) => recovery?.restored === true);
  await send('sim-on', 'cancel', { operationId });
  const state = await untilEnded('sim-on', operationId);
  await world.heal(uid);
  await world.write(uid, 'since');
  expect(findWaits({ state }, Date.now()).flatMap(({ next }) => next)).toEqual([expect.stringContaining(`${operationId} --retry`)]);
  const continued = await send('sim-on', 'resume', { how: 'retry', operationId });
  expect(operationOf(await untilEnded('sim-on', continued.operationId))).toMatchObject({ verb: 'recover', phase: 'Succeeded' });
  expect((await world.read(uid)).etcd.values).toMatchObject({ since: 'since' });
});
