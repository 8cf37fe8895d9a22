import { currentOperation, type ClusterState } from '../state/cluster-state.ts';
import { plannedOperations } from '../state/operations-of.ts';
import { withoutSurgeIfNoHosts } from '../rollout/spare-hosts.ts';
import type { Wait } from '../state/wait.ts';
import type { PlanFacts } from '../holds/facts.ts';
import { planDelete, planStages } from './plan-stages.ts';
import { waitingPlan, finished, waitForRunning, type StepPlan } from './step-plan.ts';
import { combinePlans, planReplacement } from './side-by-side.ts';
import { type Operation, isDeleting } from '../state/operation.ts';
import type { Work } from '../holds/hold.ts';
import { findHold } from '../holds/holds.ts';
import { followsSpecification, hasStage } from '../state/operation-kinds.ts';
import { isMaintenanceStep, runningMaintenanceStep } from '../state/maintenance.ts';
import { planLife } from './lifecycle.ts';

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
