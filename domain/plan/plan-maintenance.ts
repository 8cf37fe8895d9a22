import { decideDefragmentation } from '../quorum/decide-defragmentation.ts';
import { hasNoSpace } from '../quorum/etcd-member.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { runningMaintenanceStep } from '../state/maintenance.ts';
import { ownerOfStep } from '../state/operations-of.ts';
import { controlPlaneWait, runningSteps } from '../state/plan-parts.ts';
import type { StepKind } from '../state/step.ts';
import type { PlanFacts } from '../holds/facts.ts';
import { recheckEveryMs, waitForRunning, waitingPlan, type StepPlan } from './step-plan.ts';

/** Plans the renewal of certificates. It waits for the control plane's steps, unless the API is down: they may then be waiting for it. */
export function planRenewal(state: ClusterState): StepPlan {
  if (runningMaintenanceStep(state) !== undefined) return waitForSteps(state);
  const isDown = state.health?.apiSilentSince !== undefined || state.health?.quorumLost !== undefined;
  return isControlPlaneBusy(state) && !isDown ? waitForSteps(state) : startOnly('RenewCertificates', 'one API server restarts at a time');
}

/** Plans the defragmentation of etcd. It waits for the control plane's steps, unless etcd is full: they may then be waiting for it. */
export function planDefragmentation(state: ClusterState, facts: PlanFacts | undefined): StepPlan {
  if (runningMaintenanceStep(state) !== undefined) return waitForSteps(state);
  if (facts === undefined) return { ...noPlan, action: 'observe', reasons: ["etcd's health must be checked first"] };
  const { etcd } = facts;
  if (!etcd.known) return waitForEtcd(state, [etcd.reason]);
  if (isControlPlaneBusy(state) && !hasNoSpace(etcd.value)) return { ...waitForSteps(state), recheckMs: recheckEveryMs };
  const { action, reasons } = decideDefragmentation(etcd.value, []);
  if (action === 'refuse') return { ...noPlan, action: 'stuck', reasons };
  return action === 'wait' ? waitForEtcd(state, reasons) : startOnly('DefragmentEtcd', 'one member at a time, the leader last');
}

function isControlPlaneBusy(state: ClusterState): boolean {
  return runningSteps(state).some((step) => ownerOfStep(state, step).role === 'control-plane');
}

function waitForSteps(state: ClusterState): StepPlan {
  return waitingPlan(waitForRunning(state), 'steps are under way');
}

function startOnly(kind: StepKind, reason: string): StepPlan {
  return { ...noPlan, action: 'start', start: [{ kind, purpose: 'maintenance', reasons: [reason] }] };
}

const noPlan = { start: [], waiting: [], reasons: [] };

function waitForEtcd(state: ClusterState, reasons: readonly string[]): StepPlan {
  return waitingPlan([controlPlaneWait(state, { reasons })], 'etcd is not healthy');
}
