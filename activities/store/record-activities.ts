import { isDeepStrictEqual } from 'node:util';
import { log } from '@temporalio/activity';
import { defined } from '../../api/defined.ts';
import { currentOperation, type ClusterState } from '../../domain/state/cluster-state.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import type { JournalEntry } from '../../domain/journal/journal.ts';
import { standingOf } from '../../domain/state/standing.ts';
import type { StepReport } from '../../domain/state/step.ts';
import { ClusterCache } from '../runtime/cluster-cache.ts';
import type { Services } from '../runtime/services.ts';
import type { StepLookup } from '../temporal/lookups.ts';
import type { ClusterRecord } from './cluster-record.ts';

/** Records clusters in the store, and asks Temporal how steps ended. */
export function createRecordActivities(
  deps: Pick<Services, 'records' | 'secrets' | 'now'> &
    Record<'schedules' | 'patchSchedules', Pick<Services['schedules'], 'remove'>> & {
      readonly recorded?: (record: ClusterRecord) => Promise<void>;
    },
  steps: StepLookup,
) {
  const { records, secrets, schedules, patchSchedules, now } = deps;
  /** Revision saved last, by cluster UID. Avoids saving an unchanged specification each time the cluster is recorded. */
  const savedRevisions = new ClusterCache<number>();

  const saveRevision = async (state: ClusterState): Promise<void> => {
    const { identity, revision, desired, createdAt } = state;
    if (savedRevisions.get(identity.uid) === revision) return;
    const operation = currentOperation(state);
    const who = { actor: operation?.actor ?? '', reason: operation?.reason ?? '', at: operation?.startedAt ?? createdAt };
    await records.saveRevision(identity.uid, revision, { desired, ...who });
    savedRevisions.set(identity.uid, revision);
  };

  /** Writes the cluster's tombstone and removes its schedules. Its backups stay. */
  const markEnded = async ({ name, uid }: ClusterIdentity, how?: 'released'): Promise<void> => {
    await Promise.all([schedules.remove(name), patchSchedules.remove(name)]);
    await records.markDeleted(uid, now(), how);
  };

  return {
    /**
     * Saves a cluster's revision, then the record that refers to it, then its journal entries. In this order, a crash cannot leave journal
     * entries for changes that the record lacks.
     * @throws RecordConflictError if this revision exists with another specification
     */
    async recordCluster(request: { state: ClusterState; journal: readonly JournalEntry[] }): Promise<void> {
      const { state, journal } = request;
      const { identity, desired, revision, allocation, machines, createdAt, version } = state;
      const standing = standingOf(state);
      await saveRevision(state);
      const record: ClusterRecord = {
        schemaVersion: 1,
        version,
        identity,
        desired,
        revision,
        machines,
        createdAt,
        ...(isDeepStrictEqual(standing, {}) ? {} : { standing }),
        ...defined({ allocation }),
      };
      await records.save(record);
      await deps.recorded?.(record);
      for (const { id, operation, subject, action, outcome } of await records.appendJournal(identity.uid, ...journal)) {
        log.info(`${subject} ${action}: ${outcome}`, { cluster: identity.name, operation, entry: id, outcome });
      }
    },

    markClusterDeleted: (identity: ClusterIdentity) => markEnded(identity),
    markClusterReleased: (identity: ClusterIdentity) => markEnded(identity, 'released'),

    async deleteClusterSecrets(identity: ClusterIdentity): Promise<void> {
      await secrets.deleteAll(identity.uid);
    },

    /** Asks Temporal for the results of the given steps. Leaves out running steps, which report to the cluster workflow when they end. */
    async lookUpSteps(wanted: readonly { readonly stepId: string; readonly generation: number }[]): Promise<readonly StepReport[]> {
      const found = await Promise.all(wanted.map((step) => steps.find(step)));
      return found.filter((report) => report !== undefined);
    },
  };
}
