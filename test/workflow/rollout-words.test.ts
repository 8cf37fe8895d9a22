import { expect, test } from 'vitest';
import { APPROVE_BEFORE_ANNOTATION } from '../../api/approval-gates.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { type ClusterState, currentOperation } from '../../domain/state/cluster-state.ts';
import type { Owner } from '../../domain/state/owner.ts';
import { wantedTemplates } from '../../domain/rollout/wanted-templates.ts';
import type { PlanInput } from '../../workflows/contracts/request-contracts.ts';
import { namesOf, operationOf, poolOf, refusedAs } from './cluster-fixture.ts';
import { simulatedDesired, withChangedPools } from './simulated-world.ts';
import { useClusters } from './use-clusters.ts';

const { ask, startSimulation, send, until, untilEnded } = useClusters();

const actor = 'tester';
const workersOf = (state: ClusterState) => namesOf(state, 'worker');
const isHeldFor =
  (words: string) =>
  ({ holdUps = [] }: ClusterState) =>
    holdUps.some(({ reasons }) => reasons.some((reason) => reason.includes(words)));
const plan = (input: PlanInput) => ask('planCluster', input);
const journal = async (name: string) => (await ask('readHistory', { name, limit: 500 })).entries;

function asking(desired: DesiredCluster, gates: string): DesiredCluster {
  return {
    ...desired,
    metadata: { ...desired.metadata, annotations: { ...desired.metadata.annotations, [APPROVE_BEFORE_ANNOTATION]: gates } },
  };
}

test("a MachineDeployment's rollout can be restarted, paused and resumed, and the journal records each command", async () => {
  const name = 'sim-words';
  await using world = await startSimulation();
  const before = await world.create(simulatedDesired(name, 1, 2));
  const say = (paused: boolean, reason: string) => send(name, 'pauseRollout', { owner: poolOf(name), paused, reason });
  const restart = (owner: Owner) => send(name, 'restart', { owner, reason: 'a new base image', seenRevision: before.revision });

  expect(
    (await plan({ cluster: name, command: 'restart', request: { owner: poolOf(name), actor } })).steps.filter(
      ({ kind }) => kind === 'RemoveMachine',
    ),
  ).toHaveLength(2);
  await say(true, 'not on a Friday');
  await expect(restart(poolOf(name))).rejects.toMatchObject(refusedAs('Conflict', 'slipway rollout resume'));
  expect(await say(false, 'it is Monday')).toMatchObject({ result: 'resumed' });
  await expect(restart({ role: 'worker', name: 'nobody' })).rejects.toMatchObject(refusedAs('NotFound', `${name}-md-0`));

  const { operationId } = await restart(poolOf(name));
  await say(true, 'one moment');
  const held = await until(name, isHeldFor('one moment'));
  expect(currentOperation(held)?.phase).toBe('Running');
  expect((await say(true, 'again')).result).toBe('unchanged');
  await say(false, 'go on');
  const after = await untilEnded(name, operationId);
  expect(operationOf(after)).toMatchObject({ verb: 'restart', phase: 'Succeeded' });
  expect(workersOf(after)).toHaveLength(2);
  expect(workersOf(after).filter((worker) => workersOf(before).includes(worker))).toEqual([]);
  // Applying the unchanged manifest does not undo `rollout restart`, although the manifest does not mention it.
  expect((await world.apply(simulatedDesired(name, 1, 2))).result).toBe('unchanged');

  await expect
    .poll(async () => (await journal(name)).filter(({ id }) => id.includes('/word-')).map(({ action, reason }) => `${action}: ${reason}`))
    .toEqual(['rollout pause: not on a Friday', 'rollout resume: it is Monday', 'rollout pause: one moment', 'rollout resume: go on']);
  expect((await journal(name)).find(({ id }) => id === `${operationId}/accepted`)).toMatchObject({
    action: 'restart',
    actor,
    reason: 'a new base image',
    changes: [expect.stringContaining('spec.rollout.after: unset')],
  });
});

test('Machines can be replaced and pools scaled while a rollout is paused, and the rollout continues when it is resumed', async () => {
  const name = 'sim-paused';
  await using world = await startSimulation();
  const first = simulatedDesired(name, 1, 2);
  const before = await world.create(first);
  const say = (paused: boolean) => send(name, 'pauseRollout', { owner: poolOf(name), paused });
  await say(true);
  await world.apply(withChangedPools(first));
  await until(name, ({ holdUps = [] }) => holdUps.length > 0);

  const [broken = ''] = workersOf(before);
  const replacing = await send(name, 'replace', { machine: broken });
  const replaced = await untilEnded(name, replacing.operationId);
  expect(replaced.operations.map(({ verb, phase }) => `${verb} ${phase}`)).toEqual([
    'create Succeeded',
    'apply Running',
    'replace Succeeded',
  ]);
  const newcomer = replaced.machines.find((machine) => !before.machines.some((old) => old.name === machine.name));
  expect(newcomer).toMatchObject({ phase: 'Running', template: wantedTemplates(replaced).workers.get(poolOf(name).name)?.hash });
  const scaling = await send(name, 'scale', { owner: poolOf(name), replicas: 3 });
  const scaled = await untilEnded(name, scaling.operationId);
  expect(workersOf(scaled)).toEqual(expect.arrayContaining([...workersOf(replaced)]));

  const { operationId } = await say(false);
  expect(operationId).not.toBe(scaling.operationId);
  const after = await untilEnded(name, operationId);
  expect(workersOf(after)).toHaveLength(3);
  expect(workersOf(after).filter((worker) => workersOf(before).includes(worker))).toEqual([]);
});

test('a rollout waits at its approval gate, and can be undone while it waits', async () => {
  const name = 'sim-gate';
  await using world = await startSimulation();
  const first = asking(simulatedDesired(name, 1, 2), 'after-canary');
  const before = await world.create(first);
  const approve = (gate: 'after-canary' | 'control-plane', reason = 'the canary sings') => send(name, 'approve', { gate, reason });
  await expect(approve('control-plane')).rejects.toMatchObject(refusedAs('Conflict', 'names after-canary'));
  await expect(approve('after-canary')).rejects.toMatchObject(refusedAs('Conflict', 'no rollout of'));

  const { operationId } = await world.apply(withChangedPools(first));
  const waiting = await until(name, isHeldFor('waits for approval'));
  expect(workersOf(waiting).filter((worker) => workersOf(before).includes(worker)).length).toBeGreaterThan(0);
  await expect(approve('after-canary', ' ')).rejects.toMatchObject(refusedAs('Invalid', 'needs a reason'));
  expect(await approve('after-canary')).toMatchObject({ result: 'resumed', operationId });
  expect(await approve('after-canary')).toMatchObject({ result: 'unchanged' });
  const after = await untilEnded(name, operationId);
  expect(workersOf(after).filter((worker) => workersOf(before).includes(worker))).toEqual([]);

  const { undo, revisions } = await ask('readRevisions', {
    name,
    owner: poolOf(name),
    undo: { current: { revision: after.revision, desired: after.desired } },
  });
  expect(revisions.map(({ revision }) => revision)).toEqual([1, 2]);
  if (undo === undefined) throw new Error('there should be a revision to go back to');
  expect(undo.revision).toBe(1);
  const changeRequest = { owner: poolOf(name), target: undo };
  const planned = await plan({ cluster: name, command: 'undo', request: { ...changeRequest, actor } });
  expect(planned).toMatchObject({ action: 'change', revision: after.revision });
  const undone = await send(name, 'undo', { ...changeRequest, reason: 'it was worse', seenRevision: after.revision });
  expect(undone).toMatchObject({ result: 'started', revision: 3 });
  // `rollout undo` is a change like any other, so it needs an approval as well.
  await until(name, isHeldFor('waits for approval'));
  await approve('after-canary');
  const back = await untilEnded(name, undone.operationId);
  expect(back.desired).toEqual(before.desired);
  expect(back.machines.filter(({ role }) => role === 'worker').map(({ template }) => template)).toEqual(
    before.machines.filter(({ role }) => role === 'worker').map(({ template }) => template),
  );
  expect((await send(name, 'undo', { ...changeRequest })).result).toBe('unchanged');
  // Applying the old manifest again is refused, because it would silently bring back the change that was rolled back.
  await expect(world.apply(withChangedPools(first))).rejects.toMatchObject(refusedAs('Conflict', '--force overrides it'));
  expect((await ask('readRevisions', { name })).revisions.at(-1)).toMatchObject({ revision: 3, actor, reason: 'it was worse' });
  expect((await journal(name)).filter(({ action }) => action === 'approve after-canary')).toHaveLength(2);
  expect(operationOf(back).changes?.[0]).toBe('back to revision 1');
});
