import { isBackupId } from '../../domain/backup/backup-id.ts';
import type { BackupKeyView } from '../../domain/backup/backup-view.ts';
import { countsAsNewest } from '../../domain/backup/newest-backup.ts';
import { clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import { NotFoundError, UsageError } from '../errors.ts';
import { listClusterNames } from '../temporal/clusters.ts';
import { runWorkflow, type InputOf, type ResultOf } from '../temporal/run-workflow.ts';
import type { TemporalSession } from '../temporal/session.ts';

/** Settings for each kind of backup request: part of its workflow ID, an optional timeout, and optional text for error messages. */
const questions = {
  listBackups: { id: 'backups' },
  describeBackup: { id: 'describe-backup' },
  deleteBackup: { id: 'delete-backup' },
  observeBackups: { id: 'observe-backups', timeoutMs: 20_000 },
  verifyBackup: { id: 'verify-backup', timeoutMs: 12 * 3_600_000, unchanged: 'the cluster was not touched' },
  drillBackup: { id: 'backup-drill', timeoutMs: 12 * 3_600_000, unchanged: 'the cluster was not touched' },
  showBackupSchedule: { id: 'backup-schedule' },
  changeBackupSchedule: { id: 'change-backup-schedule' },
};

export async function askBackups<Type extends keyof typeof questions>(
  session: TemporalSession,
  type: Type,
  input: InputOf<Type> & { readonly cluster: string },
): Promise<ResultOf<Type>> {
  const { id, timeoutMs, unchanged = 'nothing was changed' }: { id: string; timeoutMs?: number; unchanged?: string } = questions[type];
  const idPrefix = `${clusterWorkflowId(input.cluster)}/${id}`;
  return runWorkflow<Type>(session, { type, idPrefix, input, where: `backups of cluster ${input.cluster}`, unchanged, timeoutMs });
}

export async function fetchKeys(session: TemporalSession): Promise<readonly BackupKeyView[]> {
  return runWorkflow(session, { type: 'listBackupKeys', idPrefix: 'installation/backup-keys', unchanged: 'nothing was changed' });
}

export function fetchBackupReport(session: TemporalSession): Promise<ResultOf<'reportBackups'>> {
  const request = { idPrefix: 'installation/report-backups', timeoutMs: 30_000, unchanged: 'nothing was changed' };
  return runWorkflow(session, { type: 'reportBackups', ...request });
}

/**
 * Returns the ID of the newest backup.
 * @throws NotFoundError
 */
export async function newestBackup(session: TemporalSession, cluster: string): Promise<string> {
  const { backups, location } = await askBackups(session, 'listBackups', { cluster });
  const newest = backups.find(countsAsNewest);
  if (newest !== undefined) return newest.id;
  // Suggests `slipway backup create` only if Slipway manages the cluster, because the command would fail otherwise.
  const isManaged = (await listClusterNames(session)).includes(cluster);
  throw new NotFoundError({
    what: `cluster ${cluster} has no backup${backups.length === 0 ? '' : ' that is used without its ID'}`,
    where: location,
    next: [isManaged ? `slipway backup create cluster/${cluster}` : 'slipway get clusters'],
  });
}

/**
 * Checks the form of a backup ID.
 * @throws UsageError before anything is sent
 */
export function requireBackupId(id: string, cluster: string): string {
  if (isBackupId(id)) return id;
  throw new UsageError({
    what: `"${id}" is not a backup ID, such as 20261121-144055-x7k2p9`,
    unchanged: 'nothing was sent',
    next: [`slipway backup list cluster/${cluster}`],
  });
}
