import { expect, test } from 'vitest';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import type { Step } from '../../domain/state/step.ts';
import { isFull } from '../how-many.ts';
import { isBlocked, namesOf, operationOf } from './cluster-fixture.ts';
import { simulatedDesired, type SimulatedWorld } from './simulated-world.ts';
import { useClusters } from './use-clusters.ts';

const { startSimulation, send, until, untilEnded } = useClusters();

/** Creates a cluster with two workers. */
async function create(world: SimulatedWorld, name: string, controlPlanes: number) {
  const state = await world.create(simulatedDesired(name, controlPlanes, 2));
  const { uid } = state.identity;
  const [first = '', second = ''] = namesOf(state, 'worker');
  return {
    uid,
    first,
    second,
    cordoned: async () => (await world.read(uid)).nodes.filter((node) => node['unschedulable'] === true).map((node) => node.name),
    updates: async () =>
      (await world.read(uid)).machines.map((machine) => (typeof machine['update'] === 'string' ? machine['update'] : 'pending')),
  };
}

const patchSteps = ({ steps }: ClusterState) => steps.filter(({ kind }) => kind === 'PatchMachine');
const phasesOf = (step: Step | undefined) => step?.phases.map(({ name }) => name).join(', ');

test('a patch updates one host at a time, stops at a failed reboot, and leaves only the cordon of a person', async () => {
  await using world = await startSimulation();
  const name = 'sim-patch';
  const { uid, first, second, cordoned, updates } = await create(world, name, 3);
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

const app = { app: 'web' };
const web = { kind: 'Deployment', namespace: 'default', name: 'web', replicas: 4, labels: app, emptyDir: false, graceSeconds: 1 } as const;
const budget = { kind: 'PodDisruptionBudget', namespace: 'default', name: 'web', selector: app, maxUnavailable: 0 } as const;

// Only `npm run test:full` defines these slow tests, because a skipped test counts as failed.
if (isFull) {
  test('a cancel during the drain uncordons the Node, and a Machine that dies in its reboot holds up nothing', async () => {
    await using world = await startSimulation();
    const name = 'sim-patch-ends';
    const { uid, first, cordoned, updates } = await create(world, name, 1);
    await world.call('apply', { cluster: uid, objects: [web, budget] });
    const { operationId } = await send(name, 'patch', {});
    await expect.poll(cordoned).toEqual([first]);
    await send(name, 'cancel', { operationId });
    expect(operationOf(await untilEnded(name)).phase).toBe('Cancelled');
    expect(await cordoned()).toEqual([]);
    expect(new Set(await updates())).toEqual(new Set(['pending']));

    await world.call('apply', { cluster: uid, objects: [{ ...budget, maxUnavailable: 4 }] });
    await world.hang(uid, 'restartMachine');
    const { operationId: second } = await send(name, 'patch', {});
    await expect.poll(updates).toContain('installed');
    await world.power(uid, first, false);
    const away = await world.lookUntil(name, ({ health }) => health?.lost.some((lost) => lost.name === first) === true);
    expect(away.remediations).toBeUndefined();

    await world.heal(uid);
    await send(name, 'replace', { machine: first });
    const done = await untilEnded(name);
    expect(done.operations.find(({ id }) => id === second)?.phase).toBe('Succeeded');
    expect(namesOf(done, 'worker')).not.toContain(first);
    expect((await updates()).toSorted()).toEqual(['in effect', 'in effect', 'pending']);
    expect(await cordoned()).toEqual([]);
  });

  test('an idle cluster starts a patch at the time of its schedule', async () => {
    await using world = await startSimulation();
    const name = 'sim-patch-clock';
    const { updates } = await create(world, name, 1);
    await send(name, 'schedulePatches', { schedule: { cron: '* * * * *', timeZone: 'Europe/Berlin' } });
    const { operations } = await until(name, (state) => state.operations[1]?.phase === 'Succeeded');
    expect(operations[1]).toMatchObject({ verb: 'patch', actor: 'slipway', reason: 'tester scheduled it: * * * * * (Europe/Berlin)' });
    expect(new Set(await updates())).toEqual(new Set(['in effect']));
  });
}
