import { randomUUID } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { z } from 'zod';
import { createSealingKeyPair, seal, unseal } from '../../api/secrets/sealed-box.ts';
import { DEFAULT_BACKUP_SCHEDULE } from '../../api/backup-schedule.ts';
import { backupCondition } from '../../domain/backup/backup-health.ts';
import type { BackupList, BackupResult, ScheduleQuestion, ScheduleRequest } from '../../domain/backup/backup-view.ts';
import { backupScheduleId, type BackupInput } from '../../workflows/contracts/backup-contracts.ts';
import { controlTaskQueue, workflowTypes } from '../../workflows/contracts/contracts.ts';
import { clusterNameKey } from '../../workflows/contracts/search-attributes.ts';
import { applyDesired, simulatedDesired, type SimulatedWorld } from './simulated-world.ts';
import { useClusters } from './use-clusters.ts';

const { env, ask, startSimulation, send, untilEnded, handleOf } = useClusters();

const back = (cluster: string): Promise<BackupResult> => {
  const input: BackupInput = { cluster, origin: 'manual', actor: 'tester' };
  return env().client.workflow.execute<(input: BackupInput) => Promise<BackupResult>>(workflowTypes.backup, {
    workflowId: `cluster/${cluster}/backup/${randomUUID()}`,
    taskQueue: controlTaskQueue,
    args: [input],
    typedSearchAttributes: [{ key: clusterNameKey, value: cluster }],
  });
};

const list = (cluster: string): Promise<BackupList> => ask('listBackups', { cluster });
const health = async (cluster: string, uid: string) => {
  const { status, reason } = backupCondition(cluster, await ask('observeBackups', { cluster, uid }), Date.now());
  return `${status}/${reason}`;
};
const partition = (world: SimulatedWorld, cluster: string, machine: string, partitioned: boolean) =>
  world.call('control/setPartitioned', { cluster, machine, partitioned });
const scheduleOf = (cluster: string) => env().client.schedule.getHandle(backupScheduleId(cluster));
const scheduled = async (cluster: string) => (await list(cluster)).backups.filter(({ origin }) => origin === 'scheduled');
const change = (cluster: string, wanted: ScheduleQuestion) => ask('changeBackupSchedule', { cluster, change: wanted, actor: 'tester' });

/** Sets a backup schedule as the CLI does. */
const keep = async (cluster: string, changeRequest: ScheduleRequest) => {
  await send(cluster, 'schedule', { change: changeRequest });
  return change(cluster, { kind: 'show', settled: true });
};

/** Returns the message of the activity error that made the workflow fail. */
async function causeOf(failing: Promise<unknown>): Promise<string> {
  const error: unknown = await failing.then(
    () => undefined,
    (reason: unknown) => reason,
  );
  let cause = error;
  while (cause instanceof Error && cause.cause instanceof Error) cause = cause.cause;
  return cause instanceof Error ? `${'type' in cause ? String(cause.type) : cause.name}: ${cause.message}` : 'it did not fail';
}

test('a backup can be taken, listed and verified, is reported as healthy, and can be decrypted only with its own key', async () => {
  await using world = await startSimulation();
  const { identity, machines } = await world.create(simulatedDesired('kept', 1, 0));
  expect(await health('kept', identity.uid)).toBe('False/NoBackup');
  const { backup } = await back('kept');
  expect(backup).toMatchObject({ origin: 'manual', cluster: identity, kubernetesVersion: machines[0]?.version });
  expect(machines.map(({ name }) => name)).toContain(backup.etcd.machine);
  expect(await list('kept')).toMatchObject({ backups: [{ id: backup.id, bytes: backup.bytes }], unreadable: [] });
  expect(await list('other')).toMatchObject({ backups: [], unreadable: [] });

  const verified = await ask('verifyBackup', { cluster: 'kept', id: backup.id, restore: false });
  expect(verified).toMatchObject({ id: backup.id, bytes: backup.bytes, etcd: backup.etcd });
  expect(verified.parts.map(({ path }) => path)).toEqual(['revisions.json', 'secrets.json', 'control-plane-files.tar', 'etcd-snapshot.db']);
  expect(await causeOf(ask('verifyBackup', { cluster: 'kept', id: backup.id, restore: true }))).toContain('NotSimulatedError');

  expect(await health('kept', identity.uid)).toBe('False/KeyNotExported');
  const { publicKey, privateKey } = createSealingKeyPair();
  const { sealed } = await ask('exportBackupKeys', { recipient: publicKey });
  const file = Buffer.from(unseal(privateKey, sealed, 'backup-keys')).toString('utf8');
  await ask('confirmBackupKeyExport', { keyIds: [backup.keyId], actor: 'tester' });
  expect(await health('kept', identity.uid)).toBe('True/Fresh');

  await ask('rotateBackupKey');
  expect(await health('kept', identity.uid)).toBe('False/KeyNotExported');
  const second = await back('kept');
  expect(second.backup.keyId).not.toBe(backup.keyId);
  const { sealingKey } = await ask('describeInstallation');
  const key = seal(sealingKey, file, 'backup-key');
  const verify = (id: string) => ask('verifyBackup', { cluster: 'kept', id, restore: false, key });
  expect((await verify(backup.id)).id).toBe(backup.id);
  expect(await causeOf(verify(second.backup.id))).toMatch(/^BackupKeyError: .*is encrypted with backup key/);

  expect(await causeOf(ask('verifyBackup', { cluster: 'kept', id: '../kept', restore: false }))).toContain('BackupNotFoundError');
  expect(await causeOf(ask('deleteBackup', { cluster: 'other', id: backup.id }))).toContain('BackupNotFoundError');
  await ask('deleteBackup', { cluster: 'kept', id: backup.id });
  expect((await list('kept')).backups.map(({ id }) => id)).toEqual([second.backup.id]);
});

test("a backup's etcd snapshot comes neither from the leader nor from an unreachable Machine, and leaves no file on a Machine", async () => {
  await using world = await startSimulation();
  const { identity, machines } = await world.create(simulatedDesired('members', 3, 0));
  const [first] = machines.map(({ name }) => name).toSorted();
  await partition(world, identity.uid, first ?? '', true);
  const held = z.object({
    etcd: z.object({ leader: z.string().optional(), members: z.array(z.object({ id: z.string(), name: z.string() })) }),
    machines: z.array(z.object({ snapshots: z.record(z.string(), z.unknown()).optional() })),
  });
  await expect.poll(async () => held.parse(await world.read(identity.uid)).etcd.leader).toBeDefined();
  const { backup } = await back('members');
  const { etcd, machines: after } = held.parse(await world.read(identity.uid));
  expect([first, etcd.members.find(({ id }) => id === etcd.leader)?.name]).not.toContain(backup.etcd.machine);
  expect(after.flatMap(({ snapshots = {} }) => Object.keys(snapshots))).toEqual([]);
});

test('a backup without a healthy etcd member fails, is not listed, and does not affect the next one', async () => {
  await using world = await startSimulation();
  const { identity } = await world.create(simulatedDesired('vanish', 1, 0));
  const { backup } = await back('vanish');
  await partition(world, identity.uid, backup.etcd.machine, true);
  expect(await causeOf(back('vanish'))).toMatch(/vanish/);
  await partition(world, identity.uid, backup.etcd.machine, false);
  const facts = await ask('observeBackups', { cluster: 'vanish', uid: identity.uid });
  expect(facts).toMatchObject({ count: 1, newest: { id: backup.id }, failure: { message: expect.stringContaining('vanish') } });
  expect(await causeOf(back('nobody'))).toContain('ClusterNotFoundError');
  expect((await list('vanish')).backups).toHaveLength(1);
  await rm(join(world.folder, 'backups', 'vanish'), { recursive: true });
  await back('vanish');
  expect((await list('vanish')).backups).toHaveLength(1);
  await expect.poll(() => ask('observeBackups', { cluster: 'vanish', uid: identity.uid })).not.toHaveProperty('failure');
});

test('a recovery gets a backup of a survivor only without a majority, a schedule never, and a failure is an answer', async () => {
  await using world = await startSimulation();
  const { identity, machines } = await world.create(simulatedDesired('last', 1, 0));
  const [request, name] = [{ cluster: 'last', actor: 'tester' }, machines[0]?.name ?? ''];
  await send('last', 'pause', { paused: true });
  expect(await ask('backupForRecovery', { ...request, of: 'survivor' })).toEqual({});
  await partition(world, identity.uid, name, true);
  const { backup } = await ask('backupForRecovery', { ...request, of: 'survivor' });
  await ask('backupForRecovery', { ...request, of: 'present' });
  expect(await causeOf(ask('backupCluster', { ...request, origin: 'scheduled' }))).toContain('NoServingMachineError');
  expect((await list('last')).backups).toMatchObject([{ beforeRecovery: true, origin: 'manual' }, { survivor: {} }]);
  expect(await ask('checkBackup', { cluster: 'last' })).toMatchObject({ id: backup?.id });
  expect(await ask('observeBackups', { cluster: 'last', uid: identity.uid })).toMatchObject({ newest: { id: backup?.id } });
  await world.power(identity.uid, name, false);
  expect(await ask('backupForRecovery', { ...request, of: 'present' })).toEqual({
    isBeyondSaving: true,
    problem: expect.stringContaining('it is stopped'),
  });
});

test("Temporal runs the manifest's backup schedule, which can be changed and removed, and old backups are deleted", async () => {
  await using world = await startSimulation();
  const desired = simulatedDesired('timed', 1, 0);
  const backupSchedule = { ...DEFAULT_BACKUP_SCHEDULE, name: 'often', cron: '0 0 1 1 *', keep: { last: 2, hourly: 0, daily: 0 } };
  await world.create({ ...desired, backupSchedule });
  const found = await scheduleOf('timed').describe();
  expect(found.policies).toMatchObject({ overlap: 'SKIP', catchupWindow: 600_000, pauseOnFailure: false });
  expect(found.state.note).toContain('keeps the newest 2');

  const manual = await back('timed');
  for (let time = 1; time <= 3; time += 1) {
    const before = new Set((await scheduled('timed')).map(({ id }) => id));
    await change('timed', { kind: 'trigger' });
    await expect.poll(async () => (await scheduled('timed')).some(({ id }) => !before.has(id))).toBe(true);
    await expect.poll(async () => (await scheduleOf('timed').describe()).info.runningActions.length).toBe(0);
  }
  expect(await scheduled('timed')).toHaveLength(2);
  expect((await list('timed')).backups.map(({ id }) => id)).toContain(manual.backup.id);

  expect(await causeOf(keep('timed', { kind: 'remove' }))).toMatch(/Conflict: .*from its manifest \(BackupSchedule often\)/);
  expect(await causeOf(change('timed', { kind: 'remove' }))).toContain('AdmissionRefusedError');
  expect(await change('timed', { kind: 'pause', paused: true })).toMatchObject({
    pausedNow: true,
    source: 'manifest',
    note: 'paused by tester',
  });

  const { operationId } = await world.apply({ ...desired, backupSchedule: { ...backupSchedule, cron: '5 * * * *' } });
  await untilEnded('timed', operationId);
  await expect
    .poll(() => change('timed', { kind: 'show' }))
    .toMatchObject({ cron: '5 * * * *', pausedNow: true, note: 'paused by tester' });
  await world.apply({ ...desired, backupSchedule: { ...backupSchedule, cron: '6 * * * *', paused: true } });
  await expect.poll(() => change('timed', { kind: 'show' })).toMatchObject({ cron: '6 * * * *', pausedNow: true });
  await world.apply({ ...desired, backupSchedule });
  await expect.poll(() => change('timed', { kind: 'show' })).toMatchObject({ cron: '0 0 1 1 *', pausedNow: false });

  await world.apply(desired);
  await expect.poll(() => change('timed', { kind: 'show' })).toBeFalsy();
  expect(await keep('timed', { kind: 'set', schedule: { ...backupSchedule, name: 'command' } })).toMatchObject({
    source: 'command',
    name: 'command',
    note: expect.stringContaining('set by tester'),
  });
  await send('timed', 'delete', { prepared: [] });
  await handleOf('timed').result();
  await expect(scheduleOf('timed').describe()).rejects.toMatchObject({ name: 'ScheduleNotFoundError' });
  expect((await list('timed')).backups).toHaveLength(3);
});

test('a backup schedule set by a command is restored when the cluster is adopted again, and a manifest with another schedule is refused as a conflict', async () => {
  await using world = await startSimulation();
  const schedule = { ...DEFAULT_BACKUP_SCHEDULE, name: 'command', cron: '0 0 1 1 *' };
  const desired = simulatedDesired('said', 1, 0);
  await world.create(desired);
  expect(await causeOf(change('said', { kind: 'remove' }))).toContain('AdmissionRefusedError');
  expect(await keep('said', { kind: 'set', schedule })).toMatchObject({ source: 'command', cron: '0 0 1 1 *', pausedNow: false });
  expect(await keep('said', { kind: 'pause', paused: true })).toMatchObject({ pausedNow: true });

  await handleOf('said').terminate('its database is lost');
  await scheduleOf('said').delete();
  await ask('adoptCluster', { name: 'said', actor: 'tester' });
  await untilEnded('said');
  expect(await change('said', { kind: 'show', settled: true })).toMatchObject({ source: 'command', cron: '0 0 1 1 *', pausedNow: true });
  expect(await keep('said', { kind: 'pause', paused: false })).toMatchObject({ pausedNow: false });

  const backupSchedule = { ...schedule, name: 'often', cron: '5 * * * *' };
  expect(await causeOf(world.apply({ ...desired, backupSchedule }))).toMatch(
    /Conflict: .*tester set another schedule of backups since the last apply/,
  );
  await world.apply({ ...desired, backupSchedule: { ...schedule, name: 'often' } });
  expect(await change('said', { kind: 'show', settled: true })).toMatchObject({ source: 'manifest', name: 'often' });
  await untilEnded('said');
  await world.apply(desired);
  await untilEnded('said');
  expect(await change('said', { kind: 'show', settled: true })).toBeFalsy();
  expect(await keep('said', { kind: 'set', schedule })).toMatchObject({ source: 'command' });
  expect(await keep('said', { kind: 'remove' })).toBeFalsy();
});

test("manual changes to the backup schedule in Temporal stay when the cluster's workflow continues as new", async () => {
  await using _world = await startSimulation();
  const desired = { ...simulatedDesired('anew', 1, 0), backupSchedule: { ...DEFAULT_BACKUP_SCHEDULE, name: 'often', cron: '0 0 1 1 *' } };
  await applyDesired(env(), desired, { continueAsNewEveryPass: true });
  await untilEnded('anew');
  expect(await change('anew', { kind: 'pause', paused: true })).toMatchObject({ pausedNow: true });
  // Makes the cluster's workflow continue as new several times, so that at least one new run has certainly finished starting up.
  const runs = new Set<string>();
  let paused = false;
  await expect
    .poll(async () => {
      paused = !paused;
      await send('anew', 'pause', { paused });
      return runs.add((await handleOf('anew').describe()).runId).size;
    })
    .toBeGreaterThan(3);
  expect(await change('anew', { kind: 'show' })).toMatchObject({ pausedNow: true, note: 'paused by tester' });
});
