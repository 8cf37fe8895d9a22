import { expect, test } from 'vitest';
import { z } from 'zod';
import { APPROVE_BEFORE_ANNOTATION } from '../../api/approval-gates.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { currentOperation, type ClusterState } from '../../domain/state/cluster-state.ts';
import { isOpen } from '../../domain/state/operation.ts';
import type { Owner } from '../../domain/state/owner.ts';
import { wantedTemplates } from '../../domain/rollout/wanted-templates.ts';
import type { PlanInput } from '../../workflows/contracts/request-contracts.ts';
import { commandUpdate } from '../../workflows/contracts/messages.ts';
import { clusterHandle, operationOf, refusedAs, untilState } from './cluster-fixture.ts';
import { createSimulatedWorld, simulatedDesired, type SimulatedWorld } from './simulated-world.ts';
import { useTemporal } from './temporal.ts';
import type { InputOf } from '../../cli/temporal/run-workflow.ts';

const { env, ask } = useTemporal();

const actor = 'tester';
const pool = (name: string): Owner => ({ role: 'worker', name: `${name}-md-0` });
const isDone = (operationId: string) => (state: ClusterState) =>
  state.operations.some((operation) => operation.id === operationId && !isOpen(operation));
const workersOf = ({ machines }: ClusterState) =>
  machines
    .filter(({ role }) => role === 'worker')
    .map(({ name }) => name)
    .toSorted();

const readRevisions = (input: InputOf<'readRevisions'>) => ask('readRevisions', input);
const plan = (input: PlanInput) => ask('planCluster', input);
const journal = async (name: string) => (await ask('readHistory', { name, limit: 500 })).entries;

/** Changes the template of the workers. */
function changed(desired: DesiredCluster): DesiredCluster {
  const machineDeployments = desired.machineDeployments.map((deployment) => ({
    ...deployment,
    nodeRegistration: { ...deployment.nodeRegistration, kubeletExtraArgs: { 'max-pods': '99' } },
  }));
  return { ...desired, machineDeployments };
}

function asking(desired: DesiredCluster, gates: string): DesiredCluster {
  return {
    ...desired,
    metadata: { ...desired.metadata, annotations: { ...desired.metadata.annotations, [APPROVE_BEFORE_ANNOTATION]: gates } },
  };
}

async function made(world: SimulatedWorld, desired: DesiredCluster): Promise<ClusterState> {
  const { operationId } = await world.apply(desired);
  return untilState(env(), desired.name, isDone(operationId));
}

test('a pool is restarted, paused and resumed, and the journal records each command', async () => {
  const name = 'sim-words';
  const world = await createSimulatedWorld(env());
  await world.withWorkers(async () => {
    const before = await made(world, simulatedDesired(name, 1, 2));
    const handle = clusterHandle(env(), name);
    const say = (paused: boolean, reason: string) =>
      handle.executeUpdate(commandUpdate('pauseRollout'), { args: [{ owner: pool(name), paused, actor, reason }] });
    const restart = (owner: Owner) =>
      handle.executeUpdate(commandUpdate('restart'), {
        args: [{ owner, actor, reason: 'a new base image', seenRevision: before.revision }],
      });

    expect(
      (await plan({ cluster: name, command: 'restart', request: { owner: pool(name), actor } })).steps.filter(
        ({ kind }) => kind === 'RemoveMachine',
      ),
    ).toHaveLength(2);
    await say(true, 'not on a Friday');
    await expect(restart(pool(name))).rejects.toMatchObject(refusedAs('Conflict', 'slipway rollout resume'));
    expect(await say(false, 'it is Monday')).toMatchObject({ result: 'resumed' });
    await expect(restart({ role: 'worker', name: 'nobody' })).rejects.toMatchObject(refusedAs('NotFound', `${name}-md-0`));

    const { operationId } = await restart(pool(name));
    await say(true, 'one moment');
    const held = await untilState(env(), name, ({ holdUps = [] }) =>
      holdUps.some(({ reasons }) => reasons.some((reason) => reason.includes('one moment'))),
    );
    expect(currentOperation(held)?.phase).toBe('Running');
    expect((await say(true, 'again')).result).toBe('unchanged');
    await say(false, 'go on');
    const after = await untilState(env(), name, isDone(operationId));
    expect(operationOf(after)).toMatchObject({ verb: 'restart', phase: 'Succeeded' });
    expect(workersOf(after)).toHaveLength(2);
    expect(workersOf(after).filter((worker) => workersOf(before).includes(worker))).toEqual([]);
    // The manifest does not mention the restart, and applying it does not undo it.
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
});

test('during a paused rollout, a Machine is replaced and a pool is scaled, and the rollout continues when it is resumed', async () => {
  const name = 'sim-paused';
  const world = await createSimulatedWorld(env());
  await world.withWorkers(async () => {
    const first = simulatedDesired(name, 1, 2);
    const before = await made(world, first);
    const handle = clusterHandle(env(), name);
    const say = (paused: boolean) => handle.executeUpdate(commandUpdate('pauseRollout'), { args: [{ owner: pool(name), paused, actor }] });
    await say(true);
    await world.apply(changed(first));
    await untilState(env(), name, ({ holdUps = [] }) => holdUps.length > 0);

    const [broken = ''] = workersOf(before);
    const replacing = await handle.executeUpdate(commandUpdate('replace'), { args: [{ machine: broken, actor }] });
    const replaced = await untilState(env(), name, isDone(replacing.operationId));
    expect(replaced.operations.map(({ verb, phase }) => `${verb} ${phase}`)).toEqual([
      'create Succeeded',
      'apply Running',
      'replace Succeeded',
    ]);
    const newcomer = replaced.machines.find((machine) => !before.machines.some((old) => old.name === machine.name));
    expect(newcomer).toMatchObject({ phase: 'Running', template: wantedTemplates(replaced).workers.get(pool(name).name)?.hash });
    const scaling = await handle.executeUpdate(commandUpdate('scale'), { args: [{ owner: pool(name), replicas: 3, actor }] });
    const scaled = await untilState(env(), name, isDone(scaling.operationId));
    expect(workersOf(scaled)).toEqual(expect.arrayContaining(workersOf(replaced)));

    const { operationId } = await say(false);
    expect(operationId).not.toBe(scaling.operationId);
    const after = await untilState(env(), name, isDone(operationId));
    expect(workersOf(after)).toHaveLength(3);
    expect(workersOf(after).filter((worker) => workersOf(before).includes(worker))).toEqual([]);
  });
});

test('a rollout waits at its approval gate, and can be undone there', async () => {
  const name = 'sim-gate';
  const world = await createSimulatedWorld(env());
  await world.withWorkers(async () => {
    const first = asking(simulatedDesired(name, 1, 2), 'after-canary');
    const before = await made(world, first);
    const handle = clusterHandle(env(), name);
    const approve = (gate: 'after-canary' | 'control-plane', reason = 'the canary sings') =>
      handle.executeUpdate(commandUpdate('approve'), { args: [{ gate, actor, reason }] });
    await expect(approve('control-plane')).rejects.toMatchObject(refusedAs('Conflict', 'it asks for after-canary'));
    await expect(approve('after-canary')).rejects.toMatchObject(refusedAs('Conflict', 'nothing of'));

    const { operationId } = await world.apply(changed(first));
    const waiting = await untilState(env(), name, ({ holdUps = [] }) =>
      holdUps.some(({ reasons }) => reasons.some((reason) => reason.startsWith('waits for approval'))),
    );
    expect(workersOf(waiting).filter((worker) => workersOf(before).includes(worker)).length).toBeGreaterThan(0);
    await expect(approve('after-canary', ' ')).rejects.toMatchObject(refusedAs('Invalid', 'needs a reason'));
    expect(await approve('after-canary')).toMatchObject({ result: 'resumed', operationId });
    expect(await approve('after-canary')).toMatchObject({ result: 'unchanged' });
    const after = await untilState(env(), name, isDone(operationId));
    expect(workersOf(after).filter((worker) => workersOf(before).includes(worker))).toEqual([]);

    const { undo, revisions } = await readRevisions({
      name,
      owner: pool(name),
      undo: { current: { revision: after.revision, desired: after.desired } },
    });
    expect(revisions.map(({ revision }) => revision)).toEqual([1, 2]);
    if (undo === undefined) throw new Error('there should be a revision to go back to');
    expect(undo.revision).toBe(1);
    const changeRequest = { owner: pool(name), target: undo };
    const planned = await plan({ cluster: name, command: 'undo', request: { ...changeRequest, actor } });
    expect(planned).toMatchObject({ action: 'change', revision: after.revision });
    const undone = await handle.executeUpdate(commandUpdate('undo'), {
      args: [{ ...changeRequest, actor, reason: 'it was worse', seenRevision: after.revision }],
    });
    expect(undone).toMatchObject({ result: 'started', revision: 3 });
    // The undo is another change, so it needs an approval as well.
    await untilState(env(), name, ({ holdUps = [] }) =>
      holdUps.some(({ reasons }) => reasons.some((reason) => reason.startsWith('waits for approval'))),
    );
    await approve('after-canary');
    const back = await untilState(env(), name, isDone(undone.operationId));
    expect(back.desired).toEqual(before.desired);
    expect(back.machines.filter(({ role }) => role === 'worker').map(({ template }) => template)).toEqual(
      before.machines.filter(({ role }) => role === 'worker').map(({ template }) => template),
    );
    expect((await handle.executeUpdate(commandUpdate('undo'), { args: [{ ...changeRequest, actor }] })).result).toBe('unchanged');
    // The manifest must not bring back the undone change unnoticed.
    await expect(world.apply(changed(first))).rejects.toMatchObject(refusedAs('Conflict', '--force takes it back'));
    expect((await readRevisions({ name })).revisions.at(-1)).toMatchObject({ revision: 3, actor, reason: 'it was worse' });
    expect((await journal(name)).filter(({ action }) => action === 'approve after-canary')).toHaveLength(2);
    expect(z.string().array().parse(operationOf(back).changes)[0]).toBe('back to revision 1');
  });
});
