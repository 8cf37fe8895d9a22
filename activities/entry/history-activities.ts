import { defined } from '../../api/defined.ts';
import { pageOf, type ClusterIncarnation, type JournalPage } from '../../domain/journal/journal-page.ts';
import type { Owner } from '../../domain/state/owner.ts';
import type { UndoTarget } from '../../domain/commands/undo.ts';
import { chooseUndoTarget, revisionHistory } from '../../domain/commands/revision-history.ts';
import { ClusterNotFoundError, RevisionNotFoundError } from '../runtime/request-errors.ts';
import type { ClusterRecords } from '../store/cluster-records.ts';

/** Reads a cluster's history from the store. The history outlives both the cluster and Temporal's retention period. */
export function createHistoryActivities(deps: { readonly records: Pick<ClusterRecords, 'listByName' | 'readJournal' | 'listRevisions'> }) {
  const { records } = deps;
  const findIncarnation = async (name: string, wanted: string | undefined) => {
    const clusters = await records.listByName(name);
    const found = wanted === undefined ? clusters[0] : clusters.find(({ uid }) => uid === wanted);
    if (found !== undefined) return { uid: found.uid, clusters };
    throw new ClusterNotFoundError(`the store has no record of cluster ${name}${wanted === undefined ? '' : ` with the UID ${wanted}`}`);
  };
  return {
    /** @throws ClusterNotFoundError if the store has no cluster of this name, or none with this UID */
    async readHistory(request: {
      name: string;
      uid?: string;
      operation?: string;
      limit: number;
      before?: number;
    }): Promise<JournalPage & { readonly uid: string; readonly clusters: readonly ClusterIncarnation[] }> {
      const { name, uid: wanted, ...page } = request;
      const { uid, clusters } = await findIncarnation(name, wanted);
      return { ...pageOf(await records.readJournal(uid), page), uid, clusters };
    },

    /**
     * @throws ClusterNotFoundError as readHistory does
     * @throws RevisionNotFoundError if `undo` is given and there is no earlier revision to return to
     */
    async readRevisions(request: {
      name: string;
      uid?: string;
      owner?: Owner;
      undo?: { readonly current: UndoTarget; readonly toRevision?: number };
    }): Promise<ReturnType<typeof revisionHistory> & { readonly uid: string; readonly undo?: UndoTarget }> {
      const { name, owner, undo } = request;
      const { uid } = await findIncarnation(name, request.uid);
      const revisions = await records.listRevisions(uid);
      const answer = { uid, ...revisionHistory(revisions, owner) };
      if (undo === undefined) return answer;
      const choice = chooseUndoTarget(revisions, { ...undo, ...defined({ owner }) });
      if (choice.action === 'none') throw new RevisionNotFoundError(`cluster ${name}: ${choice.reasons.join('; ')}`);
      return { ...answer, undo: choice.target };
    },
  };
}
