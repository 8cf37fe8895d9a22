import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import type { PhaseName } from '../../../../domain/state/phase.ts';
import type { ResultOf } from '../../../../domain/steps/step-kinds.ts';
import { healthyFacts } from '../../../healthy-facts.ts';
import { planSteps } from '../../../../domain/plan/plan-steps.ts';
import type { StepKind, StepOutcome, PhaseRecord } from '../../../../domain/state/step.ts';
import { now } from './clusters.ts';
import { recordStarted } from '../../../../domain/progress/record-started.ts';
import { runningSteps } from '../../../../domain/state/plan-parts.ts';
import { applyReport } from '../../../../domain/progress/apply-report.ts';
import type { PlanFacts } from '../../../../domain/holds/facts.ts';
import { mapObserved, type ObservedNode } from '../../../../domain/state/observation.ts';
import type { EtcdMember } from '../../../../domain/quorum/etcd-member.ts';

/** Returns the steps that the planner starts, such as "JoinWorker w-1". */
export function starts(state: ClusterState, facts = healthyFacts(state.machines)): readonly string[] {
  return planSteps(state, facts).start.map(({ kind, machine = '' }) => `${kind} ${machine}`.trim());
}

export function startStep(state: ClusterState, kind: StepKind, machine: string, at = now): ClusterState {
  return recordStarted(state, { kind, machine, reasons: [] }, at);
}

/** Ends all running steps with the given outcome. `passed` lists the phases that each step ran; a plain name is a successful phase. */
export function endSteps(
  state: ClusterState,
  outcome: StepOutcome<ResultOf<StepKind>>,
  passed: readonly (PhaseName | PhaseRecord)[] = [],
  at = now,
): ClusterState {
  const phases = passed.map((phase) => (typeof phase === 'string' ? { name: phase, startedAt: at, endedAt: at } : phase));
  return runningSteps(state).reduce(
    (before, { id, generation }) => applyReport(before, { stepId: id, generation, outcome, phases }, at),
    state,
  );
}

export function withMember(facts: PlanFacts, name: string, change: Partial<EtcdMember>): PlanFacts {
  return { ...facts, etcd: mapObserved(facts.etcd, (all) => all.map((each) => (each.name === name ? { ...each, ...change } : each))) };
}

export function withNode(facts: PlanFacts, name: string, change: Partial<ObservedNode>): PlanFacts {
  return { ...facts, nodes: mapObserved(facts.nodes, (all) => all.map((each) => (each.name === name ? { ...each, ...change } : each))) };
}
