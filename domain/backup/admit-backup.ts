import { isInitialized, type ClusterState } from '../state/cluster-state.ts';
import { hasRank } from '../state/operation-kinds.ts';
import { isOpen } from '../state/operation.ts';
import { isRecovering } from '../state/recovery.ts';
import { runningSteps } from '../state/plan-parts.ts';

/**
 * Returns why a cluster cannot be backed up now; undefined if it can. During a recovery the data is incomplete, and a
 * backup of it could displace good ones.
 */
export function findBackupRefusal(state: ClusterState, { isLast }: { readonly isLast?: true } = {}): string | undefined {
  const { name } = state.identity;
  const operation = state.operations.find((candidate) => hasRank(candidate, 'recovery') && isOpen(candidate));
  // These steps take a backup, and a recovery waits for them to end. Refusing their backup would block both for good.
  const isOwn = runningSteps(state).some(({ kind }) => kind === 'TakeBackup' || kind === 'RotateKeys');
  // A restored cluster takes writes, and its recovery may stay Blocked for days.
  const serves = operation?.phase === 'Blocked' && state.recovery?.restored === true;
  if (operation !== undefined && isLast !== true && !isOwn && !serves) {
    return `cluster ${name} is being recovered (operation ${operation.id}), so it cannot be backed up until the recovery has ended`;
  }
  if (state.phase === 'Deleting') return `cluster ${name} is being deleted`;
  if (isRecovering(state)) return `cluster ${name} has no data to back up, because its last recovery did not finish`;
  return isInitialized(state) ? undefined : `cluster ${name} has no control plane yet`;
}
