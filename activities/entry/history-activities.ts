import { defined } from '../../api/defined.ts';
import {
  pageOf,
  selectNewest,
  type ClusterCommands,
  type ClusterIncarnation,
  type JournalPage,
} from '../../domain/journal/journal-page.ts';
import type { Owner } from '../../domain/state/owner.ts';
import type { UndoTarget } from '../../domain/commands/undo.ts';
import { chooseUndoTarget, revisionHistory } from '../../domain/commands/revision-history.ts';
import { ClusterNotFoundError, RevisionNotFoundError } from '../runtime/request-errors.ts';
import type { ClusterRecords } from '../store/cluster-records.ts';
import { isOpen } from '../../domain/state/operation.ts';
import { inBatches } from '../runtime/until-all-ended.ts';
import { stateOf, type ClusterRevision } from '../../stored/cluster-record.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';

const sideBySide = 100;
/** A delete ends this long after its tombstone at most, unless it is interrupted. */
const endingMs = 60_000;

/** Reads a cluster's history from the store. The history outlives both the cluster and Temporal's retention period. */
export function createHistoryActivities(deps: {
  readonly records: Pick<ClusterRecords, 'load' | 'findByName' | 'list' | 'listEnded' | 'listByName' | 'readJournal' | 'listRevisions'>;
}) {
  const { records } = deps;
  const findIncarnation = async (name: string, wanted: string | undefined) => {
    const clusters = await records.listByName(name);
    const found = wanted === undefined ? clusters[0] : clusters.find(({ uid }) => uid === wanted);
    if (found !== undefined) return { uid: found.uid, clusters };
    throw new ClusterNotFoundError(`the store has no record of cluster ${name}${wanted === undefined ? '' : ` with the UID ${wanted}`}`);
  };
  const readCommands = async (cluster: Omit<ClusterCommands, 'entries' | 'name'>): Promise<ClusterCommands> => {
    const entries = await records.readJournal(cluster.uid, { withoutSteps: true });
    const name = entries.find(({ subject }) => subject.startsWith('cluster/'))?.subject.split('/')[1] ?? cluster.uid;
    return { ...cluster, name, entries };
  };
  return {
    /** Returns the newest commands and outages of all clusters. Reads no journal of a cluster that had ended before them. */
    async listHistories(asked: { since: number; limit: number }): Promise<ReturnType<typeof selectNewest>> {
      const all = await inBatches(await records.list(), sideBySide, ({ identity: { uid }, work }) =>
        readCommands({ uid, open: work?.operations.filter(isOpen).map(({ id, phase }) => ({ id, phase })) ?? [] }),
      );
      const ended = (await records.listEnded()).filter(({ deletedAt }) => deletedAt + endingMs >= asked.since);
      const found = [...all];
      for (let from = 0; from < ended.length; from += sideBySide) {
        const batch = ended.slice(from, from + sideBySide);
        const latest = (batch[0]?.deletedAt ?? 0) + endingMs;
        if (found.flatMap(({ entries }) => entries).filter(({ at }) => at > latest).length > asked.limit) break;
        found.push(...(await Promise.all(batch.map((cluster) => readCommands({ ...cluster, open: [] })))));
      }
      return selectNewest(found, asked);
    },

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
     * Returns the clusters' states from the store, and leaves out unknown names. It sends no workflow query, because the worker would replay
     * each workflow that is not in its cache.
     */
    async readStates({ names }: { names: readonly string[] }): Promise<readonly ClusterState[]> {
      const found = await Promise.all(names.map((name) => records.findByName(name)));
      return found.flatMap((record) => (record && stateOf(record)) ?? []);
    },

    /** Returns a revision of a cluster, by default the newest. @throws ClusterNotFoundError, RevisionNotFoundError */
    async readSpecification({
      name,
      revision,
    }: {
      name: string;
      revision?: number;
    }): Promise<Pick<ClusterRevision, 'revision' | 'desired'>> {
      const { uid } = await findIncarnation(name, undefined);
      const found = revision === undefined ? await records.load(uid) : (await records.listRevisions(uid, revision - 1))[0];
      if (found !== undefined && found.revision === (revision ?? found.revision)) {
        return { revision: found.revision, desired: found.desired };
      }
      throw new RevisionNotFoundError(`cluster ${name} has no revision ${revision}. To list them: slipway rollout history cluster/${name}`);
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
