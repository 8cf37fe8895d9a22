import { randomUUID } from 'node:crypto';
import { currentCaller } from '../../client/actor.ts';
import { backUpForRecovery } from '../../client/backup/backup-workflow.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import { findBackupRefusal } from '../../domain/backup/admit-backup.ts';
import { makeBackupId } from '../../domain/backup/backup-id.ts';
import { survivorWarnings } from '../../domain/backup/survivor.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import type { RecoveryBackupInput, RecoveryBackupResult } from '../../workflows/contracts/backup-contracts.ts';
import { clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import { waitForBackup } from '../backup/create-backup.ts';
import { writeStory, writeWarning } from '../terminal.ts';
import { pauseMinutes } from '../../domain/kubeadm/stop-control-plane.ts';
import { ConflictError } from '../../client/errors.ts';

type Target = { readonly state: ClusterState; readonly timeoutMs: number | undefined };

/**
 * Backs up the survivor if etcd has lost its majority. That backup is then the newest, unless an earlier one has newer data.
 * @returns undefined if no backup was tried
 */
export async function backUpSurvivor(session: TemporalSession, target: Target): Promise<RecoveryBackupResult | undefined> {
  if (findBackupRefusal(target.state) !== undefined) return undefined;
  const result = await take(session, target, 'survivor');
  return result.backup === undefined && result.problem === undefined ? undefined : result;
}

/** Backs up the state that a recovery replaces, unless `survivor` has tried that, and prints the command that returns to it. */
export async function backUpPresent(
  session: TemporalSession,
  target: Target,
  { survivor, restoring }: { readonly survivor: RecoveryBackupResult | undefined; readonly restoring: string },
): Promise<void> {
  if (survivor === undefined) writeStory('backing up the present state');
  const { backup } = survivor ?? (await take(session, target, 'present'));
  if (backup === undefined || backup.id === restoring) return;
  writeStory(`to take this recovery back: slipway recover cluster/${backup.cluster.name} --backup ${backup.id}`);
}

/** Stops the control planes, and returns the ID of a backup with all their writes. @throws ConflictError if there is none */
export async function backUpPaused(session: TemporalSession, target: Target): Promise<string> {
  writeStory(`stopping the control planes for a backup; if this command is interrupted, they start again after ${pauseMinutes} minutes`);
  const { backup } = await take(session, target, 'paused');
  if (backup !== undefined) return backup.id;
  const { name } = target.state.identity;
  throw new ConflictError({
    what: 'the move needs a backup of the present state',
    where: `cluster ${name}`,
    unchanged: 'the control planes were started again',
    next: [
      'mend the cause, and run the command again',
      `slipway recover cluster/${name} --backup ID   (loses the writes since that backup)`,
    ],
  });
}

async function take(session: TemporalSession, { state, timeoutMs }: Target, of: RecoveryBackupInput['of']): Promise<RecoveryBackupResult> {
  const { name: cluster, uid } = state.identity;
  const id = makeBackupId({ at: Date.now(), random: randomUUID() });
  const workflowId = `${clusterWorkflowId(cluster)}/backup/${id}`;
  const result = await waitForBackup(session, { workflowId, id, cluster, timeoutMs, note: '; the recovery was not started' }, () =>
    backUpForRecovery(session, workflowId, { cluster, uid, id, of, ...currentCaller() }),
  );
  if (result.problem !== undefined) writeWarning(`the present state cannot be backed up: ${result.problem}`);
  const lacks = result.backup && (of !== 'paused' || result.backup.survivor?.withoutLog) ? survivorWarnings(result.backup) : [];
  for (const text of [...lacks, ...(result.skipped ?? [])]) writeWarning(text);
  return result;
}
