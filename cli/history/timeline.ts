import { defined } from '../../api/defined.ts';
import type { PhaseRecord } from '../../domain/state/step.ts';
import { criticalPath, type Span } from './critical-path.ts';
import type { ClusterHistory, HistoryItem } from './history.ts';

/** A phase of a step, or the whole step if it has no phases. */
export type Segment = Span & {
  readonly name: string;
  readonly step: HistoryItem;
  readonly failed: boolean;
  /** True if the phase or step has not ended. */
  readonly open: boolean;
};

/** The bar of a step in the timeline chart. Phases that ran at the same time are drawn in separate lanes, one below the other. */
export type StepBar = Span & { readonly step: HistoryItem; readonly lanes: readonly (readonly Segment[])[] };

export type Row = { readonly label: string; readonly bars: readonly StepBar[]; readonly lanes: number };

/** An operation in the timeline chart: its command and all of its steps, on a time axis of their own. */
export type TimelineOperation = Span & {
  readonly id: string;
  /** The command that started the operation; undefined if it is older than the journal entries that were fetched. */
  readonly command?: HistoryItem;
  readonly rows: readonly Row[];
  readonly critical: readonly Segment[];
  /** The time from the operation's last step to its end (or to now), and why nothing ran in that time. */
  readonly waited?: Span & { readonly reason: 'waited for a person' | 'nothing under way' };
  /** The operation's commands and steps that have an error message, which the timeline page prints. */
  readonly failures: readonly HistoryItem[];
};

/** Returns a history grouped by operation, oldest first. */
export function layOutTimeline(history: ClusterHistory): readonly TimelineOperation[] {
  const operations = Map.groupBy(
    history.items.filter(({ kind }) => kind !== 'outage'),
    ({ operation }) => operation,
  );
  return Array.from(operations, ([id, items]) => layOutOperation(id, items, history.at));
}

/** The timeline chart shows idle time after an operation's last step only if it exceeds this and a tenth of the steps' duration. */
const notableWaitMs = 10_000;

function layOutOperation(id: string, items: readonly HistoryItem[], now: number): TimelineOperation {
  const command = items.find((item) => item.kind === 'command' && item.id === id);
  const bars = items.filter(({ kind }) => kind === 'step').map((step) => barOf(step, now));
  const start = Math.min(...items.map(({ startedAt }) => startedAt));
  const worked = Math.max(start + 1, ...bars.map((bar) => bar.end));
  const ended = command?.endedAt ?? (command?.outcome === 'running' || command?.outcome === 'blocked' ? now : worked);
  const wait = ended - worked;
  const isWait = bars.length > 0 && wait > notableWaitMs && wait > (worked - start) / 10;
  const isBlocked = bars.some(({ step }) => step.outcome === 'blocked');
  return {
    id,
    ...defined({ command }),
    start,
    end: isWait ? worked : Math.max(worked, ended),
    rows: rowsOf(bars),
    critical: criticalPath(bars.flatMap((bar) => bar.lanes.flat())),
    ...(isWait ? { waited: { start: worked, end: ended, reason: isBlocked ? 'waited for a person' : 'nothing under way' } } : {}),
    failures: items.filter((item) => item.evidence !== undefined).filter(isFirstToSay),
  };
}

/** Filters out a command that has the same error message as one of its steps, so that the timeline shows each error only once. */
function isFirstToSay(item: HistoryItem, _index: number, all: readonly HistoryItem[]): boolean {
  return item.kind === 'step' || !all.some((other) => other.kind === 'step' && other.evidence === item.evidence);
}

function barOf(step: HistoryItem, now: number): StepBar {
  const end = step.endedAt ?? (step.outcome === 'running' ? now : step.startedAt);
  const whole: PhaseRecord<string> = { name: '', startedAt: step.startedAt, endedAt: end };
  const segments = (step.phases.length === 0 ? [whole] : step.phases).map((phase): Segment => {
    const last = phase.endedAt ?? end;
    return {
      name: phase.name,
      step,
      start: phase.startedAt,
      end: Math.max(phase.startedAt, last),
      failed: phase.failed === true,
      open: phase.endedAt === undefined,
    };
  });
  return { step, start: step.startedAt, end: Math.max(end, ...segments.map((segment) => segment.end)), lanes: stack(segments) };
}

/** Assigns the phases of a step to as few lanes of the chart as possible, so that phases that overlap in time are in different lanes. */
function stack(segments: readonly Segment[]): readonly (readonly Segment[])[] {
  const lanes: Segment[][] = [];
  for (const segment of segments.toSorted((a, b) => a.start - b.start)) {
    const free = lanes.find((lane) => (lane.at(-1)?.end ?? 0) <= segment.start);
    if (free === undefined) lanes.push([segment]);
    else free.push(segment);
  }
  return lanes;
}

/** Returns the rows of the timeline chart: cluster-wide steps, then control-plane Machines, then worker Machines, each sorted by start. */
function rowsOf(bars: readonly StepBar[]): readonly Row[] {
  const rows = Array.from(
    Map.groupBy(bars, ({ step }) => step.subject),
    ([label, own]): Row => ({ label, bars: own, lanes: Math.max(...own.map(({ lanes }) => lanes.length)) }),
  );
  return rows.toSorted((a, b) => rankOf(a) - rankOf(b));
}

function rankOf({ bars }: Row): number {
  if (!bars.some(({ step }) => step.id.includes('/machine/'))) return 0;
  return bars.some(({ step }) => step.action.endsWith('ControlPlane')) ? 1 : 2;
}
