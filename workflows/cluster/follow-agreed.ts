import { proxyActivities } from '@temporalio/workflow';
import type { createPlanActivities } from '../../activities/entry/plan-activities.ts';
import { blockOperation, withOperation } from '../../domain/state/update-state.ts';
import { currentOperation, isInitialized } from '../../domain/state/cluster-state.ts';
import type { PlanFacts } from '../../domain/holds/facts.ts';
import { joinPlans, type ClusterStepPlan } from '../../domain/plan/plan-steps.ts';
import { projectSteps } from '../../domain/plan/project-steps.ts';
import { followPlan, planChanged, compareOrders, orderOf } from '../../domain/plan/agreed-plan.ts';
import { type StepPlan, waitingPlan } from '../../domain/plan/step-plan.ts';
import { chore } from '../contracts/activity-options.ts';
import type { ClusterInbox } from './cluster-inbox.ts';
import { factsRequest } from '../contracts/facts-request.ts';
import type { AgreedPlan, Operation } from '../../domain/state/operation.ts';

const { observePlanFacts } = proxyActivities<ReturnType<typeof createPlanActivities>>({
  ...chore,
  summary: 'compare the plan with the approved one',
});

/** A plan, the facts that it is based on, and the inbox's count of commands when it was made. */
export type Planned = { readonly plan: ClusterStepPlan; readonly facts?: PlanFacts; readonly commands: number };

/**
 * Checks that the planned steps follow the plan that the user confirmed. If they do not, no more steps start, and the
 * operation is Blocked until a person decides.
 */
export async function followAgreed(inbox: ClusterInbox, { plan, facts, commands }: Planned): Promise<ClusterStepPlan> {
  if (plan.action !== 'start') return plan;
  const operations = new Map<string, StepPlan>();
  for (const [id, own] of plan.operations) {
    operations.set(id, own.action === 'start' ? await followOne(inbox, { operation: id, plan: own, facts, commands }) : own);
  }
  return joinPlans(operations, inbox.current());
}

type Own = { readonly operation: string; readonly plan: StepPlan; readonly facts: PlanFacts | undefined; readonly commands: number };

async function followOne(inbox: ClusterInbox, { operation, plan, facts, commands }: Own): Promise<StepPlan> {
  // While the operation is Blocked, only replacements of Machines run. They are not part of the confirmed plan, so they are not checked.
  if (currentOperation(inbox.current(), operation)?.phase === 'Blocked') return plan;
  const checked = await checkAtStart(inbox, operation, facts);
  // The caller drops a plan that a command has outdated, so its steps must not be taken from the confirmed plan.
  if (inbox.commands !== commands) return plan;
  if (checked.action === 'lookAgain') {
    const { reasons } = checked;
    const held = waitingPlan([{ subject: inbox.current().identity.name, reasons, recheck: true }], reasons.join('; '));
    // Still switches on stopped Machines, because `checkAtStart` cannot read Nodes and etcd until the control plane runs.
    const start = plan.start.filter(({ purpose }) => purpose === 'power-on');
    return start.length === 0 ? held : { ...held, action: 'start', start };
  }
  if (checked.action === 'stop') return stop(inbox, [operation], checked.reasons);
  const followed = followPlan(inbox.current(), operation, plan.start);
  if (followed.action === 'stop') return stop(inbox, [operation, followed.agreedIn], followed.reasons);
  if (followed.state.operations !== inbox.current().operations) {
    inbox.update((state) => ({ ...state, operations: followed.state.operations }));
  }
  return plan;
}

type Checked = { readonly action: 'go' | 'lookAgain' | 'stop'; readonly reasons: readonly string[] };

const go: Checked = { action: 'go', reasons: [] };

/**
 * Compares the plan that the user confirmed with the current plan, once, when the operation starts.
 * @param seen observed state of Nodes, etcd and infrastructure on which the current plan is based; undefined: it is read now
 */
async function checkAtStart(inbox: ClusterInbox, id: string, seen: PlanFacts | undefined): Promise<Checked> {
  const { allocation, operations } = inbox.current();
  if (uncheckedPlan(currentOperation({ operations }, id)) === undefined || allocation === undefined) return go;
  // A cluster whose create has failed before its API server ran has nothing to read.
  if (!isInitialized(inbox.current())) return markChecked(inbox, id);
  const facts = seen ?? (await observePlanFacts(factsRequest(inbox.current(), allocation)));
  const { checks: _checks, isPreview: _isPreview, ...observed } = facts;
  const unknown = Object.values(observed).flatMap((fact) => (fact.known ? [] : [fact.reason]));
  if (unknown.length > 0) return { action: 'lookAgain', reasons: unknown };
  const state = inbox.current();
  const now = currentOperation(state, id);
  const agreed = uncheckedPlan(now);
  // Reads the operation again, because a command may have changed or superseded it while the cluster was observed.
  if (now?.phase !== 'Running' || agreed === undefined) return go;
  const order = orderOf(state.desired, projectSteps(state, id, facts).steps, agreed.hosts);
  if (order.hash !== agreed.hash) return { action: 'stop', reasons: compareOrders(agreed.lanes, order.lanes) };
  return markChecked(inbox, id);
}

function markChecked(inbox: ClusterInbox, id: string): Checked {
  inbox.update((state) => {
    const operation = currentOperation(state, id);
    return operation?.plan === undefined ? state : withOperation(state, { ...operation, plan: { ...operation.plan, checked: true } });
  });
  return go;
}

function uncheckedPlan(operation: Operation | undefined): AgreedPlan | undefined {
  return operation?.plan?.checked === true ? undefined : operation?.plan;
}

function stop(inbox: ClusterInbox, operations: readonly string[], reasons: readonly string[]): StepPlan {
  for (const operation of new Set(operations)) {
    inbox.update((state) => blockOperation(state, operation, planChanged(state.identity.name, reasons)));
  }
  return { action: 'wait', start: [], waiting: [], reasons };
}
