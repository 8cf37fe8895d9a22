import { log } from '@temporalio/activity';
import { defined } from '../../api/defined.ts';
import { isAheadOf, lacksSave, type Save } from '../../domain/recovery/decide-continuation.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import type { JournalEntry } from '../../domain/journal/journal.ts';
import type { StepReport } from '../../domain/state/step.ts';
import type { Services } from '../services/services.ts';
import type { StepLookup } from '../temporal/lookups.ts';
import { stateOf, type ClusterRecord } from '../../stored/cluster-record.ts';
import { checkDocument } from '../store/documents.ts';
import { StaleWorkflowError } from '../store/errors.ts';

/** Records clusters in the store, and asks Temporal how steps ended. */
export function createRecordActivities(
  deps: Pick<Services, 'records' | 'secrets' | 'now'> &
    Record<'schedules' | 'patchSchedules', Pick<Services['schedules'], 'remove'>> & {
      readonly recorded?: (record: ClusterRecord) => Promise<void>;
      readonly continueCluster?: (name: string) => Promise<unknown>;
    },
  steps: StepLookup,
) {
  const { records, secrets, schedules, patchSchedules, now } = deps;

  /** Writes the cluster's tombstone and removes its schedules. Its backups stay. */
  const markEnded = async ({ name, uid }: ClusterIdentity, how?: 'released'): Promise<void> => {
    await Promise.all([schedules.remove(name), patchSchedules.remove(name)]);
    await records.markDeleted(uid, now(), how);
  };

  return {
    /**
     * Saves a cluster's state, then its journal entries. In this order, a crash cannot leave journal entries for changes that the record
     * lacks.
     * @throws StaleWorkflowError if the store's record is not the one that the workflow has saved last
     */
    async recordCluster({ state, journal, after }: Save & { readonly journal: readonly JournalEntry[] }): Promise<void> {
      const { identity } = state;
      const stored = await records.load(identity.uid).then((record) => record && { ...record, state: stateOf(record) });
      // A retry is compared with what its first attempt has stored.
      const sent = stored?.version === state.version ? checkDocument('state', state) : state;
      const save = { state: sent, ...defined({ after }), isDone: false };
      if ((stored !== undefined && isAheadOf(stored, save)) || lacksSave(stored, save)) {
        await deps.continueCluster?.(identity.name);
        throw new StaleWorkflowError(
          `the store has version ${stored?.version ?? 0} of cluster ${identity.name}, and its workflow expects ${after}. Nothing was changed. The worker replaces that workflow.`,
        );
      }
      const record = await records.saveState(state);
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
