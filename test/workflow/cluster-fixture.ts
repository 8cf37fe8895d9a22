import { setTimeout as delay } from 'node:timers/promises';
import type { TestWorkflowEnvironment } from '@temporalio/testing';
import { isGrpcDeadlineError, ServiceError, WithStartWorkflowOperation, type WorkflowHandle } from '@temporalio/client';
import type { WorkerOptions } from '@temporalio/worker';
import { expect } from 'vitest';
import { createStepLookup } from '../../activities/temporal/lookups.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { generateManifest } from '../../api/generate/manifest.ts';
import { parseManifest } from '../../api/read/parse-manifest.ts';
import { deliverUpdate, type Delivery } from '../../client/temporal/deliver-update.ts';
import { currentOperation, type ClusterState } from '../../domain/state/cluster-state.ts';
import type { MachineRole } from '../../domain/state/machine.ts';
import { isOpen, type OnFailure, type Operation } from '../../domain/state/operation.ts';
import type { Owner } from '../../domain/state/owner.ts';
import type { clusterWorkflow } from '../../workflows/cluster/cluster.ts';
import { createControlWorker, createHostWorkers } from '../../workers/host-workers.ts';
import { controlTaskQueue } from '../../workflows/contracts/contracts.ts';
import type { CommandAccepted, RefusalType } from '../../domain/commands/command.ts';
import type { CommandName, Requests } from '../../domain/commands/commands.ts';
import { clusterQuery, clusterWorkflowId, commandUpdate } from '../../workflows/contracts/messages.ts';
import { isFull } from '../how-many.ts';
import type { FakeWorld } from './fake-activities.ts';
import { peekState } from './sandbox.ts';
import { workflowBundle } from './workflow-bundle.ts';

/** Values of `continueAsNewEveryPass` that tests run with. Only the full run includes true. */
export const everyPassToo = isFull ? [false, true] : [false];

export function desiredCluster(name: string, controlPlanes: number, workers: number): DesiredCluster {
  const manifest = generateManifest({
    name,
    kubernetesVersion: 'v1.34.4',
    controlPlaneMachineCount: controlPlanes,
    workerMachineCount: workers,
  });
  const parsed = parseManifest(manifest);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  return parsed.cluster;
}

/** Options of every worker that serves the namespace of a test file. */
export function workerOptions(env: TestWorkflowEnvironment): Omit<WorkerOptions, 'taskQueue'> {
  return {
    connection: env.nativeConnection,
    namespace: env.client.options.namespace,
    shutdownGraceTime: '1 second',
    // Debug mode runs workflows in the test's own thread. A separate thread takes longer to start than most tests last, and its tasks time
    // out after five seconds.
    debugMode: true,
    // A fixed build ID, because each worker would otherwise hash the whole bundle.
    buildId: 'test',
    // Fewer pollers than the default of ten, because each test starts four workers.
    maxConcurrentWorkflowTaskPolls: 4,
    maxConcurrentActivityTaskPolls: 2,
  };
}

/** Runs `work` with a worker for each task queue. Each has all workflows, as in the real process. */
export async function withWorkers<T>(env: TestWorkflowEnvironment, world: FakeWorld, work: () => Promise<T>): Promise<T> {
  const common = {
    ...workerOptions(env),
    // Frequent heartbeats make tests faster, because activities learn of a cancellation only then. The real worker sends one a second.
    maxHeartbeatThrottleInterval: '300 milliseconds',
    defaultHeartbeatThrottleInterval: '300 milliseconds',
  } as const;
  // Looks up the outcome of steps in Temporal, as the real worker does.
  world.lookUp ??= createStepLookup(env.client.workflow);
  return runWorkers(common, world, work);
}

/** Runs `work` with the Temporal workers of one Slipway process: the control queue's worker, and those of the host "local". */
export async function runWorkers<T>(
  common: Omit<WorkerOptions, 'taskQueue'>,
  activities: { readonly control: object; readonly host: object },
  work: () => Promise<T>,
): Promise<T> {
  const workflows = { workflowBundle: workflowBundle() };
  const control = await createControlWorker({ ...common, ...workflows }, activities);
  const host = await createHostWorkers(common, { ...workflows, host: 'local', activities: activities.host });
  return [control, ...host].reduce((inner, worker) => () => worker.runUntil(inner), work)();
}

export async function applyCluster(
  env: TestWorkflowEnvironment,
  desired: DesiredCluster,
  options: { readonly onFailure?: OnFailure; readonly continueAsNewEveryPass?: boolean } = {},
): Promise<CommandAccepted> {
  const { onFailure = 'block', continueAsNewEveryPass = false } = options;
  const placement = { installation: 'test', uid: `uid-${desired.name}`, host: 'local' };
  return sendApply(env, { desired, placement, onFailure }, { continueAsNewEveryPass });
}

/** Sends `apply` as the actor "tester", and starts the cluster's workflow if it is not running. */
export function sendApply(
  env: TestWorkflowEnvironment,
  request: Omit<Requests['apply'], 'actor'>,
  options: { readonly continueAsNewEveryPass?: boolean } = {},
): Promise<CommandAccepted> {
  const { name } = request.desired;
  return deliverTo(clusterHandle(env, name), (updateId) =>
    env.client.workflow.executeUpdateWithStart(commandUpdate('apply'), {
      startWorkflowOperation: new WithStartWorkflowOperation('clusterWorkflow', {
        workflowId: clusterWorkflowId(name),
        taskQueue: controlTaskQueue,
        args: [{ name, ...options }],
        workflowIdConflictPolicy: 'USE_EXISTING',
      }),
      args: [{ ...request, actor: 'tester' }],
      updateId,
    }),
  );
}

export function clusterHandle(env: TestWorkflowEnvironment, name: string): WorkflowHandle<typeof clusterWorkflow> {
  return env.client.workflow.getHandle<typeof clusterWorkflow>(clusterWorkflowId(name));
}

/** Sends an update as the CLI does: again, if Temporal loses it while the workflow continues as new. */
export function deliverTo(handle: WorkflowHandle, send: Delivery<CommandAccepted>['send']): Promise<CommandAccepted> {
  const goesOn = async () => ['RUNNING', 'TERMINATED'].includes((await handle.describe()).status.name);
  // An update that times out is not sent again, so that a test's own deadline holds.
  return deliverUpdate({ send, isOpen: goesOn, hasWorker: async () => false });
}

/** Returns a function that sends commands to a cluster's workflow as the actor "tester". */
export function sendTo(handle: WorkflowHandle) {
  return <Name extends CommandName>(command: Name, request: Omit<Requests[Name], 'actor'>) =>
    deliverTo(handle, (updateId) =>
      handle.executeUpdate<CommandAccepted, [unknown]>(command, { args: [{ actor: 'tester', ...request }], updateId }),
    );
}

/** Time without any change after which a test gives up, long enough for a slow machine. */
const quietMs = 5 * 60_000;

/**
 * Polls the cluster's workflow until `done`. If nothing changes any more, throws an error with the last state.
 * @param first runs before each poll
 */
export async function untilState(
  env: TestWorkflowEnvironment,
  name: string,
  done: (state: ClusterState) => boolean,
  first?: () => Promise<void>,
): Promise<ClusterState> {
  let [version, changedAt] = [-1, Date.now()];
  for (;;) {
    await first?.();
    const askedAt = Date.now();
    // Peeks at the workflow's state in memory first, because Temporal queries are slow. A query only confirms the awaited state.
    const peeked = peekState(name);
    const state = peeked === undefined || done(peeked) ? await clusterHandle(env, name).query(clusterQuery).catch(ignoreLate) : peeked;
    if (state !== undefined && state !== peeked && done(state)) return state;
    if (state !== undefined && state.version !== version) [version, changedAt] = [state.version, Date.now()];
    if (Date.now() - changedAt > quietMs) throw new Error(`cluster ${name} did not get there: ${JSON.stringify(state, undefined, 1)}`);
    // Polls less often after a slow answer, because on a busy machine queries take CPU time from the workflow under test.
    await delay(Math.min(100 + 4 * (Date.now() - askedAt), 1000));
  }
}

/** Ignores the timeout of a query, which the server sends if a busy worker does not answer within ten seconds. */
function ignoreLate(error: unknown): undefined {
  if (!(error instanceof ServiceError && isGrpcDeadlineError(error.cause))) throw error;
}

export function operationEnded(state: ClusterState): boolean {
  const operation = currentOperation(state);
  return operation !== undefined && !isOpen(operation);
}

export function hasEnded(operationId: string): (state: ClusterState) => boolean {
  return ({ operations }) => operations.some((operation) => operation.id === operationId && !isOpen(operation));
}

/** Reference to the only MachineDeployment of a generated test cluster. */
export const poolOf = (cluster: string): Owner => ({ role: 'worker', name: `${cluster}-md-0` });

/** Returns the names of a cluster's control-plane Machines or of its workers. */
export function namesOf({ machines }: ClusterState, role: MachineRole): readonly string[] {
  return machines.filter((machine) => machine.role === role).map(({ name }) => name);
}

/** Returns the Machines of a control plane or MachineDeployment. */
export function ownedBy({ machines }: ClusterState, owner: string): ClusterState['machines'] {
  return machines.filter((machine) => machine.owner === owner);
}

/** Returns the current operation, and throws an error if there is none. */
export function operationOf(state: ClusterState): Operation {
  const operation = currentOperation(state);
  if (operation === undefined) throw new Error(`cluster ${state.identity.name} has no operation`);
  return operation;
}

export function isBlocked(state: ClusterState): boolean {
  return currentOperation(state)?.phase === 'Blocked';
}

/** Returns how often an activity was called, for one Machine or for all. */
export function countCalls(world: FakeWorld, activity: string, machine?: string): number {
  return world.calls.filter((call) => call.activity === activity && (machine === undefined || call.machine === machine)).length;
}

/** Returns the indexes of an activity's calls among all recorded activity calls, so that tests can check their order. */
export function positions(world: FakeWorld, activity: string): readonly number[] {
  return world.calls.flatMap((call, index) => (call.activity === activity ? [index] : []));
}

/** Matches the error that the caller of a refused update gets. */
export function refusedAs(type: RefusalType, message = ''): { readonly cause: unknown } {
  return { cause: expect.objectContaining({ type, message: expect.stringContaining(message) }) };
}
