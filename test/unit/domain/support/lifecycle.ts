import { startOperation } from '../../../../domain/state/accept-command.ts';
import { apply as applyManifest } from '../../../../domain/commands/apply.ts';
import { applyReport } from '../../../../domain/progress/apply-report.ts';
import { recordStarted } from '../../../../domain/progress/record-started.ts';
import { withOperation } from '../../../../domain/state/update-state.ts';
import { currentOperation, type ClusterState } from '../../../../domain/state/cluster-state.ts';
import { concludeOperations } from '../../../../domain/plan/conclude-operation.ts';
import type { Evidence } from '../../../../domain/state/evidence.ts';
import { isOpen, type OnFailure } from '../../../../domain/state/operation.ts';
import { planSteps } from '../../../../domain/plan/plan-steps.ts';
import type { StepPlan } from '../../../../domain/plan/step-plan.ts';
import type { Step, StepOutcome } from '../../../../domain/state/step.ts';
import type { PlanFacts } from '../../../../domain/holds/facts.ts';
import { placement } from './clusters.ts';

/** An event in a simulated cluster workflow. `pick` is the index of the affected running step, and wraps around. */
export type Happening =
  | { readonly kind: 'joined' | 'done' | 'blocked' | 'cancelled' | 'late'; readonly pick: number }
  | { readonly kind: 'apply'; readonly onFailure: OnFailure }
  | { readonly kind: 'delete' }
  | { readonly kind: 'cancel' };

export type Passed = { readonly state: ClusterState; readonly plan: StepPlan };

const evidence: Evidence = { at: 'somewhere', error: 'KubeadmFailedError', message: 'kubeadm exited with 1', attempts: 3 };

/** Simulates one pass of the cluster workflow's loop: plans steps, records them as started, and ends finished operations. */
export function pass(before: ClusterState, now: number, facts?: PlanFacts): Passed {
  const plan = planSteps(before, facts);
  const started = plan.start.reduce((state, planned) => recordStarted(state, planned, now), before);
  return { plan, state: concludeOperations(started, plan, now) };
}

export type Watchers = {
  readonly onPass?: (passed: Passed, before: ClusterState) => void;
  readonly onChange?: (after: ClusterState, before: ClusterState) => void;
};

/** Runs the loop of the cluster's workflow until the state no longer changes without a new event. */
export function settle(before: ClusterState, now: number, { onPass, onChange }: Watchers = {}): ClusterState {
  let state = before;
  // The workflow's loop settles within a few passes. A plan that still changes after 20 passes is a bug.
  for (let count = 0; count < 20; count += 1) {
    const passed = pass(state, now);
    onPass?.(passed, state);
    onChange?.(passed.state, state);
    if (passed.state === state) return passed.state;
    ({ state } = passed);
  }
  throw new Error(`the plan never runs to rest: ${JSON.stringify(planSteps(state))}`);
}

/** Applies all events. The state is turned into JSON and back after each, as when the workflow continues as new. */
export function tell(cluster: ClusterState, happenings: readonly Happening[], watchers: Watchers = {}): ClusterState {
  let now = cluster.createdAt;
  let state = settle(cluster, now, watchers);
  for (const happening of happenings) {
    now += 1000;
    const changed = happen(state, happening, now);
    watchers.onChange?.(changed, state);
    state = settle(structuredClone(changed), now, watchers);
  }
  return state;
}

/** Lets each step succeed, the oldest first. Throws an error if new steps never stop coming. */
export function finish(cluster: ClusterState): ClusterState {
  const now = cluster.createdAt + 3_600_000;
  let state = settle(cluster, now);
  for (let count = 0; running(state).length > 0; count += 1) {
    if (count === 200) throw new Error(`it never ends: ${JSON.stringify(running(state))}`);
    state = settle(happen(state, { kind: 'done', pick: 0 }, now), now);
  }
  return state;
}

export function happen(state: ClusterState, happening: Happening, now: number): ClusterState {
  switch (happening.kind) {
    case 'apply':
      return apply(state, happening.onFailure, now);
    case 'delete':
      return isRemoving(state) ? state : startOperation(state, { verb: 'delete', actor: 'ada@laptop', onFailure: 'block', now });
    case 'cancel':
      return cancel(state);
    case 'joined':
    case 'done':
    case 'blocked':
    case 'cancelled':
    case 'late':
      return report(state, happening, now);
  }
}

export function running(state: ClusterState): readonly Step[] {
  return state.steps.filter((step) => step.state === 'Running');
}

function apply(state: ClusterState, onFailure: OnFailure, now: number): ClusterState {
  const decision = applyManifest(state, { desired: state.desired, placement, actor: 'ada@laptop', onFailure }, now);
  return decision.action === 'accept' ? decision.state : state;
}

function cancel(state: ClusterState): ClusterState {
  const operation = currentOperation(state);
  if (operation === undefined || !isOpen(operation) || operation.verb === 'delete' || operation.phase === 'Undoing') return state;
  return operation.phase === 'Cancelling' ? state : withOperation(state, { ...operation, phase: 'Cancelling' });
}

function isRemoving(state: ClusterState): boolean {
  const operation = currentOperation(state);
  return operation?.verb === 'delete' && operation.phase === 'Running';
}

function report(
  state: ClusterState,
  { kind, pick }: { readonly kind: StepOutcome['kind'] | 'late'; readonly pick: number },
  now: number,
): ClusterState {
  const steps = running(state);
  const step = steps[pick % Math.max(1, steps.length)];
  if (step === undefined) return state;
  const about = { stepId: step.id, phases: [] };
  if (kind === 'late') return applyReport(state, { ...about, generation: step.generation - 1, outcome: { kind: 'done' } }, now);
  if (kind === 'joined' && !/Join|Init/.test(step.kind)) return state;
  const outcome: StepOutcome = kind === 'blocked' ? { kind, evidence } : { kind };
  return applyReport(state, { ...about, generation: step.generation, outcome }, now);
}
