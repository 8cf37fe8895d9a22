import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { CommandName, Requests } from '../../domain/commands/commands.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { controlTaskQueue, workflowTypes } from '../../workflows/contracts/contracts.ts';
import { clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import {
  applyCluster,
  clusterHandle,
  desiredCluster,
  hasEnded,
  operationEnded,
  sendTo,
  untilState,
  withWorkers,
} from './cluster-fixture.ts';
import { createFakeWorld, type FakeWorld } from './fake-activities.ts';
import { createSimulatedWorld } from './simulated-world.ts';
import { useTemporal } from './temporal.ts';

/** Cached JSON states of newly created clusters, by cluster size. Tests share them, because a create takes longer than most tests. */
const createdStates = new Map<string, string>();
const placeholder = 'name-of-the-cluster';

type Start = { readonly world?: FakeWorld; readonly continueAsNewEveryPass?: boolean };

/** Creates a Temporal namespace for a test file, and returns helpers that create, change and watch clusters in it. */
export function useClusters(options: Parameters<typeof useTemporal>[0] = {}) {
  const { env, ask } = useTemporal(options);
  const handleOf = (name: string) => clusterHandle(env(), name);
  const until = (name: string, done: (state: ClusterState) => boolean) => untilState(env(), name, done);
  /** Waits for the end of the operation with this ID, or of all operations. */
  const untilEnded = (name: string, operationId?: string) =>
    until(name, operationId === undefined ? operationEnded : hasEnded(operationId));
  const apply = (desired: DesiredCluster, how?: Parameters<typeof applyCluster>[2]) => applyCluster(env(), desired, how);
  /** Applies a manifest to a cluster whose activities are fake, and returns the cluster's state after the operation has ended. */
  const create = async (...what: Parameters<typeof apply>) => untilEnded(what[0].name, (await apply(...what)).operationId);
  const startWorld = (world = createFakeWorld()) => keepWorking(world, (work) => withWorkers(env(), world, work));

  async function startWithCluster(name: string, controlPlanes: number, workers: number, how: Start = {}) {
    const { world = createFakeWorld(), continueAsNewEveryPass = false } = how;
    const size = `${controlPlanes}+${workers}`;
    const json =
      createdStates.get(size) ??
      (await withWorkers(env(), createFakeWorld(), async () => {
        const created = await create(desiredCluster(placeholder, controlPlanes, workers));
        await handleOf(placeholder).terminate('only its state is needed');
        return JSON.stringify(created);
      }));
    createdStates.set(size, json);
    const state: ClusterState = JSON.parse(json.replaceAll(placeholder, name));
    await env().client.workflow.start(workflowTypes.cluster, {
      workflowId: clusterWorkflowId(name),
      taskQueue: controlTaskQueue,
      args: [{ name, state, continueAsNewEveryPass }],
    });
    return Object.assign(await startWorld(world), { created: state });
  }

  return {
    env,
    ask,
    handleOf,
    until,
    untilEnded,
    apply,
    create,
    /** Sends a command as the actor "tester". */
    send: <Name extends CommandName>(name: string, command: Name, request: Omit<Requests[Name], 'actor'>) =>
      sendTo(handleOf(name))(command, request),
    /** Starts workers with fake activities, for `await using`. */
    startWorld,
    /**
     * Starts Temporal workers with fake activities, and a cluster that already exists in the state `created`. The cluster's workflow starts
     * from that state, so no activity calls of its create are recorded.
     */
    startWithCluster,
    /** Starts a simulator and workers with the product's own activities, for `await using`. */
    startSimulation: async (speed?: number) => {
      const world = await createSimulatedWorld(env(), speed);
      return keepWorking(world, world.withWorkers);
    },
  };
}

/** Keeps the Temporal workers that `run` starts running until the returned object is disposed of. */
async function keepWorking<World extends object>(
  world: World,
  run: (work: () => Promise<void>) => Promise<void>,
): Promise<World & AsyncDisposable> {
  const [started, over] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const working = run(() => {
    started.resolve();
    return over.promise;
  });
  await Promise.race([started.promise, working]);
  return Object.assign(world, {
    [Symbol.asyncDispose]: () => {
      over.resolve();
      return working;
    },
  });
}
