import { expect, test } from 'vitest';
import { newestRelease, releaseBefore } from '../../../api/kubernetes-releases.mjs';
import type { ClusterState } from '../../../domain/state/cluster-state.ts';
import { runningSteps } from '../../../domain/state/plan-parts.ts';
import { patienceMs } from '../../../domain/holds/explained-wait.ts';
import { findWaits } from '../../../domain/status/waits.ts';
import { workflowTypes } from '../../../workflows/contracts/contracts.ts';
import { stepQuery } from '../../../workflows/contracts/messages.ts';
import { ofVersion } from '../agreed-plan.ts';
import { namesOf } from '../cluster-fixture.ts';
import { createWithoutSpare, nodesOf } from '../in-place-fixture.ts';
import { createTwoWorkers } from '../patch-fixture.ts';
import { simulatedDesired, type SimulatedWorld } from '../simulated-world.ts';
import { useClusters } from '../use-clusters.ts';

const { ask, env, startSimulation, send, until } = useClusters();

type Begin = (world: SimulatedWorld, state: ClusterState) => Promise<unknown>;

const defragment: Begin = (_world, { identity }) => send(identity.name, 'defragmentEtcd', {});
const renew: Begin = (_world, { identity }) => send(identity.name, 'renewCertificates', {});
const patch: Begin = (_world, { identity }) => send(identity.name, 'patch', {});
const upgrade: Begin = (world, { identity }) => world.apply(ofVersion(simulatedDesired(identity.name, 1, 1), newestRelease));

async function untilPhase(name: string, phase: string): Promise<void> {
  const currentPhase = async () => {
    const [step] = runningSteps(await until(name, (state) => runningSteps(state).some(({ runsIn }) => runsIn === undefined)));
    const { phases } = await env()
      .client.workflow.getHandle(step?.id ?? '')
      .query(stepQuery);
    return phases.at(-1)?.name;
  };
  await expect.poll(currentPhase).toContain(phase);
}

const isAtRest = ({ operations, health }: ClusterState): boolean =>
  health === undefined && operations.every(({ phase }) => phase !== 'Running');

test.for<readonly [work: string, phase: string, hangsIn: string, begin: Begin]>([
  ['defragmentation', ': defragment', 'defragment', defragment],
  ['renewal', 'certificates of Kubernetes', 'renewCertificates', renew],
  ['patch', 'find updates', 'findUpdates', patch],
  ['patch', 'install updates', 'installUpdates', patch],
  ['patch', 'Node back', 'waitForNode', patch],
  ['upgrade', 'drain', 'listPods', upgrade],
])('the %s ends by itself if all Machines lose power in "%s"', async ([work, phase, hangsIn, begin]) => {
  await using world = await startSimulation();
  const name = `sim-${work}-${hangsIn.toLowerCase()}`;
  const created = await createWithoutSpare(world, ofVersion(simulatedDesired(name, 1, 1), releaseBefore));
  const { uid } = created.identity;
  await world.hang(uid, hangsIn);
  await begin(world, created);
  await untilPhase(name, phase);
  for (const machine of created.machines) await world.power(uid, machine.name, false);
  await world.heal(uid);

  const { operations, machines } = await world.lookUntil(name, (state) => state.remediations?.length === 2 && isAtRest(state));
  expect(operations.map((operation) => operation.phase)).toEqual(Array(4).fill('Succeeded'));
  expect(machines.map((machine) => machine.uid)).toEqual(created.machines.map((machine) => machine.uid));
  expect(await nodesOf(world, uid)).toEqual(Array(2).fill(work === 'upgrade' ? newestRelease : releaseBefore));
});

test('a host that is on again before its restart begins is left to its patch', async () => {
  await using world = await startSimulation();
  const name = 'sim-patch-on-again';
  const { uid, first } = await createTwoWorkers(world, name, 1);
  await world.hang(uid, 'installUpdates');
  await send(name, 'patch', {});
  await untilPhase(name, 'install updates');
  await send(name, 'pause', { paused: true });
  await world.power(uid, first, false);
  await world.lookUntil(name, ({ health }) => health?.lost.length === 1);
  await world.power(uid, first, true);
  await send(name, 'pause', { paused: false });

  const { steps } = await until(name, ({ remediations }) => remediations?.[0]?.phase === 'Recovered');
  expect(steps.find(({ kind }) => kind === 'RestartMachine')?.phases).toMatchObject([{ name: 'look' }]);
});

test('a Machine whose Node is deleted during its patch is replaced, and the patch goes on with the others', async () => {
  await using world = await startSimulation();
  const name = 'sim-patch-no-node';
  const { uid, first, second, updates } = await createTwoWorkers(world, name, 1);
  await world.hang(uid, 'waitForNode');
  await send(name, 'patch', { machines: [first, second] });
  await untilPhase(name, 'Node back');
  await expect.poll(() => nodesOf(world, uid)).toContain(`${newestRelease} cordoned`);
  await world.call('deleteNode', { cluster: uid, node: first });
  await world.heal(uid);

  const done = await world.lookUntil(name, (state) => state.remediations?.length === 1 && isAtRest(state));
  expect(done.operations.map(({ verb, phase }) => `${verb} ${phase}`)).toEqual([
    'create Succeeded',
    'patch Succeeded',
    'replace Succeeded',
  ]);
  expect(namesOf(done, 'worker')).not.toContain(first);
  expect((await updates()).toSorted()).toEqual(['in effect', 'pending', 'pending']);
});

/** Scales one control plane to three, and holds the new members of etcd just before their API servers start. */
async function growUntilJoined(world: SimulatedWorld, name: string) {
  const { identity, machines } = await world.create(simulatedDesired(name, 1, 0));
  await world.fail(identity.uid, 'listObjects', 'the API server is busy');
  await world.apply(simulatedDesired(name, 3, 0));
  await until(name, (state) => state.machines.filter(({ phase }) => phase === 'Joined').length === 2);
  return { uid: identity.uid, first: { machine: machines[0]?.name ?? '', uid: machines[0]?.uid ?? '' } };
}

test('a leaving control plane with the only API server is switched on, although etcd has a majority without it', async () => {
  await using world = await startSimulation();
  const name = 'sim-only-api-off';
  const { uid, first } = await growUntilJoined(world, name);
  await world.power(uid, first.machine, false);
  await send(name, 'replace', { machine: first.machine });
  await world.heal(uid);

  const done = await world.lookUntil(name, isAtRest);
  expect(done.machines.map(({ phase }) => phase)).toEqual(Array(3).fill('Running'));
  expect(namesOf(done, 'control-plane')).not.toContain(first.machine);
});

test('if the Machine with the only API server is gone, the advised backup and recovery lose no write', async () => {
  await using world = await startSimulation();
  const name = 'sim-only-api-gone';
  const { uid, first } = await growUntilJoined(world, name);
  await world.write(uid, 'last');
  await world.call('deleteMachine', { cluster: uid, ...first });
  await world.heal(uid);
  const state = await world.lookUntil(name, ({ health }) => health?.apiSilentSince !== undefined && health.lost.length === 1);
  const adviceAt = (now: number) => findWaits({ state }, now).flatMap(({ next }) => next.map((command) => command.split(' ')[1]));
  expect(adviceAt(Date.now())).not.toContain('recover');
  expect(adviceAt(Date.now() + patienceMs)).toEqual(expect.arrayContaining(['backup', 'recover']));

  await ask(workflowTypes.backup, { cluster: name, origin: 'manual', actor: 'tester' });
  const checked = await ask('checkBackup', { cluster: name, uid });
  const { etcdRevision: _revision, bytes: _bytes, ...backup } = checked;
  await send(name, 'recover', { backup, survey: await ask('surveyRecovery', { ...state, backup: checked }) });
  const done = await world.lookUntil(name, isAtRest);
  expect(done.machines.map(({ phase }) => phase)).toEqual(Array(3).fill('Running'));
  expect((await world.read(uid)).etcd.values).toHaveProperty('last');
});
