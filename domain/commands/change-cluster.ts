import { compareDesired, type DesiredChange } from '../../api/compare/compare-desired.ts';
import { defined } from '../../api/defined.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { keepDroppedSchedule } from '../backup/wanted-schedule.ts';
import { addonsHash, publishedBefore, wantedPublished } from '../rollout/published.ts';
import { rolloutId } from '../rollout/wanted-templates.ts';
import { continuesBeside, startOperation, type OperationStart } from '../state/accept-command.ts';
import { currentOperation, type ClusterState, isInitialized } from '../state/cluster-state.ts';
import { type OperationVerb, followsSpecification, hasRank, operationKind, isRollout } from '../state/operation-kinds.ts';
import { storedName } from './merge-apply.ts';
import type { AgreedPlan, Operation } from '../state/operation.ts';
import { unfinishedOperations, cancelOf, ownerOfStep } from '../state/operations-of.ts';
import { ownerOfControlPlane, findDesired, type Owner, kindOf, describeOwner, findOwner } from '../state/owner.ts';
import { pendingRecovery } from '../state/recovery.ts';
import { includesScope, touchesOwner, type Scope, includesOwner } from '../state/scope.ts';
import { refuse, type Refusal } from './command.ts';
import { findHandOvers } from '../plan/hand-over.ts';
import { rememberParts } from '../rollout/template-parts.ts';
import { beginMove } from '../rollout/endpoint-move.ts';
import { canonicalHash } from '../rollout/canonical-hash.ts';
import { runningSteps } from '../state/plan-parts.ts';
import { templateHash } from '../rollout/machine-template.ts';
import { controlPlanesOf } from '../state/machine.ts';
import { describeRuntime } from '../../api/runtime.ts';

export type ChangeRequest = Omit<OperationStart, 'verb' | 'scope' | 'unpatched'>;

/**
 * Refuses to change the given control plane or MachineDeployments while the cluster is being recovered, created or adopted, or while an
 * operation on them is Cancelling or Undoing. Other operations do not prevent a change, so that a user can correct a mistake at once.
 */
export function mayChange(state: ClusterState, owners: readonly Owner[]): Refusal | undefined {
  const recovery = pendingRecovery(state);
  if (recovery !== undefined) {
    return refuse(
      'Conflict',
      `cluster ${state.identity.name} is being recovered from backup ${recovery.backup.id} (${currentOperation(state)?.id}); try again when its API server answers`,
    );
  }
  const concerned = unfinishedOperations(state).filter(({ scope }) => owners.some((owner) => touchesOwner(scope, owner)));
  for (const { id, verb, phase } of concerned) {
    if (phase === 'Cancelling' || phase === 'Undoing') {
      return refuse('Conflict', `operation ${id} is ${phase.toLowerCase()}; try again when it has ended`);
    }
    if (phase === 'Running' && hasRank({ verb }, 'set-up')) {
      return refuse('Conflict', `operation ${id} is under way; try again when it has ended, or cancel it first`);
    }
  }
  return undefined;
}

/**
 * Keeps a plan that the user confirmed valid after `scale` or `restart`, which change no Machine template. Steps must still match the plan,
 * but its hash is no longer checked, because the hash covers the old specification.
 */
export function keepAgreed(state: ClusterState, change: Pick<AgreedPlan, 'scaled'> = {}): ClusterState {
  const operations = state.operations.map((operation) =>
    operation.plan === undefined ? operation : { ...operation, plan: { ...operation.plan, ...change, checked: true as const } },
  );
  return { ...state, operations };
}

/**
 * Changes fields of the specification for `scale`, `restart` or `undo`, and records who did it. A later apply of the older manifest is then
 * refused instead of silently resetting the fields.
 */
export function setFields(
  state: ClusterState,
  setting: { readonly verb: OperationVerb; readonly desired: DesiredCluster; readonly fields: readonly string[] },
  changeRequest: ChangeRequest,
): ClusterState {
  const { fields: shown, ...wanted } = setting;
  const fields = shown.map(storedName);
  const started = changeDesired(state, wanted, changeRequest);
  const set = { actor: changeRequest.actor, operation: currentOperation(started)?.id ?? '', at: changeRequest.now };
  const others = (state.overrides ?? []).filter(({ field }) => !fields.includes(field));
  return { ...started, overrides: [...others, ...fields.map((field) => ({ field, ...set }))] };
}

/** Stores a new specification and starts an operation on the control plane and MachineDeployments that it changes. */
export function changeDesired(
  state: ClusterState,
  { verb, desired }: { readonly verb: OperationVerb; readonly desired: DesiredCluster },
  changeRequest: ChangeRequest,
): ClusterState {
  const changed = mayBeSideBySide(state) ? scopeOfChanges(compareDesired(state.desired, desired), state.desired, desired) : undefined;
  const scope = changed && (isRollout({ verb }) ? withCorrected(state, changed) : changed);
  const inherited = operationKind({ verb }).inheritsPlan ? agreedBefore(state, scope) : undefined;
  const isStillUsed = state.operations.some((other) => other.plan === inherited && continuesBeside(state, other, verb));
  const plan = changeRequest.plan ?? (isStillUsed ? undefined : inherited);
  return startOperation(withDesired(state, desired), { verb, ...changeRequest, ...defined({ scope, plan }) });
}

/**
 * Adds the scopes of the operations that are Blocked at a step of a changed owner. The change may be their remedy, and would otherwise wait
 * for that step. What a person has cancelled stays out.
 */
function withCorrected(state: ClusterState, changed: NonNullable<Scope>): Scope {
  const parts = unfinishedOperations(state).flatMap(({ id, phase, scope = [] }) => {
    const isCorrected = state.steps.some(
      (step) => step.operation === id && step.state === 'Blocked' && includesOwner(changed, ownerOfStep(state, step)),
    );
    return phase === 'Blocked' && isCorrected ? scope : [];
  });
  const more = parts.filter((part) => part.machine === undefined && !includesOwner(changed, part) && cancelOf(state, part) === undefined);
  return [...changed, ...new Map(more.map((part) => [describeOwner(part), part])).values()];
}

/** True if operations with different scopes may run side by side. A create or a recovery is one operation on the whole cluster. */
export function mayBeSideBySide(state: ClusterState): boolean {
  return state.phase === 'Provisioned' && pendingRecovery(state) === undefined;
}

/**
 * Returns the confirmed plan that a new operation inherits from the operation that it supersedes, or else from a rollout that stopped at a
 * pause or an approval gate.
 */
export function agreedBefore(state: ClusterState, scope: Scope): AgreedPlan | undefined {
  const superseded = unfinishedOperations(state).findLast(
    (operation) => operation.plan !== undefined && includesScope(scope, operation.scope),
  );
  return superseded?.plan ?? (hasRolloutLeft(state) ? currentChange(state)?.plan : undefined);
}

/** True if all operations have ended, but a rollout that was paused or waited for approval is not finished. */
export function hasRolloutLeft(state: ClusterState): boolean {
  return unfinishedOperations(state).length === 0 && (state.holdUps ?? []).some(({ recheck }) => recheck !== true);
}

/** Stores a new specification. Removes approvals and skipped phases that applied only to the old one. */
export function withDesired(state: ClusterState, desired: DesiredCluster): ClusterState {
  // Keeps the hashes of the configuration and add-ons that the cluster has now. The planner compares them with the new specification.
  const before = publishedBefore(state);
  // Records that the encryption key of Secrets is changing. Otherwise, if the user reverted a rotation half-way, the planner would see no
  // change and would not re-encrypt the Secrets.
  const isOtherKey = (desired.controlPlane.secretsKey ?? 0) !== (state.desired.controlPlane.secretsKey ?? 0);
  const published = { ...before, ...(isOtherKey && { secretsKey: 'changing' }) };
  const control = rolloutControlFor({ ...withHandOvers(state, desired), desired });
  const { skipped = [], ...rest } = state;
  const leaving = new Set(state.machines.filter((machine) => machine.phase === 'Deleting').map(({ name }) => name));
  const stillSkipped = skipped.filter(({ step }) =>
    state.steps.some(({ id, kind, machine = '' }) => id === step && kind === 'RemoveMachine' && leaving.has(machine)),
  );
  return {
    ...rest,
    ...(stillSkipped.length === 0 ? {} : { skipped: stillSkipped }),
    ...control,
    ...beginMove(state, desired),
    ...keepDroppedSchedule(state, desired),
    ...(mayBeginAnew(state, desired)
      ? withNewSettings(state, desired)
      : { machines: rememberParts(state.machines, state.desired, desired), published }),
    ...(desired.rotateKeys && { keys: state.keys ?? { rotated: {} } }),
    desired,
    addonsReady: state.addonsReady && addonsHash(desired) === addonsHash(state.desired),
    ...rememberSets(state, desired),
    revision: state.revision + 1,
    ...wholeBefore(state),
  };
}

/** Keeps the ClusterResourceSets that a change replaces, so that the objects which it changes are updated in spite of ApplyOnce. */
function rememberSets({ desired, addonsReady, earlierSets = [] }: ClusterState, next: DesiredCluster): Pick<ClusterState, 'earlierSets'> {
  const { resourceSets: before = [] } = desired;
  if (canonicalHash(before) === canonicalHash(next.resourceSets ?? [])) return {};
  const others = addonsReady ? [] : earlierSets.filter((sets) => canonicalHash(sets) !== canonicalHash(before));
  return { earlierSets: [...others, before] };
}

/** True if no `kubeadm init` has succeeded or runs, and the control planes that are made have the version to run it with. */
function mayBeginAnew(state: ClusterState, { controlPlane }: DesiredCluster): boolean {
  if (state.phase === 'Provisioned' || state.recovery !== undefined || isInitialized(state) || runningSteps(state).length > 0) return false;
  return controlPlanesOf(state.machines).every(({ version }) => version === controlPlane.version);
}

/** Gives the Machines of a failed create the new settings, which their next bootstrap writes. Another version or machine needs a new one. */
function withNewSettings({ machines }: ClusterState, desired: DesiredCluster): Pick<ClusterState, 'machines' | 'published'> {
  const renewed = machines.map((machine) => {
    const { version, infrastructure } = findOwner(desired, machine) ?? {};
    const fits = version === machine.version && canonicalHash(infrastructure) === canonicalHash(machine.infrastructure);
    return fits ? { ...machine, ...defined({ template: templateHash(desired, machine) }) } : machine;
  });
  return { machines: renewed, published: wantedPublished(desired, desired.controlPlane) };
}

/** Returns the specification and settings that an abort restores: the latest that were fully rolled out. */
export function wholeBefore(state: ClusterState): Pick<ClusterState, 'previous' | 'previousSettings'> {
  const { desired, previous, overrides, backupSchedule } = state;
  const isWhole = unfinishedOperations(state).length === 0 && !hasRolloutLeft(state);
  // If an earlier change is still unfinished, its rollback point is kept, so that an abort reverts both changes.
  if (!isWhole && previous !== undefined) return {};
  return { previous: desired, previousSettings: defined({ overrides, backupSchedule }) };
}

function withHandOvers(state: ClusterState, desired: DesiredCluster): ClusterState {
  const handOvers = findHandOvers(state, desired);
  return handOvers.length === 0 && state.rollouts?.handOvers === undefined
    ? state
    : { ...state, rollouts: { ...state.rollouts, handOvers } };
}

/** Drops the rollout pauses of deleted MachineDeployments, and the approvals and in-place upgrade choices of earlier rollouts. */
function rolloutControlFor({ rollouts, desired }: Pick<ClusterState, 'rollouts' | 'desired'>): Pick<ClusterState, 'rollouts'> {
  if (rollouts === undefined) return {};
  const { paused = [], approvals = [], ways, ...others } = rollouts;
  return {
    rollouts: {
      ...others,
      ...(ways?.rollout === rolloutId(desired) ? { ways } : {}),
      paused: paused.filter(({ owner: name, role }) => findDesired(desired, { role, name }) !== undefined),
      approvals: approvals.filter(({ rollout }) => rollout === rolloutId(desired)),
    },
  };
}

/** True if the change belongs to this owner or to a template that the owner refers to. */
export function touches({ object }: DesiredChange, { role, name }: Owner): boolean {
  return object.kind === kindOf(role) && object.name === name;
}

/**
 * Returns the scope of a specification change: the affected MachineDeployments and control plane. Changes to the whole cluster or to Nodes
 * count as changes of the control plane.
 */
export function scopeOfChanges(changes: readonly DesiredChange[], before: DesiredCluster, after: DesiredCluster): NonNullable<Scope> {
  const names = new Set([...before.machineDeployments, ...after.machineDeployments].map(({ name }) => name));
  const isOfAllHosts = describeRuntime(before.runtime) !== describeRuntime(after.runtime);
  const deployments = [...names]
    .map((name): Owner => ({ role: 'worker', name }))
    .filter((owner) => isOfAllHosts || changes.some((change) => touches(change, owner)));
  const isAddedOrRemoved = (owner: Owner): boolean => [before, after].some((desired) => findDesired(desired, owner) === undefined);
  const isOfCluster =
    deployments.some(isAddedOrRemoved) || changes.some(({ object, effect }) => effect === 'nodes' || object.kind !== 'MachineDeployment');
  return isOfCluster ? [ownerOfControlPlane(before), ...deployments] : deployments;
}

/**
 * Returns the newest open operation, else the newest of all. Ignores host patches and maintenance, because a change of the
 * specification never continues them.
 */
export function currentChange({ operations }: Pick<ClusterState, 'operations'>): Operation | undefined {
  return currentOperation({ operations: operations.filter(followsSpecification) });
}
