import type { ClusterState } from '../state/cluster-state.ts';
import { controlPlanesOf, type Machine } from '../state/machine.ts';
import { once } from '../state/once.ts';
import { runningSteps, type PlannedStep } from '../state/plan-parts.ts';
import type { Step, StepReport } from '../state/step.ts';
import { joinPlans, type ClusterStepPlan } from './plan-steps.ts';

/**
 * Maximum number of steps on worker Machines that run at the same time; one Temporal worker handles that many. Each step that ends sends up
 * to two events to the cluster workflow, and if more than a hundred arrive during one workflow task, Temporal's server restarts the task
 * again and again.
 */
export const workersAtOnce = 40;

/**
 * Limits the plan of a cluster to the steps that may start now. The limit counts the steps of all operations together.
 */
export function withinRoom(state: ClusterState, plan: ClusterStepPlan): ClusterStepPlan {
  const begun = new Set(beginAtOnce(state, plan.start));
  if (begun.size === plan.start.length) return plan;
  const operations = [...plan.operations].map(([id, own]) => [id, { ...own, start: own.start.filter((step) => begun.has(step)) }] as const);
  return joinPlans(new Map(operations), state);
}

/**
 * Selects the planned steps that start now, within the limit on concurrent steps on worker Machines. Prefers joins to the creation of
 * Machines, so that few Machines are half finished. The rest starts later in batches, because every start saves the whole cluster's record
 * to the store.
 */
export function beginAtOnce(state: ClusterState, start: readonly PlannedStep[]): readonly PlannedStep[] {
  const room = roomOnWorkers(state);
  const many = start.filter((step) => isOnWorker(state, step));
  if (many.length <= room) return start;
  const joinsFirst = many.toSorted((a, b) => Number(a.kind === 'ProvisionMachine') - Number(b.kind === 'ProvisionMachine'));
  const chosen = new Set(isWorthwhile(room) ? joinsFirst.slice(0, room) : []);
  return start.filter((step) => !isOnWorker(state, step) || chosen.has(step));
}

/**
 * True if the cluster workflow need not plan again after this report: a step on a worker Machine has succeeded, but too many others still
 * run to start another batch. This saves time in large clusters, because each plan examines all Machines.
 */
export function isForLater(state: ClusterState, { stepId, outcome }: StepReport): boolean {
  const room = roomOnWorkers(state);
  if (outcome.kind !== 'done' || isWorthwhile(room)) return false;
  const step = state.steps.find(({ id }) => id === stepId);
  if (step === undefined || !isOnWorker(state, step) || !bringsUp(step)) return false;
  const busy = new Set(runningSteps(state).map(({ machine }) => machine));
  const unstarted = state.machines.filter(
    ({ name, phase, role }) => role === 'worker' && (phase === 'Pending' || phase === 'Provisioned') && !busy.has(name),
  );
  return unstarted.length > room;
}

/**
 * Names of the control-plane Machines. Searching this small set is faster than searching all workers for each report.
 */
const controlPlaneNames = once((machines: readonly Machine[]) => new Set(controlPlanesOf(machines).map(({ name }) => name)));

function isOnWorker({ machines }: ClusterState, { machine }: PlannedStep | Step): boolean {
  return machine !== undefined && !controlPlaneNames(machines).has(machine);
}

function bringsUp({ kind }: Step): boolean {
  return kind === 'ProvisionMachine' || kind === 'JoinWorker';
}

function roomOnWorkers(state: ClusterState): number {
  return workersAtOnce - runningSteps(state).filter((step) => isOnWorker(state, step)).length;
}

function isWorthwhile(room: number): boolean {
  return room >= workersAtOnce / 2;
}
