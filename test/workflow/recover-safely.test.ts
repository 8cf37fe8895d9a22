import { ApplicationFailure } from '@temporalio/common';
import { expect, test } from 'vitest';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { workflowTypes } from '../../workflows/contracts/contracts.ts';
import { surveyOf } from '../unit/domain/recovery/recoveries.ts';
import { localVolume } from '../volumes.ts';
import { namesOf, operationOf, poolOf } from './cluster-fixture.ts';
import { createFakeWorld } from './fake-activities.ts';
import { applyObjects, simulatedDesired } from './simulated-world.ts';
import { useClusters } from './use-clusters.ts';

const { ask, startSimulation, startWithCluster, handleOf, untilEnded } = useClusters();

const actor = 'tester';
const backUp = async ({ identity: { name: cluster } }: ClusterState) => {
  await ask(workflowTypes.backup, { cluster, origin: 'manual', actor });
  return ask('checkBackup', { cluster });
};
const refusal = (text: RegExp) => ({ cause: { type: 'Conflict', message: expect.stringMatching(text) } });

async function recover(state: ClusterState, backup: Awaited<ReturnType<typeof backUp>>, flags: { skipBackup?: true } = {}) {
  const request = { survey: await ask('surveyRecovery', { ...state, backup, members: 1 }), actor };
  const begun = await ask(workflowTypes.recoverManaged, { cluster: state.identity, backup, request, ...flags });
  const recovered = await untilEnded(state.identity.name, begun.operationId);
  expect(operationOf(recovered)).toMatchObject({ verb: 'recover', phase: 'Succeeded' });
  return { ...begun, recovered };
}

test('a failed backup of the present state stops a recovery while etcd serves, unless the user skips it or nothing can be saved', async () => {
  await using world = await startSimulation();
  const created = await world.create(simulatedDesired('unsaved', 1, 0));
  const { name, uid } = created.identity;
  const backup = await backUp(created);
  await world.write(uid, 'after');
  await world.fail(uid, 'takeSnapshot', 'no space left');
  await expect(recover(created, backup)).rejects.toMatchObject(refusal(/no space left.*--skip-backup/s));
  await handleOf(name).terminate('its database is lost');
  const lost = { name, uid, backup, changes: [], actor };
  await expect(ask(workflowTypes.recoverLost, lost)).rejects.toMatchObject(refusal(/no space left/));
  expect((await world.read(uid)).etcd.values).toHaveProperty('after');

  await untilEnded(name, (await ask(workflowTypes.recoverLost, { ...lost, skipBackup: true })).operationId);
  expect((await world.read(uid)).etcd.values).not.toHaveProperty('after');
  const { recovered } = await recover(created, backup, { skipBackup: true });
  await world.power(uid, namesOf(recovered, 'control-plane')[0] ?? '', false);
  expect((await recover(recovered, backup)).present).toMatchObject({ isBeyondSaving: true });
});

test('a volume that is newer than the backup still holds its Machine, until the recovery is taken back', async () => {
  await using world = await startSimulation();
  const created = await world.create(simulatedDesired('newer', 1, 1));
  const [{ uid }, [machine = '']] = [created.identity, namesOf(created, 'worker')];
  await applyObjects(world, uid, ...localVolume('old', machine));
  const backup = await backUp(created);
  await applyObjects(world, uid, ...localVolume('new', machine));
  const held = async () =>
    (await ask('planCluster', { cluster: 'newer', command: 'restart', request: { owner: poolOf('newer'), actor } })).data;

  const { present } = await recover(created, backup);
  expect(await held()).toEqual([{ machine, claims: ['shop/old', 'former volume of shop/new'] }]);
  await recover(created, await ask('checkBackup', { cluster: 'newer', id: present?.backup?.id ?? '' }));
  expect(await held()).toEqual([{ machine, claims: ['shop/new', 'shop/old'] }]);
});

test("a clone has none of the original's cloud volumes", async () => {
  await using world = await startSimulation();
  const created = await world.create(simulatedDesired('original', 1, 0));
  const volume = { apiVersion: 'v1', kind: 'PersistentVolume', metadata: { name: 'disk' }, spec: { csi: { driver: 'csi.hetzner.cloud' } } };
  await applyObjects(world, created.identity.uid, volume);
  await backUp(created);
  const { checked } = await ask('checkSource', { name: 'copy', from: 'original' });
  const { operationId } = await ask(workflowTypes.recoverOnto, { name: 'copy', checked, allowClone: true, changes: [], actor });
  const volumesOf = ({ identity }: ClusterState) =>
    world.call('listObjects', { cluster: identity.uid, apiVersion: 'v1', kind: 'PersistentVolume' });
  expect([await volumesOf(created), await volumesOf(await untilEnded('copy', operationId))]).toMatchObject([[volume], []]);
});

test.for([
  ['takeSnapshot', /needs a backup.*takeSnapshot fails/],
  ['checkBackup', /checkBackup fails/],
  ['sendCommand', /sendCommand fails/],
  ['withoutLog', /may lack writes/],
] as const)('a move starts the control planes again if it ends at %s', async ([failing, reason]) => {
  const paused: boolean[] = [];
  const answer = (name: string, result: unknown) => ({
    [name]: async () => (name === failing ? Promise.reject(ApplicationFailure.nonRetryable(`${name} fails`)) : result),
  });
  const control = {
    lookUpCluster: async () => ({ state: started.created }),
    findBackupSource: async () => ({ ...started.created, leaving: [], files: [] }),
    ...answer('checkBackup', { id: 'b' }),
    ...answer('sendCommand', {}),
  };
  const host = {
    pauseControlPlanes: async ({ isPaused }: { readonly isPaused: boolean }) => paused.push(isPaused),
    chooseSnapshotMember: async () => ({ survivors: started.created.machines.map(({ name }) => ({ machine: name })) }),
    ...answer('takeSnapshot', { etcd: {} }),
    ...answer('uploadBackup', { id: 'b', survivor: { withoutLog: failing === 'withoutLog' } }),
    ...answer('discardSnapshot', {}),
  };
  await using started: AsyncDisposable & { readonly created: ClusterState } = await startWithCluster(
    `move-${failing.toLowerCase()}`,
    1,
    0,
    {
      world: createFakeWorld({ control, host }),
    },
  );
  const moving = ask(workflowTypes.recoverManaged, { cluster: started.created.identity, request: { survey: surveyOf(), actor } });
  await expect(moving).rejects.toMatchObject(refusal(new RegExp(`${reason.source}.*were started again`, 's')));
  expect(paused).toEqual([true, false]);
});
