import type { ClusterState } from './cluster-state.ts';
import { ownerOfStep } from './operations-of.ts';
import { describeOwner, type Owner } from './owner.ts';
import { draining, type Step, type StepKind } from './step.ts';

const minuteMs = 60_000;

/** Milliseconds that each kind of step is assumed to take until the cluster has measured it. Other kinds are not measured. */
const assumedMs = {
  ProvisionMachine: 5 * minuteMs,
  PrepareControlPlane: 0,
  JoinControlPlane: 5 * minuteMs,
  JoinWorker: 5 * minuteMs,
  RemoveMachine: 5 * minuteMs,
  UpgradeMachine: 15 * minuteMs,
  PatchMachine: 15 * minuteMs,
  UpdateImage: 15 * minuteMs,
  RenewCertificates: 15 * minuteMs,
} satisfies Partial<Record<StepKind, number>>;

export type MeasuredStep = keyof typeof assumedMs;

/** Number of measurements that are kept of each kind of step and owner. The longest one counts. */
const kept = 3;

/** Records how long a step has taken that has succeeded at `now`. Only a cluster with a MaintenanceSchedule needs that. */
export function recordDuration(state: ClusterState, step: Step, now: number): ClusterState {
  if (state.desired.maintenanceSchedule === undefined || !Object.hasOwn(assumedMs, step.kind) || now <= step.startedAt) return state;
  // A host without updates or a Machine that never joined is not drained, so its time says nothing about the next Machine.
  if (draining.includes(step.kind) && !step.phases.some(({ name }) => name === 'drain' || name === 'kubeadm upgrade')) return state;
  const key = keyOf(ownerOfStep(state, step), step.kind);
  return { ...state, durations: { ...state.durations, [key]: [...(state.durations?.[key] ?? []), now - step.startedAt].slice(-kept) } };
}

/** How long some work will take. `isMeasured` is false if any part of `ms` is assumed. */
export type Estimate = { readonly ms: number; readonly isMeasured: boolean };

/** Estimates how long these steps take, one after the other, on a Machine of the owner. */
export function estimateSteps({ durations = {} }: ClusterState, owner: Owner, kinds: readonly MeasuredStep[]): Estimate {
  return {
    ms: kinds.reduce((sum, kind) => sum + Math.max(...(durations[keyOf(owner, kind)] ?? [assumedMs[kind]])), 0),
    isMeasured: kinds.every((kind) => keyOf(owner, kind) in durations),
  };
}

function keyOf(owner: Owner, kind: StepKind): string {
  return `${describeOwner(owner)} ${kind}`;
}
