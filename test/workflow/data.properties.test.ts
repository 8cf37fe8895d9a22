import { WorkflowUpdateFailedError } from '@temporalio/client';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { isOpen } from '../../domain/state/operation.ts';
import { mapOwners, ownerOf } from '../../domain/state/owner.ts';
import { runningSteps } from '../../domain/state/plan-parts.ts';
import { howMany, seed } from '../how-many.ts';
import { localVolume } from '../volumes.ts';
import { applyObjects, simulatedDesired, withChangedPools, type SimulatedWorld } from './simulated-world.ts';
import { useClusters } from './use-clusters.ts';

const { startSimulation, send, until } = useClusters();

/** A cluster under test. `wanted` has the claim of each Machine whose data nobody has given up or destroyed. */
type Story = { readonly world: SimulatedWorld; readonly name: string; readonly uid: string; readonly wanted: Map<string, string> };

/** Something that a user asks for, or that fails. `machine` is chosen at random. */
type Event = (story: Story, state: ClusterState, machine: ClusterState['machines'][number]) => Promise<unknown>;

const events = {
  'scale down': ({ name }, _state, machine) =>
    send(name, 'scale', { owner: ownerOf(machine), replicas: machine.role === 'worker' ? 0 : 1 }),
  'scale up': ({ name }, _state, machine) => send(name, 'scale', { owner: ownerOf(machine), replicas: 3 }),
  restart: ({ name }, _state, machine) => send(name, 'restart', { owner: ownerOf(machine) }),
  upgrade: ({ world }, { desired }) => world.apply(mapOwners(desired, (wanted) => ({ ...wanted, version: 'v1.34.5' }))),
  'change the template': ({ world }, { desired }) => world.apply(withChangedPools(desired)),
  'remove the pool': ({ world }, { desired }) => world.apply({ ...desired, machineDeployments: [] }),
  'delete machine': ({ name }, _state, machine) => send(name, 'replace', { machine: machine.name }),
  'give its data up': ({ name, wanted }, _state, machine) => {
    const mayLose = [wanted.get(machine.name) ?? []].flat();
    wanted.delete(machine.name);
    return send(name, 'replace', { machine: machine.name, mayLose });
  },
  remediate: ({ name }, _state, machine) => send(name, 'remediate', { machine: machine.name, rung: 'reprovision' }),
  retire: ({ name }, { breakfix = [] }) => send(name, 'breakfix', { machine: breakfix[0]?.machine.name ?? '', how: 'retire' }),
  cancel: ({ name }, { operations }) => send(name, 'cancel', { operationId: operations.findLast(isOpen)?.id ?? '' }),
  abort: ({ name }) => send(name, 'resume', { how: 'abort' }),
  retry: ({ name }) => send(name, 'resume', { how: 'retry' }),
  'bind a volume': bindVolume,
  'switch off': ({ world, uid }, _state, machine) => world.power(uid, machine.name, false).catch(() => undefined),
  'delete its Node': ({ world, uid }, _state, machine) =>
    world.call('deleteNode', { cluster: uid, node: machine.name }).catch(() => undefined),
  'volumes cannot be listed': ({ world, uid }) => world.fail(uid, 'listObjects', 'the API server is overloaded'),
  'faults end': ({ world, uid }) => world.heal(uid),
} satisfies Record<string, Event>;

const eventNames = Object.keys(events).filter((name): name is keyof typeof events => name in events);

/** Binds a volume on a Machine. It counts only if the Machine's removal had not begun afterwards, because nothing can stop a deletion under way. */
async function bindVolume(
  { world, name, uid, wanted }: Story,
  _state: ClusterState,
  machine: ClusterState['machines'][number],
): Promise<void> {
  if (wanted.has(machine.name) || machine.phase !== 'Running') return;
  const claim = `${machine.name}-${Date.now()}`;
  const isBound = await applyObjects(world, uid, ...localVolume(claim, machine.name)).then(
    () => true,
    () => false,
  );
  const { machines } = await until(name, () => true);
  if (isBound && machines.some((each) => each.name === machine.name && each.phase === 'Running')) wanted.set(machine.name, `shop/${claim}`);
}

/** Waits until no step has run for a moment, but not for steps that a fault holds. */
async function settle(name: string, atMostMs: number): Promise<ClusterState> {
  const deadline = Date.now() + atMostMs;
  let busyAt = Date.now();
  return until(name, (state) => {
    if (runningSteps(state).length > 0) busyAt = Date.now();
    return Date.now() > Math.min(deadline, busyAt + 300);
  });
}

function ignoreRefusal(error: unknown): void {
  if (!(error instanceof WorkflowUpdateFailedError)) throw error;
}

test(`whatever is asked and whatever fails, no machine is deleted whose data nobody has given up (seed ${seed})`, async () => {
  await using world = await startSimulation(1000);
  const turn = fc.record({ event: fc.constantFrom(...eventNames), machine: fc.nat(), waits: fc.boolean() });
  let count = 0;
  const property = fc.asyncProperty(fc.array(turn, { minLength: 6, maxLength: 12 }), async (turns) => {
    const name = `story-${(count += 1)}`;
    let state = await world.create(mapOwners(simulatedDesired(name, 1, 2), (wanted) => ({ ...wanted, version: 'v1.34.4' })));
    const story: Story = { world, name, uid: state.identity.uid, wanted: new Map() };
    for (const machine of state.machines) await bindVolume(story, state, machine);
    for (const { event, machine: index, waits } of turns) {
      const machine = state.machines[index % state.machines.length];
      if (machine !== undefined) await events[event](story, state, machine).catch(ignoreRefusal);
      state = await settle(name, waits ? 3000 : 0);
    }
    await world.heal(story.uid);
    await settle(name, 5000);
    expect((await world.read(story.uid)).machines.map((machine) => machine.name)).toEqual(expect.arrayContaining([...story.wanted.keys()]));
    await send(name, 'delete', {});
  });
  await fc.assert(property, { seed, numRuns: howMany(1, 30), endOnFailure: true });
});
