import type { JournalEntry } from './journal.ts';

/** Identifies one of the clusters that have used the same name over time. */
export type ClusterIncarnation = {
  readonly uid: string;
  /** When the cluster was created, in epoch milliseconds. Undefined if the store knows only the cluster's name. */
  readonly createdAt?: number;
  /** Epoch milliseconds when the cluster was deleted. Undefined: it exists. */
  readonly deletedAt?: number;
  /** True if `slipway release` has left the cluster running. `deletedAt` is then the time of the release. */
  readonly isReleased?: true;
};

export type JournalPage = {
  /** Entries in the order of the journal, newest last. */
  readonly entries: readonly JournalEntry[];
  /** Number of journal entries before this page. */
  readonly from: number;
};

/** Maximum size of a page. Temporal warns of payloads above 512 KB and refuses those above 2 MB. */
const maxPageBytes = 300_000;
const maxText = 8_000;

/**
 * Returns a page of a cluster's journal: the newest entries, or those before position `before`. Very long texts are shortened. A page has
 * at least one entry if there are any.
 */
export function pageOf(
  journal: readonly JournalEntry[],
  wanted: { readonly limit: number; readonly before?: number; readonly operation?: string },
): JournalPage {
  const all = wanted.operation === undefined ? journal : journal.filter(({ operation }) => operation === wanted.operation);
  const end = Math.min(wanted.before ?? all.length, all.length);
  const entries: JournalEntry[] = [];
  let bytes = 0;
  for (const entry of all.slice(Math.max(0, end - wanted.limit), end).toReversed()) {
    const readable = cutTexts(entry);
    // Estimates the page size by characters instead of bytes. In UTF-8 a character takes one to three bytes, but mostly one.
    bytes += JSON.stringify(readable).length;
    if (entries.length > 0 && bytes > maxPageBytes) break;
    entries.unshift(readable);
  }
  return { entries, from: end - entries.length };
}

function cutTexts(entry: JournalEntry): JournalEntry {
  const { reason, evidence } = entry;
  if (reason.length <= maxText && (evidence?.length ?? 0) <= maxText) return entry;
  return { ...entry, reason: cut(reason), ...(evidence === undefined ? {} : { evidence: cut(evidence) }) };
}

function cut(text: string): string {
  return text.length <= maxText ? text : `${text.slice(0, maxText)} …`;
}
