import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { CommandAccepted } from '../../domain/commands/command.ts';
import type { CommandName, Requests } from '../../domain/commands/commands.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { applyCluster, clusterHandle, hasEnded, operationEnded, untilState, withWorkers } from './cluster-fixture.ts';
import { createFakeWorld } from './fake-activities.ts';
import { createSimulatedWorld } from './simulated-world.ts';
import { useTemporal } from './temporal.ts';

/** Gives a test file a namespace, as `useTemporal` does, and the means to create, change and watch clusters in it. */
export function useClusters(options: Parameters<typeof useTemporal>[0] = {}) {
  const { env, ask } = useTemporal(options);
  const handleOf = (name: string) => clusterHandle(env(), name);
  const until = (name: string, done: (state: ClusterState) => boolean) => untilState(env(), name, done);
  /** Waits for the end of the operation with this ID, or of all operations. */
  const untilEnded = (name: string, operationId?: string) =>
    until(name, operationId === undefined ? operationEnded : hasEnded(operationId));
  const apply = (desired: DesiredCluster, how?: Parameters<typeof applyCluster>[2]) => applyCluster(env(), desired, how);

  return {
    env,
    ask,
    handleOf,
    until,
    untilEnded,
    apply,
    /** Applies a manifest over fake activities, and returns the state after its operation. */
    create: async (...what: Parameters<typeof apply>) => untilEnded(what[0].name, (await apply(...what)).operationId),
    /** Sends a command as the actor "tester". */
    send: <Name extends CommandName>(name: string, command: Name, request: Omit<Requests[Name], 'actor'>) =>
      handleOf(name).executeUpdate<CommandAccepted, [unknown]>(command, { args: [{ actor: 'tester', ...request }] }),
    /** Starts workers with fake activities, for `await using`. */
    startWorld: (world = createFakeWorld()) => keepWorking(world, (work) => withWorkers(env(), world, work)),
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
