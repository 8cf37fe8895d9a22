import { currentOperation, type ClusterState } from '../state/cluster-state.ts';
import { plannedOperations, operationOfOwner, runningStepsOf, unfinishedOperations } from '../state/operations-of.ts';
import { withoutSurgeIfNoHosts } from '../rollout/spare-hosts.ts';
import type { Wait } from '../state/wait.ts';
import type { PlanFacts } from '../holds/facts.ts';
import { planDelete, planStages } from './plan-stages.ts';
import { waitingPlan, finished, waitForRunning, type StepPlan, distinct } from './step-plan.ts';
import { type Operation, isDeleting } from '../state/operation.ts';
import type { Work } from '../holds/hold.ts';
import { findHold } from '../holds/holds.ts';
import { followsSpecification, hasStage } from '../state/operation-kinds.ts';
import { isMaintenanceStep, runningMaintenanceStep } from '../state/maintenance.ts';
import { planLife } from './lifecycle.ts';
import { isStaying } from '../state/machine.ts';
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
 * @param hostless waits of the control planes and MachineDeployments whose new Machines have no host yet
 */
export function planSteps(state: ClusterState, facts?: PlanFacts, hostless: readonly Wait[] = []): ClusterStepPlan {
  const heeded = { ...state, desired: withoutSurgeIfNoHosts(state) };
  const plans = plannedOperations(state).map((operation) => {
    const plan = planOperation(heeded, operation, facts);
    return { operation, plan: operation.phase === 'Running' ? holdOperation(state, plan, { operation, hostless }) : plan };
  });
  const maintaining =
    runningMaintenanceStep(state)?.operation ?? plans.find(({ plan }) => plan.start.some(isMaintenanceStep))?.operation.id;
  const held = plans.map(
    ({ operation, plan }) =>
      [
        operation.id,
        maintaining !== undefined && plan.action === 'start' ? holdOperation(state, plan, { operation, maintaining }) : plan,
      ] as const,
  );
  return joinPlans(new Map(held), state);
}

/** If the table holds a whole operation, shows only that wait, and starts only what the table lets through. */
function holdOperation(
  state: ClusterState,
  plan: StepPlan,
  work: Pick<Work, 'hostless' | 'maintaining'> & { readonly operation: Operation },
): StepPlan {
  const { operation } = work;
  // Of a change's work, a replacement is the last to be held.
  const purpose = isDeleting(operation) ? 'deletion' : followsSpecification(operation) ? 'replacement' : 'maintenance';
  const wait = findHold(state, { ...work, purpose });
  if (wait === undefined) return plan;
  const start = plan.start.filter((step) => findHold(state, { ...work, purpose: step.purpose }) === undefined);
  const held = waitingPlan([...waitForRunning(state), wait], wait.reasons.join('; '));
  return { ...held, ...(start.length > 0 && { action: 'start', start }) };
}

/** @param operations plans of the unfinished operations, by the operations' IDs */
export function joinPlans(operations: ReadonlyMap<string, StepPlan>, state: ClusterState): ClusterStepPlan {
  const plans = [...operations.values()];
  const current = currentOperation(state);
  const idle = finished(current === undefined ? 'no operation' : `operation ${current.id} is ${current.phase}`);
  return { ...(plans.length > 1 ? combinePlans(plans) : (plans[0] ?? idle)), operations };
}

/**
 * Plans the next steps of one operation. Steps that do not affect etcd's quorum run in parallel. Changes of etcd's membership run one at a
 * time, because etcd allows a single learner.
 */
function planOperation(state: ClusterState, operation: Operation, facts: PlanFacts | undefined): StepPlan {
  switch (operation.phase) {
    case 'Running':
      return planReplacement(state, operation) ?? planStages(state, operation, facts);
    case 'Undoing':
      return planDelete(state, operation);
    case 'Cancelling':
      return waitingPlan(waitForRunning(state), 'the operation is being cancelled');
    case 'Blocked': {
      const plan = hasStage(operation, 'specification') ? planLife(state, operation, facts) : finished('');
      // The operation shows its failure. Of its waits, only those of replacements count, which the workflow has to poll.
      const held = waitingPlan(
        plan.waiting.filter(({ recheck }) => recheck),
        'blocked until a person decides',
      );
      return plan.action === 'start' || plan.action === 'observe' ? { ...plan, waiting: held.waiting } : held;
    }
    case 'Cancelled':
    case 'Undone':
    case 'Failed':
    case 'Superseded':
    case 'Succeeded':
      return finished(`operation ${operation.id} is ${operation.phase}`);
  }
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

function waitForAnother(state: ClusterState, machine: string, owner: Owner, other: Operation): readonly Wait[] {
  // An operation that has successfully restarted a Machine ends first. If it ended together with the waiting operation, neither would
  // remove a surplus Machine.
  if (other.phase === 'Running' && isRestartOver(state, other)) {
    return [{ subject: owner.name, role: owner.role, reasons: [`${other.id} ends first`], cause: { type: 'operation', id: other.id } }];
  }
  const found = state.machines.find(({ name }) => name === machine);
  if (found !== undefined) {
    const isRemediated = isStaying(found);
    if (isRemediated && remediationOf(state, machine) === undefined) return [];
    return [
      {
        subject: machine,
        reasons: [`it is ${isRemediated ? 'remediated' : 'removed'} while ${other.id} is open`],
        cause: { type: 'operation', id: other.id },
      },
    ];
  }
  const serving = machinesOf(state.machines, owner).filter((each) => isStaying(each) && each.phase === 'Running');
  if (serving.length >= (findDesired(state.desired, owner)?.replicas ?? 0)) return [];
  return [
    {
      subject: owner.name,
      role: owner.role,
      reasons: [`the Machine's replacement is created while ${other.id} is open`],
      cause: { type: 'operation', id: other.id },
    },
  ];
}
