import { compareDesired, describeChange } from '../../api/compare/compare-desired.ts';
import { type Loss, withoutAgreed } from '../loss/loss.ts';
import { acceptRecovery, lostWrites } from '../recovery/accept-recovery.ts';
import { type RecoverySurvey, decideRecovery } from '../recovery/decide-recovery.ts';
import { type Restorable, restoredSpecification } from '../recovery/restorable.ts';
import { webhooksNote } from '../recovery/webhooks/put-back.ts';
import { currentOperation, type ClusterState } from '../state/cluster-state.ts';
import { isOpen } from '../state/operation.ts';
import { accept, operationFor, refuse, type Caller, type Decision, type CommandAccepted, type Refusal } from './command.ts';

export type RecoverRequest = Caller & {
  /** The backup to restore, already checked. `cluster` identifies the cluster that was backed up. */
  readonly backup: Restorable & { readonly cluster: { readonly name: string; readonly uid: string } };
  readonly survey: RecoverySurvey;
  /** True if the backup is taken after the control planes have stopped, so that it lacks no write. */
  readonly isComplete?: true;
};

/**
 * Restores the cluster from a backup, in place. The reasons list everything that will be lost, and users see them
 * before they confirm.
 */
export function recover(state: ClusterState, request: RecoverRequest, now: number): Decision {
  const { backup, survey } = request;
  const { identity, recovery, phase, operations, paused } = state;
  if (backup.cluster.uid !== identity.uid) {
    return refuse(
      'Invalid',
      `backup ${backup.id} is of cluster ${backup.cluster.name} (UID ${backup.cluster.uid}), not of ${identity.name} (UID ${identity.uid})`,
    );
  }
  if (phase === 'Deleting') return refuse('Conflict', `cluster ${identity.name} is being deleted`);
  const operation = currentOperation(state);
  // After a cancelled or failed recovery, a new one starts from the beginning.
  if (recovery !== undefined && operation !== undefined && isOpen(operation)) {
    const { id } = operation;
    const ways = `slipway resume operation ${id} --retry tries it again, and slipway cancel ${id} makes way for another`;
    const retry = operation.phase === 'Blocked' ? `; it is Blocked: ${ways}` : '';
    return refuse('Conflict', `cluster ${identity.name} is being recovered from backup ${recovery.backup.id} already (${id})${retry}`);
  }
  const ending = operations.find(({ phase: of }) => of === 'Cancelling' || of === 'Undoing');
  if (ending !== undefined) {
    return refuse('Conflict', `operation ${ending.id} is ${ending.phase.toLowerCase()}; try again when it has ended`);
  }
  const decision = decideRecovery(state, backup, survey);
  if (decision.action === 'refuse') return refuse('Conflict', ...decision.reasons);
  const unagreed = refuseLosses(decision.losses, request.mayLose);
  if (unagreed !== undefined) return unagreed;
  const changes = compareDesired(state.desired, restoredSpecification(state.desired, backup));
  const reasons = [
    request.isComplete ? 'the API stops, and comes back from a backup that is taken then: no write is lost' : lostWrites(backup),
    ...(backup.keys?.reasons ?? []),
    ...decision.reasons,
    ...changes.map((change) => `back to the backup: ${describeChange(change)}`),
    webhooksNote,
    ...(paused === undefined
      ? []
      : [
          `the cluster is paused by ${paused.actor}: the recovery runs anyway, but no other change starts until you run slipway resume cluster ${identity.name}`,
        ]),
  ];
  return accept(acceptRecovery(state, backup, decision, operationFor(request, reasons, now)), 'started', { reasons });
}

/** Refuses a recovery that removes Machines whose data may be wanted. It keeps those with known data, so only unread data is at stake. */
export function refuseLosses(losses: readonly Loss[], mayLose: readonly string[] | undefined): Refusal | undefined {
  if (withoutAgreed(losses, mayLose).length === 0) return undefined;
  return refuse(
    'Conflict',
    "the recovery removes Machines, and the cluster's API answers but does not say which volumes they hold",
    'Try again, or add --allow-data-loss to lose any volumes on them that are newer than the backup',
  );
}

/**
 * Attaches a repeated `slipway recover --key` to the unfinished recovery from the same backup, instead of starting another. Returns
 * undefined if there is no such recovery. An undefined `backupId` means the newest backup.
 */
export function attachToRecovery(
  state: ClusterState,
  { backupId, hasKey }: { readonly backupId: string | undefined; readonly hasKey: boolean },
): CommandAccepted | undefined {
  const operation = currentOperation(state);
  const id = state.recovery?.backup.id;
  if (!hasKey || id === undefined || (backupId ?? id) !== id || operation === undefined || !isOpen(operation)) return undefined;
  return accept(state, 'attached', { message: `a recovery from backup ${id} is already running: operation ${operation.id}` }).answer;
}
