import { afterAll, beforeAll, expect, test } from 'vitest';
import { createLedger } from '../../../activities/autoscaler/ledger.ts';
import { decideAutoscaling } from '../../../domain/autoscaler/decide/decide-autoscaling.ts';
import { inputOf } from '../../../domain/autoscaler/read/input-of.ts';
import { toLedgerEntry } from '../../../domain/autoscaler/explain/ledger-entry.ts';
import { NO_MEMORY } from '../../../domain/autoscaler/memory.ts';
import type { ClusterState } from '../../../domain/state/cluster-state.ts';
import { autoscaler } from '../../../domain/state/operation.ts';
import { hostTaskQueue, workflowTypes, type AutoscaleInput, type AutoscaleResult } from '../../../workflows/contracts/contracts.ts';
import { autoscaleSignal, clusterWorkflowId } from '../../../workflows/contracts/messages.ts';
import { clusterHandle, namesOf, operationEnded } from '../cluster-fixture.ts';
import { applyDesired, simulatedDesired } from '../simulated-world.ts';
import { useTemporal } from '../temporal.ts';
import { growing, waitingPods } from '../waiting-pods.ts';
import { killIn, type Fault } from './faults.ts';
import { createMatrixWorld, type MatrixWorld } from './matrix-world.ts';
import { readHeld } from './snapshot.ts';
import { untilAnswered } from './until-answered.ts';

const { env } = useTemporal();
const cluster = 'autoscaled';
let world: MatrixWorld;

beforeAll(async () => {
  world = await createMatrixWorld(env());
});
afterAll(async () => world.remove());

const workers = (state: ClusterState) => namesOf(state, 'worker');

test('an autoscaler decision is carried out exactly once, even if its Temporal worker is killed', { timeout: 20 * 60_000 }, async () => {
  await applyDesired(env(), growing(simulatedDesired(cluster, 1, 1)));
  expect(await growBesideKills('killed during', 1)).toHaveLength(2);
  expect(await growBesideKills('killed after', 2)).toHaveLength(3);
  expect(await growBesideKills('killed before', 3)).toHaveLength(4);
  await shrinkBesideKills();
});

/** Scales down while the Temporal worker is killed. Skips the autoscaler's decision making, because the simulator has no scheduler. */
async function shrinkBesideKills(): Promise<void> {
  const state = await untilAnswered(world, cluster, operationEnded);
  const [leaving = '', ...staying] = workers(state).toSorted();
  const size = workers(state).length;
  await world.worker.forget();
  await world.worker.arm([
    killIn('drainNode', 'killed during'),
    killIn('deleteNode', 'killed before'),
    killIn('deleteMachine', 'killed after'),
  ]);
  const change = {
    group: state.desired.machineDeployments[0]?.name ?? '',
    from: size,
    to: size - 1,
    machines: [leaving],
    reason: 'not needed',
  };
  await clusterHandle(env(), cluster).signal(autoscaleSignal, { uid: state.identity.uid, changes: [change] });

  const shrunk = await Promise.race([
    untilAnswered(world, cluster, (now) => operationEnded(now) && workers(now).length < size),
    world.worker.broken,
  ]);
  expect(workers(shrunk).toSorted()).toEqual(staying);
  expect(world.worker.pending()).toEqual([]);
  expect(shrunk.operations.at(-1)).toMatchObject({ actor: autoscaler, verb: 'scale', phase: 'Succeeded' });
  expect((await readHeld(world.simulator, state.identity.uid)).machines.map(({ name }) => name).toSorted()).toEqual(
    shrunk.machines.map(({ name }) => name).toSorted(),
  );
}

/**
 * Lets the autoscaler add a worker Machine while the Temporal worker is killed.
 * @param size current number of worker Machines, all of them full
 * @returns the names of the worker Machines afterwards
 */
async function growBesideKills(kind: Fault['kind'], size: number): Promise<readonly string[]> {
  const state = await untilAnswered(world, cluster, operationEnded);
  const { identity, host } = state;
  expect(workers(state)).toHaveLength(size);
  const ledger = createLedger(world.store);
  const input = inputOf(state, { objects: waitingPods(workers(state), 1), memory: NO_MEMORY, now: Date.now(), seed: 'a' });
  const decided = toLedgerEntry(await ledger.add(identity.uid, input), input, decideAutoscaling(input));
  const change = { group: state.desired.machineDeployments[0]?.name, from: size, to: size + 1, reason: '1 Pod has no Node' };
  expect(decided.changes).toEqual([change]);

  await world.worker.forget();
  await world.worker.arm([killIn('decideAutoscaling', kind), killIn('provisionMachine', kind)]);
  const request: AutoscaleInput = { cluster: identity, host, decision: decided.id, decided };
  const carriedOut: Promise<AutoscaleResult> = env().client.workflow.execute(workflowTypes.autoscale, {
    workflowId: `${clusterWorkflowId(cluster)}/autoscaler`,
    taskQueue: hostTaskQueue(host),
    args: [request],
  });
  expect(await Promise.race([carriedOut, world.worker.broken])).toEqual({ changes: [change] });

  const grown = await untilAnswered(world, cluster, (now) => operationEnded(now) && workers(now).length > size);
  expect(world.worker.struck.map(({ subject }) => subject)).toEqual(['decideAutoscaling', 'provisionMachine']);
  expect(grown.operations.filter(({ actor }) => actor === autoscaler).map(({ verb, phase }) => `${verb} ${phase}`)).toEqual(
    Array.from({ length: size }, () => 'scale Succeeded'),
  );
  expect((await readHeld(world.simulator, identity.uid)).machines.map(({ name }) => name).toSorted()).toEqual(
    grown.machines.map(({ name }) => name).toSorted(),
  );
  expect(await ledger.list(identity.uid)).toHaveLength(size);
  expect(await ledger.find(identity.uid, decided.id)).toEqual(decided);
  return workers(grown);
}
