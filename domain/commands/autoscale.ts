import type { ClusterState } from '../state/cluster-state.ts';
import { replicasField } from './merge-apply.ts';
import { isRecovering } from '../state/recovery.ts';
import { behindTemplate } from '../rollout/rollout-turn.ts';
import { autoscaler, type Operation } from '../state/operation.ts';
import { operationOfOwner, unfinishedOperations } from '../state/operations-of.ts';
import { machinesOf, isSameOwner, describeOwner, findDesired, type Owner } from '../state/owner.ts';
import { includesOwner, touchesOwner } from '../state/scope.ts';
import { refuse, type Decision } from './command.ts';
import { scale } from './scale.ts';
import { letGoFirst } from '../state/machine-annotations.ts';
import { restsUntilWindow } from '../state/windows.ts';

/** A change of one MachineDeployment's replicas that the autoscaler wants. */
export type GroupChange = {
  readonly group: string;
  readonly from: number;
  readonly to: number;
  /** Names of the Machines to remove when the group shrinks. */
  readonly machines?: readonly string[];
  readonly reason: string;
};

export type AutoscalerRequest = {
  /** UID of the cluster that the autoscaler examined. */ readonly uid: string;
  readonly changes: readonly GroupChange[];
};

/** Returns why the autoscaler may not scale this cluster now. Undefined: it may. */
export function whyNotScaled(state: ClusterState): string | undefined {
  if (state.paused !== undefined) return 'the cluster is paused';
  if (isRecovering(state)) return 'the cluster is being recovered';
  return state.phase === 'Provisioned' ? undefined : `the cluster is ${state.phase}`;
}

/**
 * Returns the operation that the autoscaler must wait for before it scales a MachineDeployment, such as a user's change or a rollout. An
 * operation on several parts of the cluster counts only until it has finished with this MachineDeployment. Replacing a single Machine only
 * prevents shrinking, and so does a rollout that waits for a maintenance window.
 */
export function operationAt(state: ClusterState, owner: Owner, change: 'grow' | 'shrink'): Operation | undefined {
  const isOfOthers = operationOfOwner(state, owner)?.actor !== autoscaler;
  return unfinishedOperations(state).find(({ scope, actor, phase }) => {
    if (actor === autoscaler || !touchesOwner(scope, owner)) return false;
    if (!includesOwner(scope, owner)) return change === 'shrink';
    if (change === 'grow' && phase === 'Running' && restsUntilWindow(state, owner)) return false;
    const isAlone = scope?.every((part) => isSameOwner(part, owner)) === true;
    return isAlone || (isOfOthers && !isSettled(state, owner));
  });
}

/** True if all Machines of a MachineDeployment are Running and have its newest template. */
function isSettled(state: ClusterState, owner: Owner): boolean {
  const deployment = findDesired(state.desired, owner);
  const machines = machinesOf(state.machines, owner);
  return (
    deployment !== undefined &&
    machines.length === deployment.replicas &&
    machines.every(({ phase, deletion }) => phase === 'Running' && deletion === undefined) &&
    behindTemplate(state, deployment).size === 0
  );
}

/**
 * Applies those replica changes of the autoscaler's request that are possible now. The autoscaler reconsiders the rest in its next round.
 */
export function autoscale(state: ClusterState, { uid, changes }: AutoscalerRequest, now: number): ClusterState {
  if (uid !== state.identity.uid) return state;
  return changes.reduce((before, change) => {
    const decision = autoscaleGroup(before, change, now);
    return decision.action === 'accept' ? decision.state : before;
  }, state);
}

/**
 * Scales a MachineDeployment for the autoscaler. Refuses if a person, a remediation or a rollout is changing the same
 * MachineDeployment.
 */
export function autoscaleGroup(state: ClusterState, { group, from, to, machines = [], reason }: GroupChange, now: number): Decision {
  const owner = { role: 'worker', name: group } as const;
  const current = findDesired(state.desired, owner)?.replicas;
  if (whyNotScaled(state) !== undefined) return refuse('Conflict', `cluster ${state.identity.name} cannot be autoscaled now`);
  if (current !== from) return refuse('Conflict', `${describeOwner(owner)} has ${current ?? 'no'} replicas by now`);
  const other = operationAt(state, owner, to > from ? 'grow' : 'shrink');
  if (other !== undefined) return refuse('Conflict', `operation ${other.id} is changing ${describeOwner(owner)}`);
  const decision = scale(letGoFirst(state, machines), { owner, replicas: to, actor: autoscaler, reason }, now);
  if (decision.action === 'refuse' || decision.answer.result !== 'started') return refuse('Conflict', ...decision.reasons);
  // Remembers the replicas from before autoscaling, so that applying a manifest with that number does not undo the autoscaler's change.
  const field = replicasField(owner);
  const instead = state.overrides?.find((override) => override.field === field)?.instead ?? from;
  const overrides = (decision.state.overrides ?? []).map((override) => (override.field === field ? { ...override, instead } : override));
  return { ...decision, state: { ...decision.state, overrides } };
}
