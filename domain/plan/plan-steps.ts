import { currentOperation, type ClusterState } from '../state/cluster-state.ts';
import { operationOfOwner, plannedOperations, runningStepsOf, unfinishedOperations } from '../state/operations-of.ts';
import { heedSpareHosts } from '../rollout/spare-hosts.ts';
import { controlPlaneWait, runningSteps, type Wait } from '../state/plan-parts.ts';
import type { PlanFacts } from './plan-facts.ts';
import { waitingPlan, finished, recheckEveryMs, toStepPlan, waitForRunning, type StepPlan } from './step-plan.ts';
import { describePause, pauseThatHolds } from '../state/pause-cluster.ts';
import { isRecovering } from '../state/recovery.ts';
import { planRestarts } from '../remediation/plan-restarts.ts';
import { planUncordons } from '../progress/take-back.ts';
import { planLife } from './lifecycle.ts';
import { planPatch } from './plan-patch.ts';
import { planBesideBlocked } from './beside-blocked.ts';
import { isStaying } from '../state/machine.ts';
import type { Operation } from '../state/operation.ts';
import { machinesOf, findDesired, type Owner } from '../state/owner.ts';
import { remediationOf } from '../state/remediation.ts';
import { touchesOwner } from '../state/scope.ts';

/** Next steps of a cluster, for all its operations together. */
export type ClusterStepPlan = StepPlan & {
  /** Plan of each unfinished operation, by ID. */
  readonly operations: ReadonlyMap<string, StepPlan>;
};

/**
 * Plans the next steps of all unfinished operations.
 * @param awaited owners whose new Machines have no host yet. Their operations start nothing, because the planner counts on those Machines.
 */
export function planSteps(state: ClusterState, facts?: PlanFacts, awaited: readonly Wait[] = []): ClusterStepPlan {
  const isHeld = ({ id, phase, verb }: Operation): boolean =>
    phase === 'Running' &&
    verb !== 'delete' &&
    awaited.some(
      ({ subject: name, role = 'worker' }) => state.allocation === undefined || operationOfOwner(state, { role, name })?.id === id,
    );
  const held = waitingPlan([], 'hosts are ordered');
  const heeded = { ...state, desired: heedSpareHosts(state) };
  const planOf = (operation: Operation): StepPlan => (isHeld(operation) ? held : planOperation(heeded, operation, facts));
  return joinPlans(new Map(plannedOperations(state).map((operation) => [operation.id, planOf(operation)])), state);
}

/** @param operations plans of the unfinished operations, by the operations' IDs */
export function joinPlans(operations: ReadonlyMap<string, StepPlan>, state: ClusterState): ClusterStepPlan {
  return { ...together([...operations.values()], state), operations };
}

/** Actions by precedence: the combined plan has the first of these that any operation has. */
const order: readonly StepPlan['action'][] = ['start', 'observe', 'wait', 'stuck', 'finished'];

function together(plans: readonly StepPlan[], state: ClusterState): StepPlan {
  const [only, ...others] = plans;
  const current = currentOperation(state);
  if (only === undefined) return finished(current === undefined ? 'no operation' : `operation ${current.id} is ${current.phase}`);
  if (others.length === 0) return only;
  const action = order.find((candidate) => plans.some((plan) => plan.action === candidate)) ?? 'finished';
  const surge = plans.flatMap((plan) => plan.surge ?? []);
  const rechecks = plans.flatMap(({ recheckMs }) => recheckMs ?? []);
  return {
    action,
    start: plans.flatMap(({ start }) => start),
    waiting: withoutRepeated(plans.flatMap(({ waiting }) => waiting)),
    reasons: [...new Set(plans.filter((plan) => plan.action === action).flatMap(({ reasons }) => reasons))],
    ...(surge.length === 0 ? {} : { surge }),
    ...(rechecks.length === 0 ? {} : { recheckMs: Math.min(...rechecks) }),
  };
}

/**
 * Returns what the cluster as a whole waits for: the waits of its operations, without duplicates and without their waits for each other.
 */
function withoutRepeated(waits: readonly Wait[]): readonly Wait[] {
  const once = new Map(
    waits.filter(({ operation }) => operation === undefined).map((wait) => [JSON.stringify([wait.subject, wait.role, wait.reasons]), wait]),
  );
  return [...once.values()];
}

/**
 * Plans the next steps of one operation. Steps that do not affect etcd's quorum run in parallel. Changes of etcd's membership run one at a
 * time, because etcd allows a single learner.
 */
function planOperation(state: ClusterState, operation: Operation, facts: PlanFacts | undefined): StepPlan {
  switch (operation.phase) {
    case 'Running':
      if (operation.verb === 'delete') return planDelete(state, operation);
      if (operation.verb === 'patch') return waitWhilePaused(state, operation) ?? planPatch(state, operation, facts);
      return (
        waitWhilePaused(state, operation) ??
        waitWhileQuorumLost(state, operation) ??
        planReplacement(state, operation) ??
        planLife(state, operation, facts)
      );
    case 'Undoing':
      return planDelete(state, operation);
    case 'Cancelling':
      return waitingPlan(waitForRunning(state), 'the operation is being cancelled');
    case 'Blocked':
      return planWhileBlocked(state, operation, facts);
    case 'Cancelled':
    case 'Undone':
    case 'Failed':
    case 'Superseded':
    case 'Succeeded':
      return finished(`operation ${operation.id} is ${operation.phase}`);
  }
}

/** Plans the restarts and replacements of Machines that continue while the operation is Blocked and waits for a person. */
function planWhileBlocked(state: ClusterState, operation: Operation, facts: PlanFacts | undefined): StepPlan {
  const replacements = planBesideBlocked(state, operation, facts);
  const uncordons = planUncordons(state).filter(
    ({ kind, machine }) => !state.steps.some((step) => step.kind === kind && step.machine === machine && step.state === 'Blocked'),
  );
  const start = [...planRestarts(state, operation).start, ...(state.paused === undefined ? uncordons : [])];
  if (replacements === undefined && start.length > 0) return toStepPlan(state, operation, { start });
  if (replacements === undefined) return waitingPlan([], 'blocked until a person decides');
  return toStepPlan(state, operation, { start: [...start, ...replacements.start], waiting: replacements.waiting, lanes: [replacements] });
}

/** Starts nothing while the cluster is paused. Running steps continue to their end. */
function waitWhilePaused(state: ClusterState, operation: Operation): StepPlan | undefined {
  const paused = pauseThatHolds(state, operation);
  if (paused === undefined) return undefined;
  const reason = describePause(paused);
  return waitingPlan([...waitForRunning(state), { subject: state.identity.name, reasons: [reason] }], reason);
}

/**
 * Waits while etcd has no quorum. Only restarts of Machines are allowed then. A recovery is not held up, because it
 * creates new Machines.
 */
function waitWhileQuorumLost(state: ClusterState, operation: Operation): StepPlan | undefined {
  const lost = state.health?.quorumLost;
  if (lost === undefined || isRecovering(state) || operation.verb === 'recover') return undefined;
  const reason = `${lost.message}; no step starts until it is back`;
  const held = controlPlaneWait(state, { reasons: [reason] });
  const restarts = toStepPlan(state, operation, { start: planRestarts(state, operation).start });
  if (restarts.action === 'start') return { ...restarts, waiting: [...restarts.waiting, held] };
  return { ...waitingPlan([...waitForRunning(state), held], reason), recheckMs: recheckEveryMs };
}

function planDelete(state: ClusterState, operation: Operation): StepPlan {
  if (state.steps.some((step) => step.kind === 'DeleteCluster' && step.state === 'Done')) return finished('everything is gone');
  const others = runningSteps(state).filter((step) => step.kind !== 'DeleteCluster');
  if (others.length > 0) return waitingPlan(waitForRunning(state), 'steps that were under way must end first');
  return toStepPlan(state, operation, { start: [{ kind: 'DeleteCluster', reasons: ['deletion of the cluster was requested'] }] });
}

/**
 * Plans an operation that restarts or replaces one Machine while a second operation changes that Machine's owner. The second operation runs
 * the steps; the first only waits until the Machine is healthy or replaced. Undefined: there is no such pair.
 */
function planReplacement(state: ClusterState, operation: Operation): StepPlan | undefined {
  if (isRestartOver(state, operation)) return finished('the restarted Machine is healthy again');
  const waits = (operation.scope ?? []).map(({ machine, ...owner }) => {
    const other = operationOfOwner(state, owner);
    return machine === undefined || other === undefined || other.id === operation.id
      ? undefined
      : waitForAnother(state, machine, owner, other);
  });
  if (waits.length === 0 || waits.includes(undefined)) return undefined;
  const waiting = waits.flatMap((wait) => wait ?? []);
  return waiting.length === 0
    ? finished('the Machine is healthy, or has been replaced')
    : waitingPlan(waiting, "another operation is changing the Machine's control plane or MachineDeployment");
}

/**
 * True if the operation has restarted a Machine that is healthy again, and another operation changes the same owner.
 * Without this check the restart would stay Running until that operation ends, which may wait for a person.
 */
function isRestartOver(state: ClusterState, operation: Operation): boolean {
  const { id, scope = [] } = operation;
  const recovered = new Set((state.remediations ?? []).flatMap((each) => (each.phase === 'Recovered' ? each.operation : [])));
  if (!recovered.has(id) || runningStepsOf(state, operation).length > 0) return false;
  return unfinishedOperations(state).some((other) => !recovered.has(other.id) && scope.some((part) => touchesOwner(other.scope, part)));
}

function waitForAnother(state: ClusterState, machine: string, owner: Owner, other: Operation): readonly Wait[] {
  // Lets an operation whose Machine restart has succeeded end first. If both operations ended together, neither would remove a surplus
  // Machine.
  if (other.phase === 'Running' && isRestartOver(state, other)) {
    return [{ subject: owner.name, role: owner.role, reasons: [`${other.id} ends first`], operation: other.id }];
  }
  const found = state.machines.find(({ name }) => name === machine);
  if (found !== undefined) {
    const isRemediated = isStaying(found);
    if (isRemediated && remediationOf(state, machine) === undefined) return [];
    return [
      { subject: machine, reasons: [`it is ${isRemediated ? 'remediated' : 'removed'} while ${other.id} is open`], operation: other.id },
    ];
  }
  const serving = machinesOf(state.machines, owner).filter((each) => isStaying(each) && each.phase === 'Running');
  if (serving.length >= (findDesired(state.desired, owner)?.replicas ?? 0)) return [];
  return [
    {
      subject: owner.name,
      role: owner.role,
      reasons: [`the Machine's replacement is created while ${other.id} is open`],
      operation: other.id,
    },
  ];
}
