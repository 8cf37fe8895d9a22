import { existsSync, readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { MockActivityEnvironment, type TestWorkflowEnvironment } from '@temporalio/testing';
import type { WorkerOptions } from '@temporalio/worker';
import { onTestFinished } from 'vitest';
import { z } from 'zod';
import type { AlertTaker } from '../../activities/alerts/take-alerts.ts';
import { createInventory, type Inventory } from '../../activities/hosts/inventory.ts';
import type { createPlanActivities } from '../../activities/entry/plan-activities.ts';
import { createSimulatedWorkloadCluster } from '../../activities/simulator/workload-cluster.ts';
import { unlockStore } from '../../activities/store/unlock-store.ts';
import type { ControlPlaneWatch } from '../../activities/watch/watch-control-planes.ts';
import { createSimulatorClient, type SimulatorClient } from '../../activities/simulator/client.ts';
import { defined } from '../../api/defined.ts';
import type { DeliveredObject } from '../../api/delivered-objects.ts';
import { parseManifest } from '../../api/read/parse-manifest.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import type { Operation, RequestOf } from '../../simulator/protocol.ts';
import { ActivityGuard } from '../../workers/activity-interceptor.ts';
import { directoryAddress } from '../../api/store-address.ts';
import { composeActivities } from '../../workers/dependencies.ts';
import type { CommandAccepted } from '../../domain/commands/command.ts';
import { startSimulator } from '../start-simulator.ts';
import { hasEnded, runWorkers, sendApply, untilState, workerOptions } from './cluster-fixture.ts';
import { anyAnswer, unlessItHangs } from './simulator-calls.ts';
import { runRequest } from './temporal.ts';
import type { WorkflowKeeper } from '../../activities/continuation/workflow-keeper.ts';
import { createClusterSecrets, type ClusterSecrets } from '../../activities/store/cluster-secrets.ts';
import { createClusterRecords, type ClusterRecords } from '../../activities/store/cluster-records.ts';

const example = fileURLToPath(new URL('../../examples/in-memory.yaml', import.meta.url));
/** Folder for stores. It is in memory where possible, because the store waits for the disk at each write. */
const inMemory = existsSync('/dev/shm') ? '/dev/shm' : tmpdir();

export type SimulatedWorld = {
  readonly folder: string;
  readonly client: SimulatorClient;
  /** Health checks of the simulated control planes. They run only when the test calls them. */
  readonly watch: ControlPlaneWatch;
  /** Reads the Nodes' Leases once, and starts the fences that are due. */
  readonly lookAtLeases: () => Promise<void>;
  /** Moves the clock of the worker's activities forward. The clocks of Temporal and of the simulator stay. */
  readonly skip: (milliseconds: number) => void;
  /** Continues clusters and fleets from the store. It makes no round by itself. */
  readonly keeper: WorkflowKeeper;
  readonly records: ClusterRecords;
  /** Opens the clusters' secrets in the worker's store. */
  readonly openSecrets: () => Promise<ClusterSecrets>;
  /** Opens the inventory of hosts in the worker's store. */
  readonly openInventory: () => Promise<Inventory>;
  /** Runs health checks as a worker does, until `done`. */
  readonly lookUntil: (name: string, done: (state: ClusterState) => boolean) => Promise<ClusterState>;
  /** Runs the planner's observation outside of a workflow. */
  readonly observePlanFacts: ReturnType<typeof createPlanActivities>['observePlanFacts'];
  /** Receives alerts as from Alertmanager. */
  readonly takeAlerts: AlertTaker;
  /** Runs `work` with a worker for each task queue and the product's own activities. */
  readonly withWorkers: <T>(work: () => Promise<T>) => Promise<T>;
  /** Admits and applies a manifest as the CLI does. */
  readonly apply: (desired: DesiredCluster) => Promise<CommandAccepted>;
  /** Applies a manifest, and returns the state after its operation. */
  readonly create: (desired: DesiredCluster) => Promise<ClusterState>;
  /** Calls an operation of the simulator, and returns its answer without validating it. */
  readonly call: <O extends Operation>(operation: O, request: RequestOf<O>) => Promise<unknown>;
  /** Makes an operation of the simulator fail or hang until `heal`. A second fault of one operation replaces the first. */
  readonly fail: (uid: string, operation: string, message: string, machine?: string) => Promise<unknown>;
  readonly hang: (uid: string, operation: string) => Promise<unknown>;
  readonly heal: (uid: string) => Promise<unknown>;
  readonly power: (uid: string, machine: string, on: boolean) => Promise<unknown>;
  /** Writes a key to etcd, with itself as its value. */
  readonly write: (uid: string, key: string) => Promise<unknown>;
  /** Returns the simulator's state of the cluster with this UID; undefined if it has none. */
  readonly read: (uid: string) => Promise<z.output<typeof simulatedCluster>>;
};

const simulatedCluster = z.looseObject({
  machines: z.array(z.looseObject({ name: z.string(), role: z.string(), power: z.object({ on: z.boolean() }) })),
  nodes: z.array(z.looseObject({ name: z.string(), ready: z.string(), labels: z.record(z.string(), z.string()) })),
  etcd: z.looseObject({
    values: z.record(z.string(), z.string()),
    membersEver: z.number(),
    members: z.array(z.looseObject({ id: z.string(), name: z.string(), learner: z.boolean() })),
  }),
  workloads: z.looseObject({ applied: z.array(z.string()) }),
});

/**
 * Starts a simulator, a store and the real activities. If `beside` names an existing fixture, the new one shares its simulator and backups,
 * and has only its own store.
 */
export async function createSimulatedWorld(
  env: TestWorkflowEnvironment,
  speed = 100,
  beside?: Pick<SimulatedWorld, 'folder'>,
): Promise<SimulatedWorld> {
  const folder = await mkdtemp(join(inMemory, 'slipway-simulated-'));
  const shared = beside?.folder ?? folder;
  const accessFile = join(shared, 'simulator-access.json');
  if (beside === undefined) onTestFinished(await startSimulator(accessFile, speed));
  const client = createSimulatorClient({ accessFile });
  const config = {
    store: directoryAddress(join(folder, 'store')),
    storeKey: { kind: 'file', path: join(folder, 'key.json'), create: true },
    host: 'local',
    identity: 'test',
    simulatorAccess: accessFile,
    backups: { kind: 'directory', path: join(shared, 'backups'), create: true },
  } as const;
  let skippedMs = 0;
  const activities = await composeActivities({ config, client: env.client, now: () => Date.now() + skippedMs });
  onTestFinished(async () => {
    await activities.close();
    client.close();
    await rm(folder, { recursive: true, force: true });
  });
  const call: SimulatedWorld['call'] = (operation, request) => client.call(operation, request, anyAnswer());
  const addFault = (cluster: string, operation: string, fault: Pick<RequestOf<'control/addFault'>, 'effect' | 'machine'>) =>
    call('control/addFault', { cluster, id: operation, operation, times: 'always', ...fault });
  return {
    folder,
    client,
    watch: activities.watch,
    lookAtLeases: () => activities.leases.look(unlessItHangs()),
    skip: (milliseconds) => void (skippedMs += milliseconds),
    keeper: activities.keeper,
    records: createClusterRecords(activities.store),
    openSecrets: async () => createClusterSecrets({ store: activities.store, box: await unlockStore(activities.store, config.storeKey) }),
    openInventory: async () => createInventory({ store: activities.store, box: await unlockStore(activities.store, config.storeKey) }),
    lookUntil: (name, done) =>
      untilState(env, name, done, async () => {
        const startedAt = Date.now();
        await activities.watch.look(AbortSignal.timeout(60_000));
        // Pauses between health checks, so that an etcd election is not mistaken for a lasting failure. The pause is longer on a busy
        // machine, where the checks take CPU time from the workflow under test.
        await delay(Math.min(200 + 4 * (Date.now() - startedAt), 1500));
      }),
    observePlanFacts: (request) => new MockActivityEnvironment().run(activities.control.observePlanFacts, request),
    takeAlerts: activities.takeAlerts,
    withWorkers: async (work) => {
      const common = {
        ...workerOptions(env),
        interceptors: { activity: [(context) => ({ inbound: new ActivityGuard(context) })] },
      } satisfies Partial<WorkerOptions>;
      return runWorkers(common, activities, work);
    },
    apply: (desired) => applyDesired(env, desired),
    create: async (desired) => untilState(env, desired.name, hasEnded((await applyDesired(env, desired)).operationId)),
    call,
    fail: (uid, operation, message, machine) => addFault(uid, operation, { effect: { kind: 'fail', message }, ...defined({ machine }) }),
    hang: (uid, operation) => addFault(uid, operation, { effect: { kind: 'hang' } }),
    heal: (cluster) => call('control/clearFaults', { cluster }),
    power: (cluster, machine, on) => call('control/setPower', { cluster, machine, on }),
    write: (cluster, key) => call('control/write', { cluster, key, value: key }),
    read: (uid) => client.call('control/read', { cluster: uid }, { signal: unlessItHangs(), answer: simulatedCluster }),
  };
}

/** Returns the cluster of examples/in-memory.yaml with the given name and size. */
export function simulatedDesired(name: string, controlPlanes = 3, workers = 3): DesiredCluster {
  const manifest = readFileSync(example, 'utf8')
    .replaceAll('in-memory', name)
    .replace(/replicas: 3\n {2}version/, `replicas: ${controlPlanes}\n  version`)
    .replace(/replicas: 3\n {2}selector/, `replicas: ${workers}\n  selector`);
  const parsed = parseManifest(manifest);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return parsed.cluster;
}

/** Admits and applies a manifest as the CLI does, with sealed secrets. */
export async function applyDesired(
  env: TestWorkflowEnvironment,
  desired: DesiredCluster,
  options: { readonly continueAsNewEveryPass?: boolean } = {},
): Promise<CommandAccepted> {
  const admitted = await runRequest(env, 'admitCluster', { desired });
  return sendApply(env, { ...admitted, onFailure: 'block' }, options);
}

/** Changes the Machine template of these pools, or of all. */
export function withChangedPools(desired: DesiredCluster, names = desired.machineDeployments.map(({ name }) => name)): DesiredCluster {
  const machineDeployments = desired.machineDeployments.map((pool) =>
    names.includes(pool.name) ? { ...pool, nodeRegistration: { ...pool.nodeRegistration, kubeletExtraArgs: { 'max-pods': '99' } } } : pool,
  );
  return { ...desired, machineDeployments };
}

/** A simulated cluster with two MachineDeployments: "one" with one worker, and "other" with `others` workers. */
export function twoPools(name: string, controlPlanes = 1, others = 1): DesiredCluster {
  const desired = simulatedDesired(name, controlPlanes, 1);
  const machineDeployments = desired.machineDeployments.flatMap((pool) => [
    { ...pool, name: 'one' },
    { ...pool, name: 'other', replicas: others },
  ]);
  return { ...desired, machineDeployments };
}

/** Applies Kubernetes objects to a simulated cluster, as a user would with kubectl. */
export const applyObjects = ({ client }: SimulatedWorld, clusterUid: string, ...objects: readonly DeliveredObject[]) =>
  createSimulatedWorkloadCluster(client).apply({ clusterUid, server: '' }, objects, unlessItHangs());
