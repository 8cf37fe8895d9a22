import type { BackupResult } from '../../domain/backup/backup-view.ts';
import type { PhaseRecord } from '../../domain/state/step.ts';
import type { BackupInput } from '../../workflows/contracts/backup-contracts.ts';
import { controlTaskQueue, workflowTypes } from '../../workflows/contracts/contracts.ts';
import { backupQuery } from '../../workflows/contracts/messages.ts';
import { translateFailure } from '../temporal/failures.ts';
import { requestMetadata } from '../temporal/run-workflow.ts';
import { withDeadline, type TemporalSession } from '../temporal/session.ts';

export async function startBackup(session: TemporalSession, workflowId: string, input: BackupInput): Promise<void> {
  try {
    await withDeadline(session, () =>
      session.client.start<(input: BackupInput) => Promise<BackupResult>>(workflowTypes.backup, {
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

/** Waits for a backup to end, without a deadline. */
export async function untilBackedUp(session: TemporalSession, workflowId: string): Promise<BackupResult> {
  return session.client.getHandle<() => Promise<BackupResult>>(workflowId).result();
}

/** Returns the phases of a backup that have begun. */
export async function fetchBackupPhases(session: TemporalSession, workflowId: string): Promise<readonly PhaseRecord<string>[]> {
  return (await session.client.getHandle(workflowId).query(backupQuery)).phases;
}
