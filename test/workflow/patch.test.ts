import { expect, test } from 'vitest';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import type { Step } from '../../domain/state/step.ts';
import { isBlocked, operationOf } from './cluster-fixture.ts';
import { createTwoWorkers } from './patch-fixture.ts';
import { useClusters } from './use-clusters.ts';

const { startSimulation, send, until, untilEnded } = useClusters();

const patchSteps = ({ steps }: ClusterState) => steps.filter(({ kind }) => kind === 'PatchMachine');
const phasesOf = (step: Step | undefined) => step?.phases.map(({ name }) => name).join(', ');

test('an OS patch updates one host at a time, stops at a failed reboot, and uncordons all Nodes except those that a user had cordoned', async () => {
  await using world = await startSimulation();
  const name = 'sim-patch';
  const { uid, first, second, cordoned, updates } = await createTwoWorkers(world, name, 3);
  await world.call('cordonNode', { cluster: uid, node: second, unschedulable: true });
  await world.fail(uid, 'restartMachine', 'it does not come back');

  await send(name, 'patch', {});
  expect(operationOf(await until(name, isBlocked)).evidence).toMatchObject({ phase: 'reboot', step: expect.stringContaining(first) });
  expect((await updates()).filter((update) => update !== 'pending')).toEqual(['installed']);
  expect(await cordoned()).toEqual([second]);

  await world.heal(uid);
  await send(name, 'resume', { how: 'retry' });
  const done = await untilEnded(name);
  expect(operationOf(done).phase).toBe('Succeeded');
  expect(new Set(await updates())).toEqual(new Set(['in effect']));
  expect(await cordoned()).toEqual([second]);
  const steps = patchSteps(done);
  expect(steps.filter((step, index) => step.startedAt < (steps[index - 1]?.endedAt ?? 0))).toEqual([]);
  const ofWorker = steps.find(({ machine }) => machine === second);
  expect(ofWorker?.reasons).toEqual(['updated kernel; rebooted']);
  expect(phasesOf(ofWorker)).toBe('find updates, cordon, drain, volumes detached, install updates, reboot, Node back, uncordon');
  expect(phasesOf(steps.at(-1))).toMatch(/preflight, etcd leader, reboot, Node back, uncordon$/);

  const { operationId } = await send(name, 'patch', { machines: [first] });
  expect(phasesOf(patchSteps(await untilEnded(name, operationId)).at(-1))).toBe('find updates, Node back, uncordon');
});
