import { defined } from '../../api/defined.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { settleAborted } from '../progress/take-back.ts';
import { blockOperation, withOperation } from '../state/update-state.ts';
import type { Evidence } from '../state/evidence.ts';
import { forgetDrift } from '../state/forget-health.ts';
import type { Operation, OperationPhase } from '../state/operation.ts';
import { operationOfOwner, ownerOfStep, runningStepsOf, unfinishedOperations } from '../state/operations-of.ts';
import { findDesired, mapOwners, ownerOf, ownersIn, type Owner } from '../state/owner.ts';
import { touchesOwner, withScopeOf } from '../state/scope.ts';
import { lacksMachines } from './name-machines.ts';
import type { ClusterStepPlan } from './plan-steps.ts';
import type { StepPlan } from './step-plan.ts';
import { noSafeStepError } from './beside-blocked.ts';

/** Updates the phase of each operation according to the planner's result for it. Returns the same cluster state if nothing changes. */
export function concludeOperations(
  state: ClusterState,
  { operations, surge }: Pick<ClusterStepPlan, 'operations' | 'surge'>,
  now: number,
): ClusterState {
  // Surge Machines are added to the state after planning, so an operation that the plan calls "finished" may still have work to do.
  const isOutOfDate = ({ action }: StepPlan): boolean => surge !== undefined && action === 'finished';
  return [...operations]
    .filter(([, plan]) => !isOutOfDate(plan))
    .reduce((before, [id, plan]) => concludeOperation(before, id, plan, now), state);
}

/**
 * Updates the phase of one operation: when its plan is finished or stuck, and when --on-failure or a cancel
 * decides what follows a failure. Returns the same state if nothing changes.
 */
export function concludeOperation(state: ClusterState, id: string, plan: StepPlan, now: number): ClusterState {
  const operation = state.operations.find((candidate) => candidate.id === id);
  if (operation === undefined) return state;
  const stillRunning = runningStepsOf(state, operation).length > 0;
  const end = (result: OperationPhase, before = state): ClusterState =>
    withOperation(before, { ...operation, phase: result, endedAt: now });
  const undo = (): ClusterState => ({ ...withOperation(state, { ...operation, phase: 'Undoing' }), phase: 'Deleting' });
  const { phase, verb, onFailure, scope } = operation;
  if (phase === 'Blocked' && !stillRunning) {
    // If the removal of the cluster is blocked, a person has to decide. Starting it again automatically could repeat
    // for ever.
    if (state.steps.some((step) => step.kind === 'DeleteCluster' && step.state === 'Blocked')) return state;
    if (verb !== 'create' || onFailure === 'block') return state;
    return onFailure === 'undo' ? undo() : { ...end('Failed'), phase: 'Failed' };
  }
  if (phase === 'Cancelling' && !stillRunning) return verb === 'create' && onFailure === 'undo' ? undo() : end('Cancelled');
  if (plan.action === 'stuck') return blockOperation(state, id, stuckEvidence(state, plan.reasons));
  if (plan.action !== 'finished') return state;
  if (phase === 'Undoing') return end('Undone');
  if (phase !== 'Running') return state;
  if (verb === 'delete' || verb === 'patch') return end('Succeeded');
  // An operation must not succeed while its owners lack Machines, as they may if a command arrived after the plan was made.
  if (ownersIn(state.desired).some((owner) => touchesOwner(scope, owner) && lacksMachines(state, owner))) return state;
  return succeed(end('Succeeded', forgetDrift(state)), operation, plan);
}

/**
 * Completes a successful operation: drops the specification that an abort would restore and the phases that a user chose to skip, except
 * for control planes and MachineDeployments that another operation still changes.
 */
function succeed(state: ClusterState, { scope }: Operation, plan: StepPlan): ClusterState {
  const { previous, previousSettings, skipped = [], recovery, ...done } = state;
  const isOthers = (owner: Owner): boolean => operationOfOwner(state, owner) !== undefined;
  const machines = state.machines.map((machine) => (isOthers(ownerOf(machine)) ? machine : settleAborted(machine)));
  const settled = { ...done, machines, phase: 'Provisioned' as const };
  if (unfinishedOperations(state).length === 0) {
    const isWhole = plan.waiting.length === 0 || previous === undefined;
    return isWhole ? settled : { ...settled, ...defined({ previous: withPoolsOf(done.desired, previous), previousSettings }) };
  }
  const stillSkipped = skipped.filter(({ step }) => isOthers(ownerOfStep(state, state.steps.find(({ id }) => id === step) ?? {})));
  const whole = scope?.filter((part) => !isOthers(part));
  return {
    ...settled,
    ...defined({
      previous: previous === undefined ? undefined : withReplicasOf(withScopeOf(previous, done.desired, whole), done.desired),
      previousSettings,
      recovery: scope === undefined ? undefined : recovery,
    }),
    ...(stillSkipped.length === 0 ? {} : { skipped: stillSkipped }),
  };
}

/** Copies the current replicas into the specification that an abort restores, so that a later abort does not undo a finished scale. */
function withReplicasOf(previous: DesiredCluster, desired: DesiredCluster): DesiredCluster {
  return mapOwners(previous, (before, owner) => ({ ...before, replicas: (findDesired(desired, owner) ?? before).replicas }));
}

/**
 * Returns the specification that a later abort of a paused or unapproved rollout restores: the previous one, with the current
 * MachineDeployments and replicas. New MachineDeployments get the previous control plane's version, because no kubelet may be newer.
 */
function withPoolsOf({ controlPlane, machineDeployments }: DesiredCluster, previous: DesiredCluster): DesiredCluster {
  const { version } = previous.controlPlane;
  return {
    ...previous,
    controlPlane: { ...previous.controlPlane, replicas: controlPlane.replicas },
    machineDeployments: machineDeployments.map((now) => ({
      ...(previous.machineDeployments.find(({ name }) => name === now.name) ?? { ...now, version }),
      replicas: now.replicas,
    })),
  };
}

/** Evidence for an operation that blocks although no step failed: no safe step is possible. */
function stuckEvidence(state: ClusterState, reasons: readonly string[]): Evidence {
  const { name } = state.desired.controlPlane;
  return { at: `cluster/${state.identity.name}: control plane ${name}`, error: noSafeStepError, message: reasons.join('\n'), attempts: 1 };
}
