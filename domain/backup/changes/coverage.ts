import { describeDateTime } from '../../../api/validation/dates.ts';
import type { ListedBackup } from '../backup-view.ts';
import type { Piece } from './piece.ts';

/** Says which moments a cluster's snapshots and pieces can restore. It needs only their names and headers. */

export type Snapshot = Pick<ListedBackup, 'id' | 'createdAt' | 'damaged' | 'moment'> & {
  readonly cluster: Piece['cluster'];
  readonly etcd: { readonly revision: number };
};

/** Times in epoch milliseconds. */
export type Span = { readonly since: number; readonly until: number };

/** A snapshot that changes can be applied to, and the first moment that it serves. */
export type Base<S> = { readonly backup: S; readonly since: number };

/** Pieces without a missing revision between them, and the snapshots among them, both oldest first. Two workers' pieces overlap. */
export type Run<S> = Piece & { readonly pieces: readonly Piece[]; readonly bases: readonly Base<S>[] };

/** Returns the runs, oldest first. */
export function findRuns<S extends Snapshot>(backups: readonly S[], pieces: readonly Piece[]): readonly Run<S>[] {
  const runs: (Piece & { readonly pieces: Piece[] })[] = [];
  for (const chain of Map.groupBy(pieces, ({ cluster, chain: id }) => `${cluster.uid}/${id}`).values()) {
    let run: (typeof runs)[number] | undefined;
    for (const piece of chain.toSorted((a, b) => a.from - b.from || a.until - b.until)) {
      if (run === undefined || piece.from > run.to) runs.push((run = { ...piece, pieces: [] }));
      Object.assign(run, { to: Math.max(run.to, piece.to), until: Math.max(run.until, piece.until) }).pieces.push(piece);
    }
  }
  return runs.map((run) => ({ ...run, bases: findBases(backups, run) })).toSorted((a, b) => a.until - b.until);
}

function findBases<S extends Snapshot>(backups: readonly S[], run: Omit<Run<S>, 'bases'>): readonly Base<S>[] {
  const bases = backups.flatMap((backup) => {
    const { cluster, createdAt, etcd, damaged, moment } = backup;
    if (damaged !== undefined || moment !== undefined || cluster.uid !== run.cluster.uid) return [];
    if (etcd.revision < run.from || etcd.revision > run.to) return [];
    // Skips a snapshot that is older than the chain. An emptied etcd counts from 1 again, so its revision may match by chance.
    if (etcd.revision !== run.chain && createdAt < run.since && run.from === run.chain) return [];
    const within = run.pieces.find(({ to }) => to >= etcd.revision);
    return [{ backup, since: Math.max(createdAt, within?.since ?? 0) }];
  });
  return bases.toSorted((a, b) => a.backup.etcd.revision - b.backup.etcd.revision || a.since - b.since);
}

function spansOf({ pieces, bases }: Run<Snapshot>): readonly Span[] {
  const first = Math.min(...bases.map(({ since }) => since));
  return pieces.map(({ since, until }) => ({ since: Math.max(since, first), until })).filter(({ since, until }) => since <= until);
}

/** Returns the spans of which each moment can be restored, oldest first. */
export function findSpans(backups: readonly Snapshot[], pieces: readonly Piece[]): readonly Span[] {
  const spans: Span[] = [];
  const all = findRuns(backups, pieces).flatMap(spansOf);
  for (const { since, until } of all.toSorted((a, b) => a.since - b.since)) {
    const last = spans.at(-1);
    if (last === undefined || since > last.until) spans.push({ since, until });
    else spans[spans.length - 1] = { since: last.since, until: Math.max(last.until, until) };
  }
  return spans;
}

/** Returns the pieces that follow a snapshot, and the latest moment that they reach. */
export function findLatest(backup: Snapshot, pieces: readonly Piece[]): { readonly until: number; readonly pieces: readonly Piece[] } {
  const run = findRuns([backup], pieces).findLast(({ bases }) => bases.length > 0);
  const following = run?.pieces.filter(({ to }) => to >= backup.etcd.revision) ?? [];
  return { until: Math.max(backup.createdAt, run?.until ?? 0), pieces: following };
}

/** The snapshot that serves a moment, and the pieces that lead from it to that moment. */
export type MomentChoice<S> =
  | { readonly action: 'restore'; readonly backup: S; readonly pieces: readonly Piece[]; readonly reasons: readonly string[] }
  | { readonly action: 'refuse'; readonly reasons: readonly string[] };

const toSecond = (at: number): number => Math.floor(at / 1000) * 1000;

export function chooseMoment<S extends Snapshot>(backups: readonly S[], pieces: readonly Piece[], at: number): MomentChoice<S> {
  const covers = ({ since, until }: Span): boolean => since <= at && at <= until;
  const run = findRuns(backups, pieces).findLast((each) => spansOf(each).some(covers));
  const { backup } = run?.bases.findLast(({ since }) => since <= at) ?? {};
  if (run !== undefined && backup !== undefined) {
    const leading = run.pieces.filter(({ to, since }) => to >= backup.etcd.revision && since <= at);
    return { action: 'restore', backup, pieces: leading, reasons: [] };
  }
  const alone = backups.filter(({ damaged }) => damaged === undefined).toSorted((a, b) => a.createdAt - b.createdAt);
  const exact = alone.findLast(({ createdAt }) => toSecond(createdAt) === toSecond(at));
  if (exact !== undefined) return { action: 'restore', backup: exact, pieces: [], reasons: [] };

  const nearest = [
    ...wholeSeconds(findSpans(backups, pieces)).flatMap(({ since, until }) => [since, until]),
    ...alone.map(({ createdAt }) => toSecond(createdAt)),
  ].toSorted((a, b) => a - b);
  const [before, after] = [nearest.findLast((each) => each < at), nearest.find((each) => each > at)];
  return {
    action: 'refuse',
    reasons: [
      before === undefined ? 'nothing earlier is kept' : `the nearest moment before it is ${describeDateTime(before)}`,
      after === undefined ? 'nothing later is kept' : `the nearest after it is ${describeDateTime(after)}`,
    ],
  };
}

/** Shrinks spans to whole seconds, so that each time that a person reads can be typed again. */
export function wholeSeconds(spans: readonly Span[]): readonly Span[] {
  return spans
    .map(({ since, until }) => ({ since: toSecond(since + 999), until: toSecond(until) }))
    .filter(({ since, until }) => since <= until);
}
