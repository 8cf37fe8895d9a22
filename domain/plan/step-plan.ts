import type { ClusterState } from '../state/cluster-state.ts';
import { operationKind, followsSpecification } from '../state/operation-kinds.ts';
import { runningSteps, type LanePlan, type PlannedSurge, type WantedStep } from '../state/plan-parts.ts';
import type { Operation } from '../state/operation.ts';
import { operationOfOwner, unfinishedOperations, ownerOfStep, machinesByName } from '../state/operations-of.ts';
import { touchesOwner } from '../state/scope.ts';
import { ownerOfControlPlane, ownerOf, type Owner } from '../state/owner.ts';
import { type Wait, isPostponed } from '../state/wait.ts';
import type { PlanFacts } from '../holds/facts.ts';
import { holdLanes } from './hold-lanes.ts';

/**
 * Milliseconds between two checks of a condition that holds up a step. Cluster API waits 15 s (preflight.go), but most conditions pass
 * sooner.
 */
export const recheckEveryMs = 5_000;

/**
 * The planner's decision about what an operation does next.
 * `finished` may still list waits: a paused or unapproved rollout that does not belong to the operation.
 * `observe`: the planner needs facts from the running cluster. The caller reads them and plans again.
 * `stuck`: no step can help, so a person has to decide.
 * `wait` with `recheckMs`: no event reports the end of the wait, so the workflow has to poll.
 */
export type StepPlan = {
  readonly action: 'start' | 'wait' | 'observe' | 'stuck' | 'finished';
  readonly start: readonly WantedStep[];
  /** Surge Machines that rollouts create in addition to the replicas. */
  readonly surge?: readonly PlannedSurge[];
  readonly waiting: readonly Wait[];
  readonly reasons: readonly string[];
  readonly recheckMs?: number;
};

/**
 * Returns one operation's share of what the lanes want and no hold keeps back. The plan's action is `finished` if nothing is left to start,
 * to run or to wait for.
 */
export function toStepPlan(state: ClusterState, operation: Operation, wanted: readonly LanePlan[], facts?: PlanFacts): StepPlan {
  const matters = (owner?: Owner): boolean =>
    owner === undefined || !followsSpecification(operation) || touchesOwner(operation.scope, owner);
  const { start, ...held } = holdLanes(state, operation, wanted, facts);
  const lanes = held.lanes.filter(({ owner }) => matters(owner));
  const waiting = distinct(lanes.flatMap((lane) => lane.waiting).filter((wait) => matters(ownerOfWait(state, wait))));
  const running = runningSteps(state).filter((step) => matters(ownerOfStep(state, step)));
  const surge = lanes.flatMap((lane) => lane.surge ?? []);
  if (start.length > 0 || surge.length > 0) return { action: 'start', start, waiting, reasons: [], ...(surge.length > 0 && { surge }) };
  if (lanes.some(({ needsFacts }) => needsFacts === true)) {
    return { action: 'observe', start: [], waiting, reasons: ["the cluster's current state must be checked first"] };
  }
  const stuck = lanes.flatMap((lane) => lane.stuck ?? []);
  if (stuck.length > 0 && running.length === 0) return { action: 'stuck', start: [], waiting, reasons: stuck };
  if (running.length === 0 && isLeftToOthers(state, operation, waiting)) {
    return { action: 'finished', start: [], waiting, reasons: ['only a rollout remains, and it is held back'] };
  }
  const all = [...waitForSteps(state, running), ...waiting];
  return all.length > 0 ? waitingPlan(all, 'steps are under way') : finished('everything is as desired');
}

export function distinct(waits: readonly Wait[]): readonly Wait[] {
  return [...new Map(waits.map((wait) => [JSON.stringify([wait.subject, wait.role, wait.reasons]), wait])).values()];
}

export function startAll(start: readonly WantedStep[]): LanePlan {
  return { start, waiting: [] };
}

export function waitForSteps(state: ClusterState, running = runningSteps(state)): readonly Wait[] {
  return running.map((step) => ({ subject: step.machine ?? state.identity.name, reasons: [`${step.id} is running`] }));
}

export function finished(reason: string): StepPlan {
  return { action: 'finished', start: [], waiting: [], reasons: [reason] };
}

export function waitingPlan(waiting: readonly Wait[], reason: string): StepPlan {
  const polls = waiting.some(({ recheck }) => recheck);
  return { action: 'wait', start: [], waiting, reasons: [reason], ...(polls && { recheckMs: recheckEveryMs }) };
}

/** True if the operation may finish although rollouts are pending, because they wait for a person, a window or another operation. */
function isLeftToOthers(state: ClusterState, operation: Operation, waiting: readonly Wait[]): boolean {
  if (isRollingOut(operation) || waiting.length === 0) return false;
  if (!waiting.every(({ recheck, cause }) => recheck !== true && cause?.type !== 'operation')) return false;
  return waiting.some(isPostponed) || waiting.every((wait) => isRolledOutByAnother(state, operation, wait));
}

/** True if the wait is that of a pool for its turn, and another operation will roll the pool out. */
function isRolledOutByAnother(state: ClusterState, { id: current }: Operation, { subject: name, role, cause }: Wait): boolean {
  if (cause?.type !== 'turn' || role === undefined) return false;
  // With no operation on the control plane, its rollout is on hold. Whichever operation resumes it will also roll out the waiting
  // MachineDeployments.
  if (operationOfOwner(state, ownerOfControlPlane(state.desired)) === undefined) return true;
  return unfinishedOperations(state).some(
    (operation) => operation.id !== current && isRollingOut(operation) && touchesOwner(operation.scope, { role, name }),
  );
}

/** True if the operation performs a rollout. A Machine replacement counts too if it has taken over a stopped rollout. */
function isRollingOut({ verb, scope }: Operation): boolean {
  const { heldRollout } = operationKind({ verb });
  return (
    heldRollout === 'awaits' || (heldRollout === 'awaits if taken over' && scope?.every(({ machine }) => machine !== undefined) !== true)
  );
}

/** Returns the owner that a wait concerns. Undefined: it concerns the whole cluster. */
function ownerOfWait({ machines }: ClusterState, { subject, role }: Wait): Owner | undefined {
  if (role !== undefined) return { role, name: subject };
  const machine = machinesByName(machines).get(subject);
  return machine === undefined ? undefined : ownerOf(machine);
}
