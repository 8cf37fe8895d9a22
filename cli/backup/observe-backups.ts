import { backupCondition } from '../../domain/backup/backup-health.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import { condition, type Condition } from '../../domain/state/conditions.ts';
import { CliError } from '../errors.ts';
import type { TemporalSession } from '../temporal/session.ts';
import { askBackups } from './request.ts';

const OBSERVE_TIMEOUT_MS = 20_000;

/**
 * Returns whether the cluster could be recovered from its backups. If the worker cannot tell, returns "Unknown" instead
 * of throwing, so that the caller can still show the rest.
 */
export async function observeBackups(session: TemporalSession, { name, uid }: ClusterIdentity): Promise<Condition> {
  try {
    const facts = await askBackups(session, {
      type: 'observeBackups',
      cluster: name,
      what: 'observe-backups',
      input: { cluster: name, uid },
      timeoutMs: OBSERVE_TIMEOUT_MS,
    });
    return backupCondition(name, facts, Date.now());
  } catch (error) {
    if (error instanceof CliError) return condition('BackupsHealthy', 'Unknown', { reason: 'NotObserved', message: error.facts.what });
    throw error;
  }
}
