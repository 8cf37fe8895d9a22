import { defined } from '../../api/defined.ts';
import { NotFoundError, onlyFor } from '../../client/errors.ts';
import { fetchProgress } from '../../client/follow/progress.ts';
import { runWorkflow, type InputOf } from '../../client/temporal/run-workflow.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import type { JournalEntry } from '../../domain/journal/journal.ts';
import { clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import { allWaits } from '../describe/waiting-next.ts';
import { assembleHistory } from './assemble-history.ts';
import type { ClusterHistory } from './history.ts';

export type HistoryQuestion = {
  readonly name: string;
  readonly uid?: string;
  readonly operation?: string;
  /** Largest number of journal entries to fetch; the newest are returned. */
  readonly limit: number;
};

/**
 * Returns the history of a cluster: the store's journal, and running work if the cluster still exists.
 * @throws NotFoundError if the store has never had such a cluster
 */
export async function fetchHistory(session: TemporalSession, question: HistoryQuestion): Promise<ClusterHistory> {
  const { name, operation } = question;
  // Fetches the running steps before the journal, so that a step that ends in between is found in the journal and not lost.
  const live = await fetchProgress(session, name).catch(onlyFor(NotFoundError, () => undefined));
  const { journal, uid, clusters, earlier } = await fetchJournal(session, question);
  const own = live?.state.identity.uid === uid ? live : undefined;
  const items = assembleHistory({ name, journal, ...defined({ live: own, operation }) });
  return { name, uid, clusters, items, earlier, at: live?.at ?? Date.now(), ...defined({ waits: own && allWaits(own) }) };
}

type Journal = Pick<ClusterHistory, 'uid' | 'clusters' | 'earlier'> & { readonly journal: readonly JournalEntry[] };

/** Fetches a cluster's journal in pages, newest first, because Temporal limits the size of a result. */
async function fetchJournal(session: TemporalSession, question: HistoryQuestion): Promise<Journal> {
  const { limit, ...asked } = question;
  let journal: readonly JournalEntry[] = [];
  let input: InputOf<'readHistory'> = { ...asked, limit };
  for (;;) {
    const page = await runWorkflow(session, {
      type: 'readHistory',
      idPrefix: `${clusterWorkflowId(question.name)}/history`,
      input,
      unchanged: 'nothing was changed',
      next: ['slipway get clusters'],
    });
    const { uid, clusters, from } = page;
    journal = [...page.entries, ...journal];
    if (from === 0 || journal.length >= limit) return { journal, uid, clusters, earlier: from };
    input = { ...asked, uid, limit: limit - journal.length, before: from };
  }
}
