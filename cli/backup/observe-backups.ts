import { askBackups } from '../../client/backup/request.ts';
import { CliError, onlyFor } from '../../client/errors.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import { backupCondition, withLoss } from '../../domain/backup/backup-health.ts';
import { condition, type Condition } from '../../domain/state/conditions.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';

/**
 * Returns a condition that says whether the cluster could be recovered from its backups. If the check fails, the status is "Unknown", so
 * that the caller can still print the cluster's other conditions.
 */
export async function observeBackups(session: TemporalSession, { name, uid }: ClusterIdentity): Promise<Condition> {
  return askBackups(session, 'observeBackups', { cluster: name, uid }).then(
    (facts) => withLoss(backupCondition(name, facts, Date.now()), facts),
    onlyFor(CliError, ({ message }) => condition('BackupsHealthy', 'Unknown', { reason: 'NotObserved', message })),
  );
}
