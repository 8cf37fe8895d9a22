import { compareDesired } from '../../api/compare/compare-desired.ts';
import { defined } from '../../api/defined.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { sortRemovals, takeBack } from '../steps/take-back.ts';
import { noWayBack, noWayBackInPlace } from '../rollout/point-of-no-return.ts';
import { startOperation } from '../state/accept-command.ts';
import type { ClusterState, FieldOverride } from '../state/cluster-state.ts';
import type { Machine } from '../state/machine.ts';
import { hasRank, operationKind } from '../state/operation-kinds.ts';
import type { Operation, OperationDecision } from '../state/operation.ts';
import { operationOfOwner, unfinishedOperations } from '../state/operations-of.ts';
import { type Owner, ownerOf, ownerOfControlPlane, ownersIn } from '../state/owner.ts';
import { includesOwner, touchesOwner, type Scope, withScopeOf } from '../state/scope.ts';
import { withDesired } from './change-cluster.ts';
import { withOperation } from '../state/update-state.ts';
import { isOlder } from '../version/oldest-version.ts';
import { accept, operationFor, refuse, type Decision, type Refusal } from './command.ts';
import { continueOperation, withDecision } from './continue-operation.ts';
import { goBack } from '../recovery/go-back.ts';
import { isFieldOf } from './merge-apply.ts';
import { isFirewallRefused, keepFirewall } from '../rollout/firewall-change.ts';
import { checkRotations } from '../rollout/rotate-keys.ts';

/**
 * Aborts a Blocked or Cancelled operation: restores the earlier specification of the control plane or MachineDeployments that it changed.
 * Machines that the operation created are removed.
 */
export function abort(state: ClusterState, operation: Operation, decision: OperationDecision): Decision {
  const { phase, scope } = operation;
  const { previous } = state;
  if (phase !== 'Blocked' && phase !== 'Cancelled') return refuseNotBlocked(state, operation);
  const way = operationKind(operation).waysOut.abort;
  if (way.action === 'end') return endBlocked(state, operation, decision, way.result);
  if (way.action === 'refuse') return refuseAbort(state, operation, way.reason);
  if (previous === undefined) return refuseAbort(state, operation, 'has no earlier state to restore');
  const ofKeys = includesOwner(scope, ownerOfControlPlane(state.desired)) ? checkRotations(state, previous) : undefined;
  const careful = goBack(previous, state.desired);
  const { rotateKeys: _asked, ...earlier } = isFirewallRefused(state) ? keepFirewall(careful, previous) : careful;
  // Until the old keys are distrusted, an abort takes their rotation back.
  const { rotateKeys } = ofKeys === undefined ? previous : state.desired;
  const { desired, lowered } = withoutNewerWorkers(withScopeOf(state.desired, { ...earlier, ...defined({ rotateKeys }) }, scope));
  if (ofKeys !== undefined && compareDesired(state.desired, desired).length === 0) {
    return refuseAbort(state, operation, 'has begun to distrust the old keys, which cannot be undone');
  }
  const against = whyTooLate(state, desired);
  if (against.length > 0) return refuse('Conflict', ...against);
  const { back, running, tooFar } = sortRemovals(state, operation);
  const reasons = [
    'Slipway restores the specification from before the operation',
    ...(ofKeys === undefined ? [] : ['the rotation of keys continues: it has begun to distrust the old ones']),
    ...lowered.map(
      ({ name }) => `MachineDeployment ${name} gets ${desired.controlPlane.version}: it must not be newer than the control plane`,
    ),
    ...back.map(({ name }) => `the removal of Machine ${name} is cancelled: it had not got past the drain`),
    ...running.map(({ name }) => `the removal of Machine ${name} continues: it has already begun`),
    ...tooFar.map(({ name }) => `the removal of Machine ${name} continues: it has gone too far to be cancelled`),
  ];
  const since = begunAt(state, operation);
  const decided =
    phase === 'Cancelled' ? withOperation(state, withDecision(operation, decision)) : continueOperation(state, operation, decision);
  const machines = takeBack(state.machines, { names: back.map(({ name }) => name), now: decision.at });
  const asked = machinesAskedToGo(state, operation);
  const before = {
    ...withSettingsOfBefore(decided, since, scope),
    machines: machines.map((machine) =>
      touchesOwner(scope, ownerOf(machine)) ? asBefore(machine, { since, isAsked: asked.has(machine.name) }) : machine,
    ),
  };
  // Adds the `lowered` MachineDeployments to the scope, unless they have an operation: superseding that could undo a user's cancel.
  const wider = scope && [...scope, ...lowered.filter((owner) => operationOfOwner(state, owner) === undefined)];
  const start = { verb: 'apply', ...operationFor(decision, reasons, decision.at), ...defined({ scope: wider }) } as const;
  return accept(startOperation(withDesired(before, desired), start), 'started', { reasons });
}

/** Gives newer MachineDeployments the control plane's version. Otherwise they would wait for ever for the aborted upgrade. */
function withoutNewerWorkers(restored: DesiredCluster): { readonly desired: DesiredCluster; readonly lowered: readonly Owner[] } {
  const { version } = restored.controlPlane;
  const newer = restored.machineDeployments.filter((deployment) => isOlder(version, deployment.version));
  const machineDeployments = restored.machineDeployments.map((each) => (newer.includes(each) ? { ...each, version } : each));
  return { desired: { ...restored, machineDeployments }, lowered: newer.map(({ name }) => ({ role: 'worker', name })) };
}

function refuseAbort({ identity, recovery }: ClusterState, operation: Operation, reason: string): Refusal {
  const { id, phase } = operation;
  const remove = `delete it to abort (slipway delete cluster ${identity.name})`;
  if (operationKind(operation).waysOut.undo) return refuse('Conflict', `${id} ${reason}: ${remove}`);
  if (hasRank(operation, 'recovery') && recovery?.from !== undefined) {
    return refuse('Conflict', `${id} makes a new cluster from a backup: ${remove}`);
  }
  const instead = phase === 'Blocked' ? 'Use --retry' : `slipway describe cluster ${identity.name} shows how to continue it`;
  return refuse('Conflict', `${id} ${reason}. ${instead}`);
}

/** Returns why an abort cannot take the control plane back to the Kubernetes version in `desired`. Empty if it can. */
function whyTooLate(state: ClusterState, desired: DesiredCluster): readonly string[] {
  const inPlace = noWayBackInPlace(state, desired);
  const isUpgrade = isOlder(state.desired.controlPlane.version, desired.controlPlane.version);
  return inPlace.length === 0 && !isUpgrade ? noWayBack(state, desired) : inPlace;
}

/** Ends a Blocked patch or maintenance. What it has done stays, and the step of a patch has uncordoned the Node already. */
function endBlocked(state: ClusterState, operation: Operation, decision: OperationDecision, result: string): Decision {
  const { id, phase } = operation;
  if (phase !== 'Blocked') return refuseNotBlocked(state, operation);
  const ended = withOperation(state, { ...withDecision(operation, decision), phase: 'Cancelled', endedAt: decision.at });
  return accept(ended, 'changed', { operation: id, message: `${id} ${result}` });
}

export function refuseNotBlocked({ identity }: ClusterState, operation: Operation | undefined): Refusal {
  const instead = operation === undefined ? '' : `: ${operation.id} is ${operation.phase}`;
  return refuse('Conflict', `cluster ${identity.name} is not Blocked${instead}`);
}

/** Returns the names of Machines that are being restarted or replaced individually by unfinished operations other than the given one. */
function machinesAskedToGo(state: ClusterState, { id }: Operation): ReadonlySet<string> {
  const others = unfinishedOperations(state).filter((other) => other.id !== id);
  return new Set(others.flatMap(({ scope = [] }) => scope.flatMap(({ machine }) => machine ?? [])));
}

/**
 * On abort, restores the field overrides and the backup schedule that CLI commands had set before the operation began. Keeps newer
 * overrides on control planes and MachineDeployments outside the operation's scope.
 */
function withSettingsOfBefore({ overrides = [], ...state }: ClusterState, since: number, scope: Scope): ClusterState {
  const { previousSettings = {} } = state;
  const owners = ownersIn(state.desired).filter((owner) => touchesOwner(scope, owner));
  const isWithin = ({ field }: FieldOverride): boolean => scope === undefined || owners.some((owner) => isFieldOf(field, owner));
  const stay = overrides.filter((override) => override.at < since || !isWithin(override));
  const back = (previousSettings.overrides ?? []).filter(
    (override) => isWithin(override) && !stay.some((kept) => kept.field === override.field),
  );
  const kept = [...stay, ...back];
  return { ...previousSettings, ...state, ...(kept.length === 0 ? {} : { overrides: kept }) };
}

/**
 * Updates a Machine's record for an abort. Cancels the Machine's removal, unless another operation requested it. A Machine that the aborted
 * operation created is marked to be removed first, regardless of deletePolicy.
 */
function asBefore({ deletion, ...machine }: Machine, { since, isAsked }: { readonly since: number; readonly isAsked: boolean }): Machine {
  // The RemoveMachine step continues after the abort. Without `deletion.keep`, it would delete the Machine or open no breakfix ticket.
  const goesToBreakfix = machine.phase === 'Deleting' && deletion?.keep === true;
  const kept = deletion !== undefined && (isAsked || deletion.beside === true || goesToBreakfix) ? { ...machine, deletion } : machine;
  return machine.createdAt < since ? kept : { ...kept, madeInVain: true };
}

/** Returns when the operation began. If it superseded others, returns the earliest start among them. */
function begunAt({ operations }: Pick<ClusterState, 'operations'>, { startedAt, supersedes = [] }: Operation): number {
  const before = operations.filter(({ id }) => supersedes.includes(id)).map((operation) => begunAt({ operations }, operation));
  return Math.min(startedAt, ...before);
}
