import { randomUUID } from 'node:crypto';
import { currentCaller } from '../../client/actor.ts';
import { backUpForRecovery } from '../../client/backup/backup-workflow.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import { findBackupRefusal } from '../../domain/backup/admit-backup.ts';
import { makeBackupId } from '../../domain/backup/backup-id.ts';
import { survivorWarnings } from '../../domain/backup/survivor.ts';
import type { RecoveryBackupResult } from '../../domain/recovery/safety-backup.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import { waitForBackup } from '../backup/create-backup.ts';
import { writeStory, writeWarning } from '../terminal.ts';

/** Backs up the survivor if etcd has lost its majority. That backup is then the newest, unless an earlier one has newer data. */
export async function backUpSurvivor(
  session: TemporalSession,
  state: ClusterState,
  timeoutMs: number | undefined,
): Promise<RecoveryBackupResult> {
  if (findBackupRefusal(state) !== undefined) return {};
  const { name: cluster, uid } = state.identity;
  const id = makeBackupId({ at: Date.now(), random: randomUUID() });
  const workflowId = `${clusterWorkflowId(cluster)}/backup/${id}`;
  const result = await waitForBackup(session, { workflowId, id, cluster, timeoutMs, note: '; the recovery was not started' }, () =>
    backUpForRecovery(session, workflowId, { cluster, uid, id, of: 'survivor', ...currentCaller() }),
  );
  warnOfGaps(result);
  return result;
}

/** Prints why a backup of the present state failed, or what it may lack. */
export function warnOfGaps({ backup, problem, skipped = [] }: RecoveryBackupResult): void {
  if (problem !== undefined) writeWarning(`the present state cannot be backed up: ${problem}`);
  for (const text of [...(backup === undefined ? [] : survivorWarnings(backup)), ...skipped]) writeWarning(text);
}

/** Prints the command that returns to the state which the recovery from the backup `restoring` replaces. */
export function showWayBack({ backup }: RecoveryBackupResult, restoring: string): void {
  if (backup === undefined || backup.id === restoring) return;
  writeStory(`to take this recovery back: slipway recover cluster/${backup.cluster.name} --backup ${backup.id}`);
}
