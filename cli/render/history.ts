import type { ClusterHistory, HistoryItem } from '../history/history.ts';
import type { Colors } from '../terminal.ts';
import { formatDuration, formatTime } from './age.ts';
import { firstLine, printableLine } from '../../domain/printable.ts';
import { describeGaveUp, historyVerb, warningsOf } from './step-label.ts';
import { renderColumns, type Cell } from './table.ts';

/** Returns the table of `slipway history`: commands with their steps below them, sorted by start. */
export function renderHistory(history: ClusterHistory, options: { readonly wide: boolean; readonly colors: Colors }): string {
  const { wide, colors } = options;
  return renderColumns(history.items, {
    STARTED: ({ startedAt }) => formatTime(startedAt),
    DURATION: (item) => durationOf(item, history.at),
    OPERATION: ({ operation }) => operation,
    SUBJECT: ({ subject }) => printableLine(subject),
    ACTION: ({ kind, action }) => (kind === 'step' ? `  ${historyVerb(action)}` : action),
    ATTEMPTS: ({ attempts }) => attempts,
    ACTOR: ({ actor = '-' }) => printableLine(actor, 40),
    OUTCOME: (item) => outcomeOf(item, colors),
    ...(wide && {
      REASON: ({ reason, changes = [] }) => printableLine(reason || changes.join('; ') || '-', 80),
      EVIDENCE: ({ evidence, phases }) =>
        printableLine(evidence === undefined ? describeGaveUp(phases).join('; ') : firstLine(evidence)) || '-',
    }),
  });
}

/** Returns a line for each warning and outage in a history, and for each thing that a provisioner has put back. They are too long for a column of its table. */
export function renderWarnings({ items }: ClusterHistory, colors: Colors): readonly string[] {
  return items.flatMap(({ operation, phases, action, reason }) =>
    (action === 'mend' || action === 'outage' ? [printableLine(reason, 1000)] : warningsOf(phases)).map(
      (warning) => `${colors.yellow('!')} ${operation}: ${warning}`,
    ),
  );
}

export function outcomeOf({ kind, outcome }: HistoryItem, colors: Colors): Cell {
  if (kind === 'outage') return outcome === 'done' ? 'ended' : { text: 'goes on', paint: colors.red };
  return { text: outcome, paint: colors[outcomeStyles[outcome]] };
}

export function durationOf({ startedAt, endedAt, outcome }: HistoryItem, now: number): string {
  if (endedAt !== undefined) return formatDuration(endedAt - startedAt);
  return outcome === 'running' || outcome === 'blocked' ? `${formatDuration(now - startedAt)} so far` : '-';
}

const outcomeStyles = { accepted: 'dim', running: 'cyan', done: 'green', blocked: 'red', cancelled: 'dim', failed: 'red' } as const;
