import { defined } from '../../api/defined.ts';
import type { ClusterState } from './cluster-state.ts';
import { type OperationVerb, followsSpecification, hasRank, hasRankOfAtLeast, isRollout } from './operation-kinds.ts';
import { automatic, isAutomatic, isOpen, isUnfinished, type Operation } from './operation.ts';
import { includesScope } from './scope.ts';

/**
 * Number of finished operations that the cluster state keeps, counted separately for those that people started and for
 * automatic ones. Unfinished operations are always kept.
 */
const keptOperations = 20;
const keptAutomatic = 10;

export type OperationStart = Pick<Operation, 'verb' | 'scope' | 'actor' | 'reason' | 'onFailure' | 'changes' | 'plan' | 'unpatched'> & {
  readonly now: number;
};

/**
 * Starts an operation and supersedes every unfinished operation whose scope it fully covers. A host patch or maintenance is superseded only
 * by a delete, a recovery or an operation of the same kind.
 */
export function startOperation(state: ClusterState, start: OperationStart): ClusterState {
  const { verb, scope, actor, reason, onFailure, changes, plan, unpatched, now } = start;
  const count = state.operationCount + 1;
  const id = `${state.identity.name}-${verb}-${count}`;
  const isCovered = (other: Operation): boolean =>
    followsSpecification(other) ? includesScope(scope, other.scope) : other.verb === verb || hasRankOfAtLeast(start, 'recovery');
  const superseded = state.operations.filter((other) => isUnfinished(other) && isCovered(other) && !continuesBeside(state, other, verb));
  const supersedes = superseded.length === 0 ? undefined : superseded.map((other) => other.id);
  const operation: Operation = {
    id,
    verb,
    phase: 'Running',
    actor,
    onFailure,
    startedAt: now,
    ...defined({ scope, reason, changes, plan, unpatched, supersedes }),
  };
  const before = state.operations.map((other) => (superseded.includes(other) ? supersede(other, { by: id, now }) : other));
  return {
    ...state,
    phase: phaseAtStart(state, verb),
    operations: forgetOldest([...before, operation]),
    operationCount: count,
  };
}

/**
 * True if a rollout is not superseded by a new operation of this kind. In a cluster with maintenance windows a scale or repair ends without
 * waiting for a window, so the rollout needs its own operation afterwards. A cancelled rollout stays cancelled.
 */
export function continuesBeside({ desired }: ClusterState, operation: Operation, next: OperationVerb): boolean {
  const isKept = operation.phase === 'Cancelled' || (operation.phase === 'Running' && desired.maintenanceSchedule !== undefined);
  return isKept && isRollout(operation) && hasRank({ verb: next }, 'urgent');
}

/** Starts an operation that no person has asked for. Without `changes`, the operation lists its reason as its only change. */
export function startAutomatic(
  state: ClusterState,
  start: Pick<OperationStart, 'verb' | 'scope' | 'changes' | 'now'> & { readonly reason: string },
): ClusterState {
  return startOperation(state, { actor: automatic, onFailure: 'block', changes: [start.reason], ...start });
}

/** Marks an operation as superseded. Its phase changes only while it is open: a cancelled or failed operation keeps its phase. */
function supersede(operation: Operation, { by, now }: { readonly by: string; readonly now: number }): Operation {
  const supersededBy = { ...operation, supersededBy: by };
  return isOpen(operation) ? { ...supersededBy, phase: 'Superseded', endedAt: now } : supersededBy;
}

/**
 * Drops the oldest finished operations from the state. Automatic operations have a limit of their own, because they are frequent and would
 * otherwise push out those of users. The journal keeps all.
 */
function forgetOldest(operations: readonly Operation[]): readonly Operation[] {
  const newest = new Set([
    ...operations.filter((operation) => !isAutomatic(operation)).slice(-keptOperations),
    ...operations.filter(isAutomatic).slice(-keptAutomatic),
  ]);
  return operations.filter((operation) => newest.has(operation) || isUnfinished(operation));
}

/** A new operation moves a cluster whose creation had failed back to Provisioning. */
function phaseAtStart({ phase }: ClusterState, verb: OperationVerb): ClusterState['phase'] {
  if (hasRank({ verb }, 'deletion')) return 'Deleting';
  return phase === 'Failed' ? 'Provisioning' : phase;
}
