import { decideDefragmentation } from '../quorum/decide-defragmentation.ts';
import { hasNoSpace } from '../quorum/etcd-member.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { maintenanceOfStep, maintenanceSteps, openMaintenance, runningMaintenanceStep } from '../state/maintenance.ts';
import type { MaintenanceVerb } from '../state/operation.ts';
import { ownerOfStep } from '../state/operations-of.ts';
import { controlPlaneWait, runningSteps } from '../state/plan-parts.ts';
import { windowWaitOf } from '../state/windows.ts';
import type { PlanFacts } from './plan-facts.ts';
import { recheckEveryMs, waitForRunning, waitingPlan, type StepPlan } from './step-plan.ts';

/**
 * Plans the only step of a maintenance. It waits for running steps of the control plane, unless the cluster is out of order: those steps
 * may then be waiting for the maintenance.
 */
export function planMaintenance(state: ClusterState, verb: MaintenanceVerb, facts: PlanFacts | undefined): StepPlan {
  const waitForSteps = waitingPlan(waitForRunning(state), 'steps are under way');
  if (runningMaintenanceStep(state) !== undefined) return waitForSteps;
  const start = (reason: string): StepPlan => ({
    ...noPlan,
    action: 'start',
    start: [{ kind: maintenanceSteps[verb], reasons: [reason] }],
  });
  const isBusy = runningSteps(state).some((step) => ownerOfStep(state, step).role === 'control-plane');
  if (verb === 'renew') {
    const renewal = openMaintenance(state, verb);
    const window = renewal && windowWaitOf(state, renewal);
    if (window !== undefined) return waitingPlan([window], 'the renewal waits for a maintenance window');
    const isDown = state.health?.apiSilentSince !== undefined || state.health?.quorumLost !== undefined;
    return isBusy && !isDown ? waitForSteps : start('one API server restarts at a time');
  }
  if (facts === undefined) return { ...noPlan, action: 'observe', reasons: ["etcd's health must be checked first"] };
  const { etcd } = facts;
  if (!etcd.known) return waitForEtcd(state, [etcd.reason]);
  if (isBusy && !hasNoSpace(etcd.value)) return { ...waitForSteps, recheckMs: recheckEveryMs };
  const { action, reasons } = decideDefragmentation(etcd.value, []);
  if (action === 'refuse') return { ...noPlan, action: 'stuck', reasons };
  return action === 'wait' ? waitForEtcd(state, reasons) : start('one member at a time, the leader last');
}

const noPlan = { start: [], waiting: [], reasons: [] };

function waitForEtcd(state: ClusterState, reasons: readonly string[]): StepPlan {
  return { ...waitingPlan([controlPlaneWait(state, { reasons })], 'etcd is not healthy'), recheckMs: recheckEveryMs };
}

/**
 * Lets no other operation start a step while a maintenance runs or starts its own, because that interrupts API servers or etcd's members.
 * @param plans plans of the unfinished operations, by the operations' IDs
 */
export function maintenanceFirst(state: ClusterState, plans: ReadonlyMap<string, StepPlan>): ReadonlyMap<string, StepPlan> {
  const [starting] = [...plans].find(([, { start }]) => start.some(({ kind }) => maintenanceOfStep(kind) !== undefined)) ?? [];
  const first = runningMaintenanceStep(state)?.operation ?? starting;
  if (first === undefined) return plans;
  const reason = `${first} goes first`;
  const held = waitingPlan([{ subject: state.identity.name, reasons: [reason], cause: { type: 'operation', id: first } }], reason);
  return new Map([...plans].map(([id, plan]) => [id, id !== first && plan.action === 'start' ? held : plan]));
}
