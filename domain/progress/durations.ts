import type { ClusterState } from '../state/cluster-state.ts';
import { ownerOfStep } from '../state/operations-of.ts';
import { describeOwner, type Owner } from '../state/owner.ts';
import { isDrainPhase } from '../state/phase.ts';
import type { Step, StepKind } from '../state/step.ts';
import { draining, stepKinds, workOf } from '../steps/step-kinds.ts';

const minuteMs = 60_000;

/** Number of measurements that are kept of each kind of step and owner. The longest one counts. */
const kept = 3;

/** Records how long a step has taken that has succeeded at `now`. Only a cluster with a MaintenanceSchedule needs that. */
export function recordDuration(state: ClusterState, step: Step, now: number): ClusterState {
  if (state.desired.maintenanceSchedule === undefined || !needsEstimate(step) || now <= step.startedAt) return state;
  // A host without updates or a Machine that never joined is not drained, so its time says nothing about the next Machine.
  if (draining.includes(step.kind) && !step.phases.some(({ name }) => name === 'drain' || name === 'kubeadm upgrade')) return state;
  // A step that needed retries has waited out an outage, for example of the worker.
  if ((step.attempts ?? 1) > 1) return state;
  const ms = now - step.startedAt - heldMs(step);
  const key = keyOf(ownerOfStep(state, step), step.kind);
  return { ...state, durations: { ...state.durations, [key]: [...(state.durations?.[key] ?? []), ms].slice(-kept) } };
}

/** A drain that takes longer is held by something, such as a PodDisruptionBudget, which says nothing about the next drain. */
const longestDrainMs = 10 * minuteMs;

function heldMs({ phases }: Step): number {
  return phases
    .filter(({ name }) => isDrainPhase(name))
    .reduce((sum, { startedAt, endedAt = startedAt }) => sum + Math.max(0, endedAt - startedAt - longestDrainMs), 0);
}

/** True for the steps that must fit into a maintenance window, alone or as a part of a Machine's replacement. */
function needsEstimate({ kind }: Step): boolean {
  return stepKinds[kind].disturbs !== 'nothing' || workOf(kind).adds !== undefined;
}

/** How long some work will take. `isMeasured` is false if any part of `ms` is assumed. */
export type Estimate = { readonly ms: number; readonly isMeasured: boolean };

/** Estimates how long these steps take, one after the other, on a Machine of the owner. */
export function estimateSteps({ durations = {} }: ClusterState, owner: Owner, kinds: readonly StepKind[]): Estimate {
  return {
    ms: kinds.reduce((sum, kind) => sum + Math.max(...(durations[keyOf(owner, kind)] ?? [stepKinds[kind].takes.minutes * minuteMs])), 0),
    isMeasured: kinds.every((kind) => keyOf(owner, kind) in durations),
  };
}

function keyOf(owner: Owner, kind: StepKind): string {
  return `${describeOwner(owner)} ${kind}`;
}
