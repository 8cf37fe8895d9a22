import { defined } from '../../api/defined.ts';
import { currentOperation, type ClusterState } from '../state/cluster-state.ts';
import { type Owner, describeOwner, ownersIn } from '../state/owner.ts';
import type { RolloutControl, RolloutRequest } from '../state/rollout-control.ts';
import type { PlannedHosts } from '../state/operation.ts';

/** Fields of every command: who sends it, why, and which revision of the cluster the user saw. */
export type Caller = {
  /** User and computer that send the command, for example "anna@laptop". */
  readonly actor: string;
  readonly reason?: string;
  /** Revision of the cluster that the user saw. The command is refused if the cluster has another revision by now. */
  readonly seenRevision?: number;
  /**
   * Claims whose data the user agrees to lose in the command's operation (--allow-data-loss), each as "namespace/name". Other objects of a
   * chart begin with their kind.
   */
  readonly mayLose?: readonly string[];
  /** The hosts that the user has seen in the plan. */
  readonly hosts?: PlannedHosts;
  /** Why the command's operation need not wait for a maintenance window (--outside-window). */
  readonly outsideWindow?: string;
};

/** Type of the ApplicationFailure that refuses a command. The CLI derives its exit code from it. */
export type RefusalType = 'Conflict' | 'ChangeNotSupported' | 'NotFound' | 'Invalid';

export type Refusal = { readonly action: 'refuse'; readonly refusal: RefusalType; readonly reasons: readonly string[] };

export type CommandAccepted = {
  /** ID of the operation that the command started or concerns. Empty if the cluster has never had an operation. */
  readonly operationId: string;
  /**
   * What an accepted command did:
   * started    a new operation was started
   * changed    only the cluster's record has changed, which needs no operation
   * unchanged  the cluster already is as requested
   * attached   an operation that does the same is already running
   * resumed    a Blocked, Cancelled or Failed operation continues
   */
  readonly result: 'started' | 'changed' | 'unchanged' | 'attached' | 'resumed';
  readonly revision: number;
  /** The cluster's `specificationHash` after an apply. Set only if the request has `seenSpecification`. */
  readonly specification?: string;
  /** Summary of the command's result, which the CLI prints. */
  readonly message: string;
};

export type Accepted = {
  readonly action: 'accept';
  readonly state: ClusterState;
  readonly answer: CommandAccepted;
  /** What the command changes, one line each, or why it changes nothing. */
  readonly reasons: readonly string[];
};

export type Decision = Accepted | Refusal;

export function resultOf(decision: Decision): CommandAccepted['result'] | 'refused' {
  return decision.action === 'refuse' ? 'refused' : decision.answer.result;
}

/**
 * A command that changes a cluster. It is a pure function, so that the cluster workflow does exactly what `slipway
 * plan` has shown. `now` is epoch milliseconds.
 */
export type Command<Request extends Caller> = (state: ClusterState | undefined, request: Request, now: number) => Decision;

export function refuse(refusal: RefusalType, ...reasons: readonly string[]): Refusal {
  return { action: 'refuse', refusal, reasons };
}

/**
 * @param about.reasons undefined: the message is the only reason
 * @param about.operation ID of the operation to name in the command's answer. Defaults to the cluster's current operation.
 */
export function accept(
  state: ClusterState,
  result: CommandAccepted['result'],
  about: { readonly reasons?: readonly string[]; readonly operation?: string; readonly message?: string },
): Accepted {
  const { operation: operationId = currentOperation(state)?.id ?? '' } = about;
  const { message = describeResult(state.identity.name, { result, operationId }), reasons = [message] } = about;
  return { action: 'accept', state, answer: { operationId, result, revision: state.revision, message }, reasons };
}

function describeResult(cluster: string, { result, operationId }: Pick<CommandAccepted, 'result' | 'operationId'>): string {
  switch (result) {
    case 'unchanged':
      return `cluster ${cluster} is unchanged`;
    case 'started':
    case 'changed':
      return `cluster ${cluster}: operation ${operationId} started`;
    case 'attached':
      return `cluster ${cluster}: operation ${operationId} is under way already; following it`;
    case 'resumed':
      return `cluster ${cluster}: operation ${operationId} continues where it stopped`;
  }
}

/** Wraps a command so that it is refused if the cluster does not exist or has changed since the user looked at it. */
export function ofExisting<Request extends Caller>(
  command: (state: ClusterState, request: Request, now: number) => Decision,
): Command<Request> {
  return (state, request, now) => {
    if (state === undefined) return refuse('NotFound', 'there is no such cluster');
    return refuseStale(state, request) ?? command(state, request, now);
  };
}

export function refuseStale({ identity, revision }: ClusterState, { seenRevision = revision }: Caller): Refusal | undefined {
  if (seenRevision === revision) return undefined;
  return refuse(
    'Conflict',
    `cluster ${identity.name} is at revision ${revision} now, but you saw revision ${seenRevision}: it was changed meanwhile. Review the change, then repeat the command`,
  );
}

/**
 * Returns the common fields of a new operation on an existing cluster. Such an operation blocks if a step fails, because Slipway never
 * undoes a change automatically.
 */
export function operationFor({ actor, reason }: Caller, changes: readonly string[], now: number) {
  return { actor, onFailure: 'block' as const, changes, now, ...defined({ reason }) };
}

/** Returns the error message for an unknown owner. It lists the owners that exist. */
export function noSuchOwner({ identity, desired }: Pick<ClusterState, 'identity' | 'desired'>, owner: Owner): string {
  return `cluster ${identity.name} has no ${describeOwner(owner)}; it has ${ownersIn(desired).map(describeOwner).join(', ')}`;
}

/**
 * Records a user's pause, resume, approval or annotation for the journal, and updates the paused rollouts and the approvals. Starts no
 * operation.
 */
export function recordRolloutControl(
  state: ClusterState,
  word: { readonly change?: Pick<RolloutControl, 'paused' | 'approvals'>; readonly saying: Omit<RolloutRequest, 'id' | 'operation'> },
): ClusterState {
  const { said = { count: 0, unsaved: [] } } = state.rollouts ?? {};
  const operation = currentOperation(state)?.id ?? '';
  const count = said.count + 1;
  const saying: RolloutRequest = { ...word.saying, operation, id: `${operation}/word-${count}` };
  return { ...state, rollouts: { ...state.rollouts, ...word.change, said: { count, unsaved: [...said.unsaved, saying] } } };
}
