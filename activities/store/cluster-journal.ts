import type { JournalEntry } from '../../domain/journal/journal.ts';
import { fromStored } from '../../stored/convert.ts';
import type { Store } from '../seams/store.ts';
import { toStored } from './documents.ts';
import { parseJson } from './store-json.ts';
import { clusterKey } from './store-keys.ts';

/** Bytes at the end of a cluster's journal that are searched for duplicates on append, in addition to twice the new entries' size. */
const SEARCHED_BYTES = 32 * 1024;

/**
 * Appends entries to a cluster's journal, and skips those that are already near its end. Duplicates can still occur, for example when two
 * workers append at once; readers drop them.
 * @returns the entries that it appended
 */
export async function appendJournal(store: Store, uid: string, entries: readonly JournalEntry[]): Promise<readonly JournalEntry[]> {
  if (entries.length === 0) return [];
  const lines = entries.map((entry) => ({ id: entry.id, line: JSON.stringify(toStored('journalEntry', entry)) }));
  const bytes = lines.reduce((sum, { line }) => sum + Buffer.byteLength(line), 0);
  const end = textOf(await store.getEnd(journalKey(uid), SEARCHED_BYTES + 2 * bytes));
  const added = new Set<string>();
  for (const { id, line } of lines) {
    if (added.has(id) || holds(end, id)) continue;
    await store.appendLine(journalKey(uid), line);
    added.add(id);
  }
  return entries.filter(({ id }) => added.has(id));
}

/** True if the journal's text contains an entry with this ID. Only parses lines that contain the ID. */
function holds(text: string, id: string): boolean {
  const mark = JSON.stringify(id);
  return text.includes(mark) && text.split('\n').some((line) => line.includes(mark) && readEntry(line)?.id === id);
}

/**
 * Returns all entries in the order of writing, one per ID. Skips invalid lines: an append failed there, for example on
 * a full disk, and its writer has repeated it.
 */
export async function readJournal(store: Store, uid: string, { withoutSteps = false } = {}): Promise<readonly JournalEntry[]> {
  const entries = new Map<string, JournalEntry>();
  for (const line of textOf(await store.get(journalKey(uid))).split('\n')) {
    const entry = withoutSteps && line.includes('"kind":"step"') ? undefined : readEntry(line);
    if (entry !== undefined && !entries.has(entry.id)) entries.set(entry.id, entry);
  }
  return [...entries.values()];
}

function textOf(bytes: Uint8Array | undefined): string {
  return Buffer.from(bytes ?? []).toString('utf8');
}

function readEntry(line: string): JournalEntry | undefined {
  return fromStored('journalEntry', parseJson(line)).value;
}

function journalKey(uid: string): string {
  return clusterKey(uid, 'journal.jsonl');
}
