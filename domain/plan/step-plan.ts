import { isBeingUncordoned } from '../progress/cordons.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { operationKind } from '../state/operation-kinds.ts';
import { runningSteps, type LanePlan, type PlannedSurge, type WantedStep } from '../state/plan-parts.ts';
import type { Step } from '../state/step.ts';
import type { Operation } from '../state/operation.ts';
import { operationOfOwner, unfinishedOperations, operationOfStep, ownerOfStep } from '../state/operations-of.ts';
import { touchesOwner } from '../state/scope.ts';
import { ownerOfControlPlane, describeOwner, ownerOf, type Owner } from '../state/owner.ts';
import type { Wait } from '../state/wait.ts';
import { hostUpdates, plannedId } from '../steps/step-kinds.ts';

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
 * Extracts one operation's plan from the plan for the whole cluster. Leaves out steps that are already running, and steps on a Machine that
 * is being patched. The plan's action is `finished` if nothing is left to start, to run or to wait for.
 */
export function toStepPlan(state: ClusterState, operation: Operation, wanted: Pick<Wanted, 'start'> & Partial<Wanted>): StepPlan {
  const { waiting, lanes, running, ...own } = ownShare(state, operation, { waiting: [], lanes: [], ...wanted });
  const ids = new Set(running.map((step) => step.id));
  const patched = running.find(({ kind }) => hostUpdates.includes(kind))?.machine;
  const isFree = (step: WantedStep): boolean =>
    step.purpose === 'power-on' || ((patched === undefined || step.machine !== patched) && !isBeingUncordoned(state, step));
  const start = own.start.filter((step) => !ids.has(plannedId(state.identity.name, step)) && isFree(step));
  const surge = lanes.flatMap((lane) => lane.surge ?? []);
  if (start.length > 0 || surge.length > 0) {
    return { action: 'start', start, waiting, reasons: [], ...(surge.length === 0 ? {} : { surge }) };
  }
  if (lanes.some(({ needsFacts }) => needsFacts === true)) {
    return { action: 'observe', start: [], waiting, reasons: ["the cluster's current state must be checked first"] };
  }
  const soon = waiting.some(({ recheck }) => recheck === true) ? { recheckMs: recheckEveryMs } : {};
  const stuck = lanes.flatMap((lane) => lane.stuck ?? []);
  if (stuck.length > 0 && running.length === 0) return { action: 'stuck', start: [], waiting, reasons: stuck };
  if (running.length === 0 && isLeftToOthers(state, operation, waiting)) {
    return { action: 'finished', start: [], waiting, reasons: ['only a rollout remains, and it is held back'] };
  }
  if (running.length > 0 || waiting.length > 0) {
    return { ...waitingPlan([...waitForSteps(state, running), ...waiting], 'steps are under way'), ...soon };
  }
  return finished('everything is as desired');
}

export function waitForRunning(state: ClusterState): readonly Wait[] {
  return waitForSteps(state, runningSteps(state));
}

function waitForSteps(state: ClusterState, running: readonly Step[]): readonly Wait[] {
  return running.map((step) => ({ subject: step.machine ?? state.identity.name, reasons: [`${step.id} is running`] }));
}

export function finished(reason: string): StepPlan {
  return { action: 'finished', start: [], waiting: [], reasons: [reason] };
}

export function waitingPlan(waiting: readonly Wait[], reason: string): StepPlan {
  return { action: 'wait', start: [], waiting, reasons: [reason] };
}

/** Returns the waiting plan `held` in place of `plan`, but keeps the steps of `plan` that switch on a stopped Machine. */
export function holdBack(plan: StepPlan, held: StepPlan): StepPlan {
  const start = plan.start.filter(({ purpose }) => purpose === 'power-on');
  return start.length === 0 ? held : { ...held, action: 'start', start };
}

/** True if the operation may finish although rollouts are pending, because they wait for a person, a window or another operation. */
function isLeftToOthers(state: ClusterState, operation: Operation, waiting: readonly Wait[]): boolean {
  if (isRollingOut(operation) || waiting.length === 0) return false;
  if (!waiting.every(({ recheck, cause }) => recheck !== true && cause?.type !== 'operation')) return false;
  return (
    waiting.some(({ person, cause }) => person === true || cause?.type === 'window') ||
    waiting.every((wait) => isSeenTo(state, operation, wait))
  );
}

function isSeenTo(state: ClusterState, { id: current }: Operation, { subject: name, role, cause }: Wait): boolean {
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

/** Planned steps and waits of the whole cluster, before they are divided among its operations. */
type Wanted = { readonly start: readonly WantedStep[]; readonly waiting: readonly Wait[]; readonly lanes: readonly LanePlan[] };

/**
 * Selects the steps and waits that belong to one operation. Where another operation is changing the same control plane or
 * MachineDeployment, adds a wait for that operation.
 */
function ownShare(
  state: ClusterState,
  operation: Operation,
  { start, waiting, lanes }: Wanted,
): Wanted & { readonly running: readonly Step[] } {
  const running = runningSteps(state);
  if (operation.scope === undefined && unfinishedOperations(state).length <= 1) return { start, waiting, lanes, running };
  const matters = (owner: Owner | undefined): boolean => owner === undefined || touchesOwner(operation.scope, owner);
  const ofScope = start.filter((step) => matters(ownerOfStep(state, step)));
  const own = new Set(ofScope.filter((step) => operationOfStep(state, step)?.id === operation.id));
  const ownLanes = lanes.filter(({ owner }) => owner === undefined || operationOfOwner(state, owner)?.id === operation.id);
  const others = [
    ...ofScope
      .filter((step) => !own.has(step))
      .map((step) => ({ owner: ownerOfStep(state, step), operation: operationOfStep(state, step) })),
    ...lanes
      .filter((lane) => !ownLanes.includes(lane) && matters(lane.owner) && isUnsettled(lane))
      .flatMap(({ owner }) => (owner === undefined ? [] : { owner, operation: operationOfOwner(state, owner) })),
  ];
  return {
    start: [...own],
    waiting: [...waiting.filter((wait) => matters(ownerOfWait(state, wait))), ...waitForOthers(others)],
    lanes: ownLanes.filter(({ owner }) => matters(owner)),
    running: running.filter((step) => matters(ownerOfStep(state, step))),
  };
}

function isUnsettled({ surge, needsFacts, stuck }: LanePlan): boolean {
  return surge !== undefined || needsFacts === true || stuck !== undefined;
}

/** Returns the owner that a wait concerns. Undefined: it concerns the whole cluster. */
function ownerOfWait({ machines }: ClusterState, { subject, role }: Wait): Owner | undefined {
  if (role !== undefined) return { role, name: subject };
  const machine = machines.find(({ name }) => name === subject);
  return machine === undefined ? undefined : ownerOf(machine);
}

type AtWork = { readonly owner: Owner; readonly operation: Operation | undefined };

function waitForOthers(others: readonly AtWork[]): readonly Wait[] {
  const once = new Map(others.map((other) => [describeOwner(other.owner), other]));
  return [...once.values()].map(({ owner, operation }) => {
    const { id = '', phase } = operation ?? {};
    const reason = phase === 'Running' ? `${id} is changing it` : `it belongs to ${id}, which is ${phase}`;
    return { subject: owner.name, role: owner.role, reasons: [reason], cause: { type: 'operation', id } };
  });
}
