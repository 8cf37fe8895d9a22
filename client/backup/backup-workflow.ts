import type { BackupResult } from '../../domain/backup/backup-view.ts';
import type { RecoveryBackupResult } from '../../domain/recovery/safety-backup.ts';
import type { PhaseRecord } from '../../domain/state/step.ts';
import type { BackupInput, RecoveryBackupInput } from '../../workflows/contracts/backup-contracts.ts';
import { controlTaskQueue, workflowTypes } from '../../workflows/contracts/contracts.ts';
import { backupQuery } from '../../workflows/contracts/messages.ts';
import { translateFailure } from '../temporal/failures.ts';
import { requestMetadata } from '../temporal/run-workflow.ts';
import { withDeadline, type TemporalSession } from '../temporal/session.ts';

export async function startBackup(session: TemporalSession, workflowId: string, input: BackupInput | RecoveryBackupInput): Promise<void> {
  try {
    await withDeadline(session, () =>
      session.client.start('of' in input ? workflowTypes.backupForRecovery : workflowTypes.backup, {
        taskQueue: controlTaskQueue,
        workflowId,
        args: [input],
        ...requestMetadata(workflowId),
      }),
    );
  } catch (error) {
    throw translateFailure(error, { session, unchanged: 'no backup was started' });
  }
}

/** Takes a backup before a recovery. Waits without a deadline, also while the worker restarts. */
export async function backUpForRecovery(
  session: TemporalSession,
  workflowId: string,
  input: RecoveryBackupInput,
): Promise<RecoveryBackupResult> {
  await startBackup(session, workflowId, input);
  return session.client.getHandle<() => Promise<RecoveryBackupResult>>(workflowId).result();
}

/** Waits for a backup to end, without a deadline. */
export async function untilBackedUp(session: TemporalSession, workflowId: string): Promise<BackupResult> {
  return session.client.getHandle<() => Promise<BackupResult>>(workflowId).result();
}

/** Returns the phases of a backup that have begun. */
export async function fetchBackupPhases(session: TemporalSession, workflowId: string): Promise<readonly PhaseRecord<string>[]> {
  return (await session.client.getHandle(workflowId).query(backupQuery)).phases;
}
