import { isCancellation, log, proxyActivities } from '@temporalio/workflow';
import type { createRecordActivities } from '../../activities/entry/record-activities.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { forgetJournaled, journalOf, requestEntries, type JournalEntry } from '../../domain/journal/journal.ts';
import { mustBeRecorded } from '../../domain/journal/must-be-recorded.ts';
import { persistent } from '../contracts/activity-options.ts';
import type { ClusterInbox } from './cluster-inbox.ts';
import { summaryLine } from '../details/markdown.ts';
import { toEvidence } from '../details/evidence.ts';
import { blockUnrecorded } from './failures.ts';
import { defined } from '../../api/defined.ts';
import type { Evidence } from '../../domain/state/evidence.ts';
import type { ClusterWorkflowInput } from '../contracts/contracts.ts';

/**
 * Keeps the store's record up to date with the state. Journal entries have stable IDs and the store saves each only
 * once, so a new run of the workflow may send entries again.
 */
export class ClusterRecorder {
  readonly #inbox: ClusterInbox;
  readonly #journaled = new Set<string>();
  /** The state that was last sent to the store. */
  #saved: ClusterState | undefined;
  /** Version of the store's record. */
  #stored: number | undefined;
  /** Why the store has refused `#saved`. */
  #refusal: Evidence | undefined;
  #writing: Promise<void> | undefined;

  constructor(inbox: ClusterInbox, { state, stored }: ClusterWorkflowInput) {
    this.#inbox = inbox;
    this.#stored = state === undefined ? 0 : stored;
  }

  /** Returns what the next run of the workflow must know of the store. */
  forNextRun(): Pick<ClusterWorkflowInput, 'stored'> {
    return defined({ stored: this.#stored });
  }

  /** True if a user's request, such as a command, a pause or an approval, is not yet in the cluster's journal in the store. */
  hasUnsavedRequest(): boolean {
    return requestEntries(this.#inbox.current()).some(({ id }) => !this.#journaled.has(id));
  }

  /**
   * Saves the state to the store if it has changes that must not be lost. Other changes wait for the next start of a step, because each
   * save costs a workflow task and a file.
   */
  async keepUp(): Promise<void> {
    if (this.hasUnsavedRequest() || mustBeRecorded(this.#inbox.current(), this.#saved)) await this.save();
  }

  /** Returns the save that is under way, if there is one. */
  whenIdle(): Promise<void> | undefined {
    return this.#writing;
  }

  /** Saves the state if it has Machines that the store does not know, so that no machine is made without a record. */
  async saveNames(): Promise<void> {
    const known = new Set(this.#saved?.machines.map(({ name }) => name));
    if (this.#inbox.current().machines.some(({ name }) => !known.has(name))) await this.save();
  }

  /**
   * Waits until the store has the present state or a later one. One save runs at a time, so that each can name the one before it.
   * @param again if the store has refused this version before, writes it once more instead of returning that refusal
   * @returns why the store has refused the state, if it has
   */
  async save({ again = false } = {}): Promise<Evidence | undefined> {
    const { version } = this.#inbox.current();
    for (let mustAsk = again; version > (this.#stored ?? 0); mustAsk = false) {
      if (!mustAsk && this.#writing === undefined && version <= (this.#saved?.version ?? 0)) return this.#refusal;
      await (this.#writing ??= this.#write().finally(() => (this.#writing = undefined)));
    }
    return undefined;
  }

  async #write(): Promise<void> {
    const state = this.#inbox.current();
    this.#saved = state;
    const journal = journalOf(state, (id) => this.#journaled.has(id));
    for (const entry of journal) this.#journaled.add(entry.id);
    try {
      await storeWith(summarize(state, journal)).recordCluster({ state, journal, ...defined({ after: this.#stored }) });
      this.#stored = state.version;
      this.#inbox.note((current) => forgetJournaled(current, (id) => this.#journaled.has(id)));
    } catch (error) {
      if (isCancellation(error)) throw error;
      for (const entry of journal) this.#journaled.delete(entry.id);
      const evidence = toEvidence(error, `cluster/${state.identity.name}: recording the cluster in the store`);
      log.warn('the store refused the record', { ...evidence });
      this.#refusal = evidence;
      this.#inbox.update((current) => blockUnrecorded(current, { unrecorded: state, evidence }));
    }
  }
}

/**
 * Returns the proxy for the store's activities. They must not be local activities: after a worker's death Temporal would repeat the
 * workflow task at a later time, and could save different content under a version that the store already has.
 */
function storeWith(summary: string) {
  return proxyActivities<ReturnType<typeof createRecordActivities>>({ ...persistent, summary });
}

/** Returns the summary of a save for Temporal's timeline: the state's version and the IDs of the journal entries. */
function summarize(state: ClusterState, journal: readonly JournalEntry[]): string {
  const news = journal.map(({ id, outcome }) => (outcome === 'accepted' ? id : `${id} ${outcome}`));
  return summaryLine(`store version ${state.version}${news.length === 0 ? '' : `: ${news.join(', ')}`}`);
}
