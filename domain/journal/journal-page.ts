import type { JournalEntry } from './journal.ts';
import { defined } from '../../api/defined.ts';
import type { Operation } from '../state/operation.ts';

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

export type OpenOperation = Pick<Operation, 'id' | 'phase' | 'evidence'>;

/** Commands and outages of one cluster, without steps. */
export type ClusterCommands = Pick<ClusterIncarnation, 'uid' | 'deletedAt'> & {
  readonly name: string;
  readonly entries: readonly JournalEntry[];
  readonly open: readonly OpenOperation[];
};

/** Most entries of all clusters in one answer. With their texts cut short they fit into a payload. */
const maxEntries = 5_000;

const shorten = ({ changes, ...entry }: JournalEntry) => cutTexts({ ...entry, ...defined({ changes: changes?.slice(0, 5) }) }, 500);

/** Keeps the newest entries of all clusters since a time, and those of what has not ended. */
export function selectNewest(all: readonly ClusterCommands[], { since, limit }: { readonly since: number; readonly limit: number }) {
  const wanted = all.flatMap(({ entries, open }) => {
    const isOutageOpen = (id: string) => !entries.some(({ operation, endedAt }) => operation === id && endedAt !== undefined);
    return entries.filter(
      ({ at, kind, operation }) => at >= since || (kind === 'outage' ? isOutageOpen(operation) : open.some(({ id }) => id === operation)),
    );
  });
  const kept = new Set(wanted.toSorted((a, b) => b.at - a.at).slice(0, Math.min(limit, maxEntries)));
  const clusters = all.map((each) => ({ ...each, entries: each.entries.filter((entry) => kept.has(entry)).map(shorten) }));
  return { clusters: clusters.filter(({ entries }) => entries.length > 0), hasEarlier: kept.size < wanted.length };
}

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

function cutTexts(entry: JournalEntry, most = maxText): JournalEntry {
  const cut = (text: string): string => (text.length <= most ? text : `${text.slice(0, most)} …`);
  const { reason, evidence } = entry;
  return { ...entry, reason: cut(reason), ...(evidence === undefined ? {} : { evidence: cut(evidence) }) };
}
