import type { ClusterState } from '../state/cluster-state.ts';
import { controlPlanesOf, type Machine } from '../state/machine.ts';
import { once } from '../state/once.ts';
import { runningSteps, type PlannedStep } from '../state/plan-parts.ts';
import type { Step, StepReport } from '../state/step.ts';
import { joinPlans, type ClusterStepPlan } from './plan-steps.ts';

/**
 * Maximum number of concurrent steps on worker Machines; one Temporal worker can handle that many. Each finished step sends up to two
 * events, and Temporal keeps restarting a workflow task during which more than a hundred arrive.
 */
export const workersAtOnce = 40;

/** Trims a cluster's plan to the limit on concurrent steps, which all its operations share. */
export function withinRoom(state: ClusterState, plan: ClusterStepPlan): ClusterStepPlan {
  const begun = new Set(beginAtOnce(state, plan.start));
  if (begun.size === plan.start.length) return plan;
  const operations = [...plan.operations].map(([id, own]) => [id, { ...own, start: own.start.filter((step) => begun.has(step)) }] as const);
  return joinPlans(new Map(operations), state);
}

/**
 * Selects the steps that start now, within the limit on concurrent steps on worker Machines. Joins go first, so that few Machines are half
 * finished. Other steps start later in batches, because each start saves the whole cluster state.
 */
export function beginAtOnce<Planned extends PlannedStep>(state: ClusterState, start: readonly Planned[]): readonly Planned[] {
  const room = roomOnWorkers(state);
  const many = start.filter((step) => isOnWorker(state, step));
  if (many.length <= room) return start;
  const joinsFirst = many.toSorted((a, b) => Number(a.kind === 'ProvisionMachine') - Number(b.kind === 'ProvisionMachine'));
  const chosen = new Set(isWorthwhile(room) ? joinsFirst.slice(0, room) : []);
  return start.filter((step) => !isOnWorker(state, step) || chosen.has(step));
}

/**
 * True if planning can be skipped after a step has succeeded, because too many steps on worker Machines still run to start more. Planning
 * examines every Machine, so this saves time in large clusters.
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

/** Caches the names of control-plane Machines, because looking up a name there is faster than searching all worker Machines. */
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
