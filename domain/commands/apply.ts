import { describeChange, describeValue } from '../../api/compare/compare-desired.ts';
import { knownReleases } from '../../api/kubernetes-releases.mjs';
import { defined } from '../../api/defined.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { canonicalHash } from '../rollout/canonical-hash.ts';
import { keepFirewall } from '../rollout/firewall-change.ts';
import { newCluster } from '../state/new-cluster.ts';
import { mapOwners } from '../state/owner.ts';
import { mayReach } from './check-rollout.ts';
import { scheduleConflicts, withoutTakenOver } from './schedule.ts';
import { planChangedError } from '../plan/agreed-plan.ts';
import { startOperation } from '../state/accept-command.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { ClusterPlacement } from '../state/identity.ts';
import { mergeApply, type ApplyConflict, type MergedApply } from './merge-apply.ts';
import { type AgreedPlan, type OnFailure, type Operation, type PlanOrder, isStopped } from '../state/operation.ts';
import { unfinishedOperations } from '../state/operations-of.ts';
import type { Scope } from '../state/scope.ts';
import { scopeOfChanges, changeDesired, mayChange, currentChange, hasRolloutLeft } from './change-cluster.ts';
import { checkCoreDns } from '../version/check-coredns.ts';
import { decideClusterVersions } from '../version/decide-cluster-versions.ts';
import { checkGrowth } from './check-growth.ts';
import { accept, operationFor, refuse, refuseStale, type Caller, type Decision } from './command.ts';
import { checkEncryption, settleSafeguards } from './settle-safeguards.ts';
import { goOn } from './go-on.ts';
import { isRollout, operationKind } from '../state/operation-kinds.ts';
import { isUntouched } from '../state/machine.ts';

export type ApplyRequest = Caller & {
  /** The validated specification of the cluster, with its secrets replaced by references. */
  readonly desired: DesiredCluster;
  /** UID and provider host that the admission workflow chose for the cluster. Used only if the cluster is new. */
  readonly placement: ClusterPlacement;
  readonly onFailure: OnFailure;
  /** Set by --force: the manifest overwrites values that commands such as `scale` have set since the last apply. */
  readonly force?: true;
  /** The plan that the user saw and confirmed. */
  readonly plan?: PlanOrder;
  /**
   * `specificationHash` of the cluster when the change was planned. Unlike `seenRevision`, it allows for scaling since then, so it suits a
   * change that is sent days later.
   */
  readonly seenSpecification?: string;
  /** When a change that is sent later was asked for (epoch milliseconds). It overwrites no later apply, and `force` nothing that a command has set since. */
  readonly askedAt?: number;
  /** True if no person is behind this apply. It then continues no stopped operation. */
  readonly keepsStopped?: true;
};

/** Returns a hash of a specification without what `scale` and `rollout restart` set. A cluster that does not exist has a hash too. */
export function specificationHash(desired: DesiredCluster | undefined): string {
  return canonicalHash(desired && mapOwners(desired, (wanted) => ({ ...wanted, replicas: 0, rollout: { ...wanted.rollout, after: 0 } })));
}

/** True if `hash` is undefined or that of `desired`. A default firewall, which Slipway adds by itself, is no difference. */
export function hasSpecification(desired: DesiredCluster | undefined, hash: string | undefined): boolean {
  if (hash === undefined || hash === specificationHash(desired)) return true;
  return (
    desired?.firewall !== undefined && Object.keys(desired.firewall).length === 0 && hash === specificationHash(keepFirewall(desired, {}))
  );
}

/** Creates the cluster that a manifest describes, changes it, or resumes a stopped operation. */
export function apply(state: ClusterState | undefined, request: ApplyRequest, now: number): Decision {
  const decision = decideApply(state, request, now);
  if (decision.action === 'refuse' || request.seenSpecification === undefined) return decision;
  return { ...decision, answer: { ...decision.answer, specification: specificationHash(decision.state.desired) } };
}

function decideApply(state: ClusterState | undefined, request: ApplyRequest, now: number): Decision {
  if (state === undefined) {
    return hasSpecification(undefined, request.seenSpecification)
      ? create(request, now)
      : refuse('NotFound', 'the cluster was deleted after the plan was made');
  }
  const stale = refuseStale(state, request);
  if (stale !== undefined) return stale;
  if (state.phase === 'Deleting') {
    return refuse('Conflict', `cluster ${state.identity.name} is being deleted; apply again when it is gone`);
  }
  const { desired: manifest, force = false, askedAt = Infinity, plan } = request;
  const merged = mergeApply({ current: state.desired, overrides: state.overrides ?? [], manifest });
  const { changes, conflicts, desired } = merged;
  const kept = request.keepsStopped === true ? unfinishedOperations(state).filter(isStopped) : [];
  if (changes.length === 0 && kept[0] !== undefined) {
    const { id, phase } = kept[0];
    return accept(state, 'attached', { operation: id, message: `operation ${id} stays ${phase}` });
  }
  const { appliedAt = 0 } = state;
  // A fleet that continues from the store sends its change again, although the cluster may have accepted it and been scaled since.
  const isRepeated = askedAt === appliedAt && request.keepsStopped === true;
  if (isRepeated && specificationHash(desired) === specificationHash(state.desired)) {
    return accept(state, 'attached', { message: `cluster ${state.identity.name} has accepted this change already` });
  }
  if (changes.length === 0) return applySame(state, request, now);
  // A changed manifest may be the remedy for a Blocked operation, but it would also continue what a person has cancelled.
  const cancelled = kept.find(({ phase }) => phase === 'Cancelled');
  if (cancelled !== undefined) return refuse('Conflict', `operation ${cancelled.id} was cancelled, and this change would continue it`);
  if (isRepeated || appliedAt > askedAt || !hasSpecification(state.desired, request.seenSpecification)) {
    return refuse('Conflict', 'the cluster was changed after the plan was made; apply again');
  }
  const unreachable = mayReach(state, changes, desired);
  if (unreachable !== undefined) return unreachable;
  const taken = [...conflicts.map(describeConflict), ...scheduleConflicts(state, manifest)];
  if (taken.length > 0 && (!force || conflicts.some(({ override }) => override.at > askedAt))) return refuse('Conflict', ...taken);
  const tooLarge = checkGrowth(state, desired);
  if (tooLarge !== undefined) return refuse('ChangeNotSupported', `${tooLarge} (replicas that the manifest leaves out stay as they are)`);
  // A Machine on which kubeadm has not run has no version to go back from.
  const versions = decideClusterVersions({
    desired,
    machines: state.machines.filter((machine) => !isUntouched(machine)),
    known: knownReleases,
  });
  if (versions.action === 'refuse') return refuse('ChangeNotSupported', ...versions.reasons);
  const coreDns = checkCoreDns(state.desired, desired);
  if (coreDns !== undefined) return refuse('ChangeNotSupported', coreDns);
  const conflict = mayChange(state, scopeOfChanges(changes, state.desired, desired));
  if (conflict !== undefined) return conflict;
  const reasons = [...changes.map(describeChange), ...(versions.action === 'chain' ? versions.reasons : [])];
  const start = { ...operationFor(request, reasons, now), ...defined({ plan }) };
  const changed = withOverrides(withoutTakenOver(changeDesired(state, { verb: 'apply', desired }, start)), merged);
  return accept({ ...changed, appliedAt: request.askedAt ?? now }, 'started', { reasons });
}

function create({ desired: manifest, placement, actor, reason, onFailure, askedAt }: ApplyRequest, now: number): Decision {
  const desired = settleSafeguards(manifest);
  const wrong = checkEncryption(desired);
  if (wrong !== undefined) return refuse('Invalid', wrong);
  const start = { verb: 'create', actor, onFailure, now, ...defined({ reason }) } as const;
  const created = { ...newCluster({ placement, desired, now }), appliedAt: askedAt ?? now };
  return accept(startOperation(created, start), 'started', { reasons: ['no such cluster exists'] });
}

function withOverrides({ overrides: _before, ...state }: ClusterState, { overrides }: Pick<MergedApply, 'overrides'>): ClusterState {
  return overrides.length === 0 ? state : { ...state, overrides };
}

/** Handles an apply of an unchanged manifest: attaches the caller to the running operation, or resumes a stopped one. */
function applySame(state: ClusterState, request: ApplyRequest, now: number): Decision {
  const reasons = ['a rollout is not finished'];
  const continued = hasRolloutLeft(state) ? goOn(state, operationFor(request, reasons, now)) : state;
  if (continued !== state) return accept(continued, 'attached', { reasons });
  const operation = unfinishedOperations(state).findLast(({ phase }) => phase !== 'Running') ?? currentChange(state);
  if (operation === undefined) return accept(resumeStopped(state, request, now), 'resumed', { reasons: ['nothing has been done yet'] });
  const { id, phase } = operation;
  switch (phase) {
    case 'Running':
      return accept(state, 'attached', { operation: id, reasons: [`operation ${id} is under way`] });
    case 'Cancelling':
    case 'Undoing':
      return refuse('Conflict', `operation ${id} is ${phase.toLowerCase()}; apply again when it has ended`);
    case 'Blocked':
    case 'Cancelled':
    case 'Failed':
      return accept(resumeStopped(state, request, now), 'resumed', { reasons: [`operation ${id} is ${phase}`] });
    case 'Undone':
      return refuse('Conflict', `operation ${id} was undone; apply again in a moment`);
    case 'Superseded':
    case 'Succeeded':
      return accept(takeOverFields(state, request, now), 'unchanged', {
        reasons: ['the cluster matches the manifest'],
        message: `cluster ${state.identity.name} is unchanged: it matches the manifest (revision ${state.revision})`,
      });
  }
}

/** Forgets that a command such as `scale` has overridden a field, once the applied manifest has the same value. */
function takeOverFields(state: ClusterState, { desired: manifest, askedAt }: ApplyRequest, now: number): ClusterState {
  const { overrides } = state;
  if (overrides === undefined) return state;
  const merged = mergeApply({ current: state.desired, overrides, manifest });
  return merged.overrides.length === overrides.length ? state : { ...withOverrides(state, merged), appliedAt: askedAt ?? now };
}

/**
 * Starts one new operation that continues all stopped ones. It takes the verb of the one that does most, because a scale or a replacement
 * would leave a rollout, images of hosts or ClusterResourceSets unfinished.
 */
function resumeStopped(state: ClusterState, request: ApplyRequest, now: number): ClusterState {
  const { actor, reason, onFailure } = request;
  const stopped = unfinishedOperations(state).filter(({ phase }) => phase !== 'Running');
  const resumed = stopped.findLast((each) => operationKind(each).goal === 'manifest') ?? stopped.findLast(isRollout) ?? stopped.at(-1);
  return startOperation(state, {
    verb: resumed?.verb ?? 'create',
    actor,
    onFailure,
    now,
    ...defined({ reason, scope: scopeOfAll(stopped), plan: agreedOnResume(resumed) }),
  });
}

function scopeOfAll(operations: readonly Operation[]): Scope {
  const scopes = operations.flatMap(({ scope }) => (scope === undefined ? [] : [scope]));
  return scopes.length < operations.length || scopes.length === 0
    ? undefined
    : [...new Map(scopes.flat().map((part) => [JSON.stringify([part.role, part.name, part.machine]), part])).values()];
}

/**
 * Returns the plan that a Blocked operation must still follow after it is resumed. Undefined if the operation is not Blocked, or if it
 * blocked for deviating from the plan that the user confirmed: resuming accepts the deviation.
 */
export function agreedOnResume(operation: Operation | undefined): AgreedPlan | undefined {
  return operation?.phase === 'Blocked' && operation.evidence?.error !== planChangedError ? operation.plan : undefined;
}

/**
 * Describes an apply's conflict with a field that another command has set. It has no timestamp, so a repeated apply prints the same text.
 */
function describeConflict({ change, override }: ApplyConflict): string {
  return `${describeChange(change)}: ${override.actor} set ${describeValue(change.from)} since the last apply (${override.operation}). Write that into the manifest to keep it; --force overrides it`;
}
