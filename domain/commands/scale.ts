import { checkControlPlaneReplicas } from '../../api/validation/replicas.ts';
import { defined } from '../../api/defined.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { planChangedError } from '../plan/agreed-plan.ts';
import { startOperation } from '../state/accept-command.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { operationKind } from '../state/operation-kinds.ts';
import { includesOwner } from '../state/scope.ts';
import { replicasField } from './merge-apply.ts';
import { type Operation, isStopped } from '../state/operation.ts';
import { operationOfOwner } from '../state/operations-of.ts';
import { isSameOwner, mapOwners, describeOwner, findDesired, findOwner, type Owner } from '../state/owner.ts';
import { noSuchOwner, accept, operationFor, refuse, type Caller, type Decision } from './command.ts';
import { agreedBefore, keepAgreed, setFields, mayChange, currentChange } from './change-cluster.ts';
import { checkGrowth } from './check-growth.ts';

export type ScaleRequest = Caller & { readonly owner: Owner; readonly replicas: number };

/** Changes the replicas of one owner. Refuses numbers that etcd's quorum does not allow before anything changes. */
export function scale(state: ClusterState, request: ScaleRequest, now: number): Decision {
  const { owner, replicas } = request;
  if (state.phase === 'Deleting') return refuse('Conflict', `cluster ${state.identity.name} is being deleted`);
  const current = findDesired(state.desired, owner)?.replicas;
  if (current === undefined) return refuse('NotFound', noSuchOwner(state, owner));
  const field = replicasField(owner);
  const wrong = checkReplicas(state, owner, replicas);
  if (wrong !== undefined) return refuse('Invalid', `${field}: Invalid value: ${replicas}: ${wrong}`);
  const conflict = mayChange(state, [owner]);
  if (conflict !== undefined) return conflict;
  if (current === replicas) return scaleToSame(state, request, now);
  const changes = [`${field}: ${current} → ${replicas}`];
  const setting = { verb: 'scale', desired: withReplicas(state.desired, owner, replicas), fields: [field] } as const;
  const scaled = setFields(keepAgreed(state, { scaled: true }), setting, operationFor(request, changes, now));
  return accept(scaled, 'started', { reasons: changes });
}

/**
 * Handles a scale to the current number of replicas. Like an apply of an unchanged manifest, it resumes a scale or a
 * removal that has stopped.
 */
function scaleToSame(state: ClusterState, request: ScaleRequest, now: number): Decision {
  const { owner, replicas } = request;
  const operation = operationOfOwner(state, owner) ?? currentChange(state);
  const reasons = operation === undefined ? [] : reasonsToResume(state, owner, operation);
  if (operation === undefined || reasons.length === 0) {
    return accept(state, 'unchanged', {
      reasons: [`${describeOwner(owner)} has ${replicas} replicas already`],
      ...defined({ operation: operation?.id }),
    });
  }
  const { changes = [], evidence, scope } = operation;
  const kept = keepAgreed(state);
  const plan = evidence?.error === planChangedError ? undefined : agreedBefore(kept, scope);
  const start = { verb: 'scale', ...operationFor(request, changes, now), ...defined({ scope, plan }) } as const;
  return accept(startOperation(kept, start), 'resumed', { reasons });
}

/**
 * Returns the reasons why repeating `scale` should resume a stopped operation, or none. It does if the operation scaled the same control
 * plane or MachineDeployment, or left one of its Machines half removed.
 */
function reasonsToResume(state: ClusterState, owner: Owner, { id, phase, verb, scope }: Operation): readonly string[] {
  const kind = operationKind({ verb });
  if (!isStopped({ phase }) || kind.scope === 'cluster') return [];
  const isScaled = state.overrides?.some(({ field }) => field === replicasField(owner)) === true;
  const isOfOwner = kind.goal === 'replicas' && isScaled && includesOwner(scope, owner);
  const halfRemoved = state.machines.filter(
    (machine) => machine.phase === 'Deleting' && findOwner(state.desired, machine) === findDesired(state.desired, owner),
  );
  if (!isOfOwner && halfRemoved.length === 0) return [];
  return [`operation ${id} is ${phase}`, ...halfRemoved.map(({ name }) => `the removal of Machine ${name} had begun`)];
}

function checkReplicas(state: ClusterState, owner: Owner, replicas: number): string | undefined {
  const { desired } = state;
  if (owner.role === 'control-plane') {
    const wrong = checkControlPlaneReplicas(replicas);
    if (wrong !== undefined) return `${wrong.message}; ${wrong.expected}`;
    if (replicas < 3 && desired.controlPlane.rollout?.maxSurge === 0) return withoutRoom;
  } else if (!Number.isInteger(replicas) || replicas < 0) return 'must be a whole number; use 0 or more';
  return checkGrowth(state, withReplicas(desired, owner, replicas));
}

const withoutRoom =
  'with maxSurge 0 etcd would lose its majority when the first Machine is removed; use 3 or more, or apply maxSurge 1 first';

function withReplicas(desired: DesiredCluster, owner: Owner, replicas: number): DesiredCluster {
  return mapOwners(desired, (wanted, each) => (isSameOwner(each, owner) ? { ...wanted, replicas } : wanted));
}
