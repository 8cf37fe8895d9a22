import { defined } from '../../api/defined.ts';
import type { Progress } from '../../client/follow/progress.ts';
import { journalOf, type JournalEntry } from '../../domain/journal/journal.ts';
import type { OpenOperation } from '../../domain/journal/journal-page.ts';
import type { Step } from '../../domain/state/step.ts';
import type { HistoryItem } from './history.ts';

/**
 * Builds the output of `slipway history` from the cluster's stored journal. Merges each command's start and end entries into one item, and
 * adds the running work, which is not in the journal yet.
 */
export function assembleHistory(known: {
  readonly name: string;
  readonly journal: readonly JournalEntry[];
  /** Current progress of the cluster, which provides the running steps; undefined if its workflow has ended. */
  readonly live?: Progress;
  readonly operation?: string;
}): readonly HistoryItem[] {
  const { name, journal, live, operation } = known;
  const state = live?.state;
  const entries = [...new Map([...journal, ...(state === undefined ? [] : journalOf(state))].map((entry) => [entry.id, entry])).values()];
  const actors = new Map(entries.filter(isCommand).map((entry) => [entry.operation, entry.actor]));
  const items = [
    ...assembleCommands(entries, state?.operations ?? [], name),
    ...entries
      .filter(({ kind }) => kind === 'step')
      .map((entry) => ({ ...itemOf(entry, name), ...defined({ actor: actors.get(entry.operation) }) })),
    ...(state?.steps ?? [])
      .filter((step) => step.state === 'Running')
      .map((step) => runningItem(step, { name, live, actor: actors.get(step.operation) })),
  ];
  return items.filter((item) => operation === undefined || item.operation === operation).toSorted(byStart);
}

/** Returns an item for each command, decision and outage of a journal. */
export function assembleCommands(entries: readonly JournalEntry[], open: readonly OpenOperation[], cluster = ''): readonly HistoryItem[] {
  return [
    ...[...Map.groupBy(entries.filter(isCommand), ({ operation }) => operation)].map(([id, own]) => commandItem(id, own, open)),
    ...entries.filter(({ id }) => id.endsWith('/cancel') || isDecision(id)).map((entry) => itemOf(entry, cluster)),
  ];
}

/** An outage counts too, because it also has one entry for its start and one for its end. */
function isCommand(entry: JournalEntry): boolean {
  return entry.kind !== 'step' && !entry.id.endsWith('/cancel') && !isDecision(entry.id);
}

/**
 * Returns whether a journal entry records a user's decision, such as a pause, an approval or a resume. A decision has a single entry,
 * whereas a command has one for its start and one for its end.
 */
function isDecision(id: string): boolean {
  return /\/((word|decision)-\d+|outside-window)$/.test(id);
}

/** Returns the history item of a command. Prefers the journal entry for the command's end, which repeats the data of its start entry. */
function commandItem(operation: string, own: readonly JournalEntry[], operations: readonly OpenOperation[]): HistoryItem {
  const ended = own.find(({ endedAt }) => endedAt !== undefined);
  const [entry] = ended === undefined ? own : [ended];
  if (entry === undefined) throw new Error(`operation ${operation} has no entry`);
  const item = { ...itemOf(entry, ''), id: operation };
  if (ended === undefined && entry.kind === 'outage') return { ...item, outcome: 'running' };
  const open = operations.find(({ id }) => id === operation);
  if (ended !== undefined || open === undefined) return item;
  return { ...item, outcome: open.phase === 'Blocked' ? 'blocked' : 'running', ...defined({ evidence: open.evidence?.message }) };
}

function itemOf(entry: JournalEntry, cluster: string): HistoryItem {
  const {
    id,
    kind,
    operation,
    action,
    actor,
    reason,
    changes,
    at,
    startedAt = at,
    endedAt,
    attempts,
    outcome,
    evidence,
    phases = [],
  } = entry;
  const subject = subjectOf(entry.subject, cluster);
  return {
    id,
    kind,
    operation,
    subject,
    action,
    reason,
    startedAt,
    outcome,
    phases,
    ...defined({ actor, changes, endedAt, attempts, evidence }),
  };
}

function runningItem(
  step: Step,
  known: { readonly name: string; readonly live: Progress | undefined; readonly actor: string | undefined },
): HistoryItem {
  const seen = known.live?.steps[step.id];
  const attempts = Math.max(step.attempts ?? 1, seen?.attempts ?? 1, ...(seen?.activities ?? []).map(({ attempt }) => attempt));
  return {
    id: `${step.operation}/${step.id}/${step.generation}`,
    kind: 'step',
    operation: step.operation,
    subject: step.machine ?? subjectOf(step.id, known.name),
    action: step.kind,
    ...defined({ actor: known.actor }),
    reason: step.reasons.join('; '),
    startedAt: step.startedAt,
    attempts,
    outcome: 'running',
    phases: seen?.phases ?? step.phases,
  };
}

/**
 * Shortens a step's subject for the history table: "cluster/demo/infrastructure" becomes "infrastructure", and "cluster/demo/delete"
 * becomes "cluster/demo".
 */
function subjectOf(subject: string, cluster: string): string {
  const prefix = `cluster/${cluster}/`;
  if (subject === `${prefix}delete`) return `cluster/${cluster}`;
  return subject.startsWith(prefix) ? subject.slice(prefix.length) : subject;
}

/** Sorts history items by start time. Ties are broken by kind (commands before steps), and then by end time. */
function byStart(a: HistoryItem, b: HistoryItem): number {
  if (a.startedAt !== b.startedAt) return a.startedAt - b.startedAt;
  if (a.kind !== b.kind) return a.kind === 'command' ? -1 : 1;
  return (a.endedAt ?? Infinity) - (b.endedAt ?? Infinity) || (a.id < b.id ? -1 : 1);
}
