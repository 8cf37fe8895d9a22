import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createClusterRecords } from '../../../activities/store/cluster-records.ts';
import { openFileStore } from '../../../activities/store/file-store.ts';
import { createSealingKeyPair, seal, unseal } from '../../../api/secrets/sealed-box.ts';
import { DEFAULT_BACKUP_SCHEDULE } from '../../../api/backup-schedule.ts';
import { sealText } from '../../../api/secrets/sealed-text.ts';
import type { DesiredCluster } from '../../../api/desired-cluster.ts';
import { backupScheduleId, type RecoverLostInput } from '../../../workflows/contracts/backup-contracts.ts';
import { workflowTypes } from '../../../workflows/contracts/contracts.ts';
import { commandUpdate } from '../../../workflows/contracts/messages.ts';
import { clusterHandle, operationEnded, operationOf, untilState } from '../cluster-fixture.ts';
import { createSimulatedWorld, simulatedDesired, type SimulatedWorld } from '../simulated-world.ts';
import { useTemporal } from '../temporal.ts';
import { anyAnswer } from '../simulator-calls.ts';
import type { InputOf } from '../../../cli/temporal/run-workflow.ts';

const { env, ask } = useTemporal();

const sealingKey = async (): Promise<string> => (await ask('describeInstallation')).sealingKey;

const write = (world: SimulatedWorld, cluster: string, key: string) =>
  world.client.call('control/write', { cluster, key, value: key }, anyAnswer());
const switchOff = (world: SimulatedWorld, cluster: string, machine: string) =>
  world.client.call('control/setPower', { cluster, machine, on: false }, anyAnswer());

/** Adds a file to the control planes. The store holds its text as a secret, and the templates depend on the reference to it. */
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
  const records = createClusterRecords(await openFileStore(join(world.folder, 'store')));
  await expect
    .poll(async () => (await records.load(uid))?.standing)
    .toMatchObject({ paused: { actor: 'tester' }, backupSchedule: { actor: 'tester' } });
}

test('a cluster that Temporal and the store have lost is recovered from its backup and the exported key alone', async () => {
  const before = await createSimulatedWorld(env(), 50);
  const lost = await before.withWorkers(async () => {
    await before.apply(await withFile(simulatedDesired('sim-lost', 3, 2)));
    const { identity, machines, desired } = await untilState(env(), 'sim-lost', operationEnded);
    await write(before, identity.uid, 'before');
    await clusterHandle(env(), 'sim-lost').executeUpdate(commandUpdate('schedule'), {
      args: [{ change: { kind: 'set', schedule }, actor: 'tester' }],
    });
    await ask('changeBackupSchedule', settled);
    await clusterHandle(env(), 'sim-lost').executeUpdate(commandUpdate('pause'), {
      args: [{ paused: true, actor: 'tester', reason: 'the audit' }],
    });
    await untilRecorded(before, identity.uid);
    const { backup } = await ask(workflowTypes.backup, {
      cluster: 'sim-lost',
      origin: 'manual',
      actor: 'tester',
    });
    await write(before, identity.uid, 'after');
    const keys = await exportKeys();
    await clusterHandle(env(), 'sim-lost').terminate('its database is lost');
    await env().client.schedule.getHandle(backupScheduleId('sim-lost')).delete();
    return { uid: identity.uid, installation: identity.installation, machines, desired, backup, keys };
  });
  const { uid, machines, backup } = lost;
  const controlPlanes = machines.filter(({ role }) => role === 'control-plane').map(({ name }) => name);
  const [worker, goneWorker] = machines.filter(({ role }) => role === 'worker');
  for (const name of controlPlanes.slice(1)) await switchOff(before, uid, name);
  await before.client.call('deleteMachine', { cluster: uid, machine: goneWorker?.name ?? '', uid: goneWorker?.uid ?? '' }, anyAnswer());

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

    const state = await untilState(env(), 'sim-lost', (seen) => operationOf(seen).id === operationId && operationEnded(seen));
    expect(operationOf(state)).toMatchObject({ phase: 'Succeeded', verb: 'recover' });
    // The recovery ran during the pause, which still applies to later operations.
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
    for (const gone of [...controlPlanes, goneWorker?.name]) expect(names).not.toContain(gone);

    // The new store has other references to the same texts, and the Machines still count as up to date.
    expect(state.desired.controlPlane.bootstrap.files).not.toEqual(lost.desired.controlPlane.bootstrap.files);
    const records = createClusterRecords(await openFileStore(join(after.folder, 'store')));
    expect(await records.findByName('sim-lost')).toMatchObject({ identity: { uid }, desired: state.desired });
    expect((await records.listRevisions(uid)).map(({ revision }) => revision)).toEqual([1, 2]);
    await ask(workflowTypes.backup, { cluster: 'sim-lost', origin: 'manual', actor: 'tester' });
    await clusterHandle(env(), 'sim-lost').executeUpdate(commandUpdate('delete'), { args: [{ actor: 'tester' }] });
    await clusterHandle(env(), 'sim-lost').result();
    await expect(ask(workflowTypes.recoverLost, input)).rejects.toMatchObject({ cause: { cause: { type: 'ClusterDeletedError' } } });
  });
});
