import { defined } from '../../api/defined.ts';
import { isBackupId } from '../../domain/backup/backup-id.ts';
import type { BackupKeyView, BackupList } from '../../domain/backup/backup-view.ts';
import { clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import { NotFoundError, UsageError } from '../errors.ts';
import { listClusterNames } from '../temporal/clusters.ts';
import { runWorkflow, type InputOf, type ResultOf, type WorkflowType } from '../temporal/run-workflow.ts';
import type { TemporalSession } from '../temporal/session.ts';

export type NamedBackup = { readonly cluster: string; readonly id: string };

/** Runs a workflow that answers a question about backups. */
export async function askBackups<Type extends WorkflowType>(
  session: TemporalSession,
  question: {
    readonly type: Type;
    readonly cluster: string;
    readonly what: string;
    readonly input: InputOf<Type>;
    readonly unchanged?: string;
    readonly timeoutMs?: number;
  },
): Promise<ResultOf<Type>> {
  const { type, cluster, what, input, unchanged = 'nothing was changed', timeoutMs } = question;
  return runWorkflow(session, {
    type,
    idPrefix: `${clusterWorkflowId(cluster)}/${what}`,
    input,
    where: `backups of cluster ${cluster}`,
    unchanged,
    ...defined({ timeoutMs }),
  });
}

export async function fetchBackups(session: TemporalSession, cluster: string): Promise<BackupList> {
  return askBackups(session, { type: 'listBackups', cluster, what: 'backups', input: { cluster } });
}

export async function fetchKeys(session: TemporalSession): Promise<readonly BackupKeyView[]> {
  return runWorkflow(session, {
    type: 'listBackupKeys',
    idPrefix: 'installation/backup-keys',
    unchanged: 'nothing was changed',
  });
}

/**
 * Returns the ID of the newest backup.
 * @throws NotFoundError
 */
export async function newestBackup(session: TemporalSession, cluster: string): Promise<string> {
  const { backups, location } = await fetchBackups(session, cluster);
  const [newest] = backups;
  if (newest !== undefined) return newest.id;
  // Suggests `backup create` only for a cluster that Slipway manages, because no other can be backed up.
  const isManaged = (await listClusterNames(session)).includes(cluster);
  throw new NotFoundError({
    what: `cluster ${cluster} has no backup`,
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
