import { expect, test } from 'vitest';
import type { BackupResult } from '../../domain/backup/backup-view.ts';
import type { CheckedBackup } from '../../domain/recovery/checked-backup.ts';
import { workflowTypes } from '../../workflows/contracts/contracts.ts';
import { commandUpdate } from '../../workflows/contracts/messages.ts';
import { clusterHandle, operationEnded, operationOf, untilState } from './cluster-fixture.ts';
import { createSimulatedWorld, simulatedDesired, type SimulatedWorld } from './simulated-world.ts';
import { useTemporal } from './temporal.ts';
import { anyAnswer } from './simulator-calls.ts';
import type { InputOf } from '../../cli/temporal/run-workflow.ts';

const { env, ask } = useTemporal();

const back = (cluster: string): Promise<BackupResult> => ask(workflowTypes.backup, { cluster, origin: 'manual', actor: 'tester' });
const check = (input: InputOf<'checkBackup'>): Promise<CheckedBackup> => ask('checkBackup', input);

const write = (world: SimulatedWorld, cluster: string, key: string) =>
  world.client.call('control/write', { cluster, key, value: key }, anyAnswer());
const switchOff = (world: SimulatedWorld, cluster: string, machine: string) =>
  world.client.call('control/setPower', { cluster, machine, on: false }, anyAnswer());

test('a recovery after a lost quorum restores the backup, drops later writes, and leads to three voting members', async () => {
  const world = await createSimulatedWorld(env(), 50);
  await world.withWorkers(async () => {
    await world.apply(simulatedDesired('sim-back', 3, 2));
    const { identity, machines } = await untilState(env(), 'sim-back', operationEnded);
    const { uid } = identity;
    await write(world, uid, 'before');
    const { backup } = await back('sim-back');
    await write(world, uid, 'after');
    const controlPlanes = machines.filter(({ role }) => role === 'control-plane');
    for (const { name } of controlPlanes.slice(1)) await switchOff(world, uid, name);

    const checked = await check({ cluster: 'sim-back', uid });
    expect(checked).toMatchObject({ id: backup.id, cluster: { uid } });
    const { etcdRevision: _revision, bytes: _bytes, ...restorable } = checked;
    const recover = () =>
      clusterHandle(env(), 'sim-back').executeUpdate(commandUpdate('recover'), { args: [{ actor: 'tester', backup: restorable }] });
    const { operationId: given } = await recover();
    await expect(recover()).rejects.toThrow('Update failed');

    // A cancelled recovery can be repeated.
    await clusterHandle(env(), 'sim-back').executeUpdate(commandUpdate('cancel'), { args: [{ actor: 'tester', operationId: given }] });
    await untilState(env(), 'sim-back', (seen) => operationOf(seen).id === given && operationOf(seen).phase === 'Cancelled');
    const { operationId } = await recover();

    const state = await untilState(env(), 'sim-back', (seen) => operationOf(seen).id === operationId && operationEnded(seen));
    expect(operationOf(state)).toMatchObject({ phase: 'Succeeded' });
    expect(state.recovery).toBeUndefined();
    const held = await world.read(uid);
    expect(held.etcd.values).toMatchObject({ before: 'before' });
    expect(held.etcd.values).not.toHaveProperty('after');
    const old = controlPlanes.map(({ name }) => name);
    expect(held.machines.filter(({ name }) => old.includes(name))).toEqual([]);
    expect(held.etcd.members.map(({ learner }) => learner)).toEqual([false, false, false]);
    expect(held.nodes.map(({ name }) => name).toSorted()).toEqual(state.machines.map(({ name }) => name).toSorted());
    const workers = machines.filter(({ role }) => role === 'worker').map(({ name }) => name);
    expect(state.machines.map(({ name }) => name)).toEqual(expect.arrayContaining(workers));
    await write(world, uid, 'afterwards');
  });
});
