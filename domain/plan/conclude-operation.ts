import { defined } from '../../api/defined.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { roomInRecovery } from '../recovery/plan-recovery.ts';
import { nextRotation } from '../rollout/rotate-keys.ts';
import { startAutomatic } from '../state/accept-command.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { settleAborted } from '../steps/take-back.ts';
import { hasRank, hasStage } from '../state/operation-kinds.ts';
import { blockOperation, withOperation } from '../state/update-state.ts';
import type { Evidence } from '../state/evidence.ts';
import { forgetDrift } from '../state/forget-health.ts';
import { type Operation, type OperationPhase, onFailureOf } from '../state/operation.ts';
import { operationOfOwner, ownerOfStep, runningStepsOf, unfinishedOperations } from '../state/operations-of.ts';
import { findDesired, mapOwners, ownerOf, ownerOfControlPlane, ownersIn, type Owner } from '../state/owner.ts';
import { touchesOwner, withScopeOf, includesOwner, type Scope } from '../state/scope.ts';
import { lacksMachines } from './name-machines.ts';
import type { ClusterStepPlan } from './plan-steps.ts';
import type { StepPlan } from './step-plan.ts';
import { noSafeStepError } from '../holds/blocked.ts';
import { continueInWindow } from './decide-windows.ts';

/** Updates the phase of each operation according to the planner's result for it. Returns the same cluster state if nothing changes. */
export function concludeOperations(
  state: ClusterState,
  { operations, surge }: Pick<ClusterStepPlan, 'operations' | 'surge'>,
  now: number,
): ClusterState {
  // A plan that still needs surge Machines is not finished, because they are added to the cluster state only after planning.
  const isOutOfDate = ({ action }: StepPlan): boolean => surge !== undefined && action === 'finished';
  return [...operations]
    .filter(([, plan]) => !isOutOfDate(plan))
    .reduce((before, [id, plan]) => concludeOperation(before, id, plan, now), state);
}

/**
 * Moves an operation to its next phase once it has finished, got stuck, failed or been cancelled. Returns the same state object if nothing
 * changes.
 */
export function concludeOperation(state: ClusterState, id: string, plan: StepPlan, now: number): ClusterState {
  const operation = state.operations.find((candidate) => candidate.id === id);
  if (operation === undefined) return state;
  const stillRunning = runningStepsOf(state, operation).length > 0;
  const end = (result: OperationPhase, before = state): ClusterState =>
    withOperation(before, { ...operation, phase: result, endedAt: now });
  const { phase, scope } = operation;
  const onFailure = onFailureOf(operation);
  if (phase === 'Blocked' && !stillRunning) {
    // If the removal of the cluster is blocked, a person has to decide. Starting it again automatically could repeat
    // for ever.
    if (state.steps.some((step) => step.kind === 'DeleteCluster' && step.state === 'Blocked')) return state;
    if (onFailure === 'block') return state;
    return onFailure === 'undo' ? withOperation(state, { ...operation, phase: 'Undoing' }) : { ...end('Failed'), phase: 'Failed' };
  }
  if (phase === 'Cancelling' && !stillRunning) return end('Cancelled');
  if (plan.action === 'stuck') return blockOperation(state, id, stuckEvidence(state, plan));
  if (plan.action !== 'finished') return state;
  if (phase === 'Undoing') return end('Undone');
  if (phase !== 'Running') return state;
  if (!hasStage(operation, 'specification')) return end('Succeeded');
  // An operation must not succeed while Machines are missing, which can happen if a command arrived after planning.
  const lacking = ownersIn(state.desired).filter((owner) => touchesOwner(scope, owner) && lacksMachines(state, owner));
  if (lacking.some((owner) => scope !== undefined || roomInRecovery(state, owner) === Infinity)) return state;
  const ended = continueInWindow(succeed(end('Succeeded', forgetDrift(state)), operation, plan), operation, now);
  // A recovery does not wait for hosts, because neither backups nor remediations run while it is open.
  const reason = `${id} had too few hosts for all replicas`;
  const scaling = lacking.reduce((before, owner) => startAutomatic(before, { verb: 'scale', scope: [owner], reason, now }), ended);
  return hasRank(operation, 'recovery') ? continueRotation(scaling, id, now) : scaling;
}

/** Starts an operation for the rotation of keys that a recovery has left, unless another one has the control plane. */
function continueRotation(state: ClusterState, recovery: string, now: number): ClusterState {
  const owner = ownerOfControlPlane(state.desired);
  if (nextRotation(state) === undefined || operationOfOwner(state, owner) !== undefined) return state;
  return startAutomatic(state, { verb: 'apply', scope: [owner], reason: `the rotation of keys continues after ${recovery}`, now });
}

/**
 * Cleans up after a successful operation: forgets the specification saved for `--abort` and the user's `--skip` choices, except where
 * another operation still needs them.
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
      previous: previous === undefined ? undefined : withReplicasOf(withScopeOf(previous, done.desired, whole), done.desired, scope),
      previousSettings,
      recovery: scope === undefined ? undefined : recovery,
    }),
    ...(stillSkipped.length === 0 ? {} : { skipped: stillSkipped }),
  };
}

/**
 * Copies the current replicas within a scope into the specification that an abort restores, so that a later abort does not undo a finished
 * scale.
 */
function withReplicasOf(previous: DesiredCluster, desired: DesiredCluster, scope: Scope): DesiredCluster {
  return mapOwners(previous, (before, owner) =>
    includesOwner(scope, owner) ? { ...before, replicas: (findDesired(desired, owner) ?? before).replicas } : before,
  );
}

/**
 * Returns the specification that `--abort` restores for a paused or unapproved rollout: the previous one, but with the current
 * MachineDeployments and replicas. A MachineDeployment added since gets the old control-plane version, as no kubelet may be newer.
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
function stuckEvidence(state: ClusterState, { reasons, waiting }: StepPlan): Evidence {
  const ofCheck = waiting.some(({ cause }) => cause?.type === 'check');
  const { name } = state.desired.controlPlane;
  return {
    at: `cluster/${state.identity.name}: control plane ${name}`,
    error: noSafeStepError,
    message: reasons.join('\n'),
    attempts: 1,
    ...(ofCheck && { ofCheck }),
  };
}
