import { currentOperation, type ClusterState } from '../state/cluster-state.ts';
import { plannedOperations, operationOfOwner, runningStepsOf, unfinishedOperations, machinesByName } from '../state/operations-of.ts';
import { withoutSurgeIfNoHosts } from '../rollout/spare-hosts.ts';
import type { Wait } from '../state/wait.ts';
import type { PlanFacts } from '../holds/facts.ts';
import { planStages } from './plan-stages.ts';
import { waitingPlan, finished, type StepPlan, distinct, waitForSteps } from './step-plan.ts';
import { type Operation, isDeleting } from '../state/operation.ts';
import { type Work, waitOf } from '../holds/hold.ts';
import { findHold } from '../holds/holds.ts';
import { followsSpecification, hasStage, hasRank, operationKind } from '../state/operation-kinds.ts';
import { isMaintenanceStep, runningMaintenanceStep } from '../state/maintenance.ts';
import { isStaying } from '../state/machine.ts';
import { machinesOf, findDesired, type Owner } from '../state/owner.ts';
import { remediationOf } from '../state/remediation.ts';
import { touchesOwner } from '../state/scope.ts';
import type { Purpose } from '../state/plan-parts.ts';

/** Next steps of a cluster, for all its operations together. */
export type ClusterStepPlan = StepPlan & {
  /** Plan of each unfinished operation, by ID. */
  readonly operations: ReadonlyMap<string, StepPlan>;
};

/**
 * Plans the next steps of all unfinished operations.
 * @param hostless waits of the control planes and MachineDeployments whose new Machines have no host yet
 */
export function planSteps(state: ClusterState, facts?: PlanFacts, hostless: readonly Wait[] = []): ClusterStepPlan {
  const heeded = { ...state, desired: withoutSurgeIfNoHosts(state) };
  // Plans renewals and defragmentations first, because their steps hold all others.
  const operations = plannedOperations(state).toSorted((a, b) => Number(hasRank(b, 'maintenance')) - Number(hasRank(a, 'maintenance')));
  let maintaining = runningMaintenanceStep(state)?.operation;
  const plans = new Map<string, StepPlan>();
  for (const operation of operations) {
    const wanted = planOperation(heeded, operation, facts);
    const isHeld = operation.phase === 'Running' || (wanted.action === 'start' && maintaining !== undefined);
    const plan = isHeld ? holdOperation(state, operation, wanted, { hostless, ...(wanted.action === 'start' && { maintaining }) }) : wanted;
    if (plan.start.some(isMaintenanceStep)) maintaining ??= operation.id;
    plans.set(operation.id, plan);
  }
  return joinPlans(plans, state);
}

/** If the table holds a whole operation, shows only that wait, and starts only what the table lets through. */
function holdOperation(state: ClusterState, operation: Operation, plan: StepPlan, pass: Pick<Work, 'hostless' | 'maintaining'>): StepPlan {
  const holdOf = (purpose: Purpose) => findHold(state, { ...pass, operation, purpose });
  // Of a change's work, a replacement is the last to be held.
  const wait = holdOf(isDeleting(operation) ? 'deletion' : followsSpecification(operation) ? 'replacement' : 'maintenance');
  if (wait === undefined) return plan;
  const start = plan.start.filter(({ purpose }) => holdOf(purpose) === undefined);
  return { ...waitingPlan([...waitForSteps(state), wait], wait.reasons.join('; ')), ...(start.length > 0 && { action: 'start', start }) };
}

/** @param operations plans of the unfinished operations, by the operations' IDs */
export function joinPlans(operations: ReadonlyMap<string, StepPlan>, state: ClusterState): ClusterStepPlan {
  const plans = [...operations.values()];
  const current = currentOperation(state);
  const idle = finished(current === undefined ? 'no operation' : `operation ${current.id} is ${current.phase}`);
  return { ...(plans.length > 1 ? combinePlans(plans) : (plans[0] ?? idle)), operations };
}

function planOperation(state: ClusterState, operation: Operation, facts: PlanFacts | undefined): StepPlan {
  const { id, phase } = operation;
  if (phase === 'Running') return planReplacement(state, operation) ?? planStages(state, operation, operationKind(operation).stages, facts);
  if (phase === 'Undoing') return planStages(state, operation, ['deletion'], facts);
  if (phase === 'Cancelling') return waitingPlan(waitForSteps(state), 'the operation is being cancelled');
  if (phase !== 'Blocked') return finished(`operation ${id} is ${phase}`);
  const plan = planStages(state, operation, hasStage(operation, 'specification') ? ['specification'] : [], facts);
  // The operation shows its failure. Of its waits, only those of replacements count, which the workflow has to poll.
  const waiting = plan.waiting.filter(({ recheck }) => recheck);
  return plan.action === 'start' || plan.action === 'observe'
    ? { ...plan, waiting }
    : waitingPlan(waiting, 'blocked until a person decides');
}

/** When the plans of concurrent operations are merged, the action that comes first in this list wins. */
const order: readonly StepPlan['action'][] = ['start', 'observe', 'wait', 'stuck', 'finished'];

/** Combines the plans of operations that run side by side into one plan for the cluster, without their waits for each other. */
function combinePlans(plans: readonly StepPlan[]): StepPlan {
  const action = order.find((candidate) => plans.some((plan) => plan.action === candidate)) ?? 'finished';
  const surge = plans.flatMap((plan) => plan.surge ?? []);
  const rechecks = plans.flatMap(({ recheckMs }) => recheckMs ?? []);
  return {
    action,
    start: plans.flatMap(({ start }) => start),
    waiting: distinct(plans.flatMap(({ waiting }) => waiting).filter(({ cause }) => cause?.type !== 'operation')),
    reasons: [...new Set(plans.filter((plan) => plan.action === action).flatMap(({ reasons }) => reasons))],
    ...(surge.length === 0 ? {} : { surge }),
    ...(rechecks.length === 0 ? {} : { recheckMs: Math.min(...rechecks) }),
  };
}

/**
 * Plans the restart or replacement of a Machine whose control plane or MachineDeployment is being changed by another operation. That
 * operation does the work, so this plan only waits for the result. Undefined: there is no such operation.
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
 * True if a restarted Machine is healthy again while another operation changes its control plane or MachineDeployment. The restart then
 * ends at once, because the other operation may wait a long time for a person.
 */
function isRestartOver(state: ClusterState, operation: Operation): boolean {
  const { id, scope = [] } = operation;
  const recovered = new Set((state.remediations ?? []).flatMap((each) => (each.phase === 'Recovered' ? each.operation : [])));
  if (!recovered.has(id) || runningStepsOf(state, operation).length > 0) return false;
  return unfinishedOperations(state).some((other) => !recovered.has(other.id) && scope.some((part) => touchesOwner(other.scope, part)));
}

function waitForAnother(state: ClusterState, name: string, owner: Owner, other: Operation): readonly Wait[] {
  const cause = { type: 'operation', id: other.id } as const;
  // An operation that has successfully restarted a Machine ends first. If it ended together with the waiting operation, neither would
  // remove a surplus Machine.
  if (other.phase === 'Running' && isRestartOver(state, other)) return [waitOf(owner, cause, `${other.id} ends first`)];
  const machine = machinesByName(state.machines).get(name);
  if (machine !== undefined) {
    if (isStaying(machine) && remediationOf(state, name) === undefined) return [];
    return [{ subject: name, reasons: [`it is ${isStaying(machine) ? 'remediated' : 'removed'} while ${other.id} is open`], cause }];
  }
  const serving = machinesOf(state.machines, owner).filter((each) => isStaying(each) && each.phase === 'Running');
  const isWhole = serving.length >= (findDesired(state.desired, owner)?.replicas ?? 0);
  return isWhole ? [] : [waitOf(owner, cause, `the Machine's replacement is created while ${other.id} is open`)];
}
