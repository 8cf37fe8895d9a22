import { describeDateTime } from '../../../api/validation/dates.ts';
import { findRuns, type Snapshot, type Span } from './coverage.ts';
import type { Piece } from './piece.ts';

const HOUR = 3_600_000;
const DAY = 24 * HOUR;

/** Every moment of this last time stays restorable, whatever a schedule keeps. */
const WHOLE_MS = DAY;

/** Returns the IDs of the snapshots that the last day's moments need, and the pieces that no such moment needs. */
export function keepChanges<P extends Piece>(backups: readonly Snapshot[], pieces: readonly P[], now: number) {
  const edge = now - WHOLE_MS;
  const [needed, expired]: [string[], Set<Piece>] = [[], new Set()];
  for (const run of findRuns(backups, pieces)) {
    const first = Math.max(
      0,
      run.bases.findLastIndex(({ since }) => since <= edge),
    );
    const bases = run.until < edge ? [] : run.bases.slice(first);
    // The oldest can only go once a later one is a day old. So one stays of each day, and so do those that are nearly that old.
    const kept = bases.filter(({ since }, index) => since <= edge + 2 * HOUR || dayOf(since) !== dayOf(bases[index - 1]?.since ?? -1));
    needed.push(...kept.map(({ backup }) => backup.id));
    const revision = bases[0]?.backup.etcd.revision ?? Infinity;
    for (const piece of run.pieces) if (piece.until < edge && piece.to < revision) expired.add(piece);
  }
  return { needed, expired: pieces.filter((piece) => expired.has(piece)) };
}

const dayOf = (at: number): number => Math.floor(at / DAY);

/** Returns the times of the last day for which a chain lacks a piece. Neither an outage nor retention causes that. */
export function findMissing(pieces: readonly Piece[], now: number): readonly (Partial<Span> & Pick<Span, 'until'>)[] {
  const runs = findRuns([], pieces);
  return runs.flatMap(({ cluster, chain, from, since: until }) => {
    const before = runs.findLast((run) => run.cluster.uid === cluster.uid && run.chain === chain && run.to < from);
    if (from === chain || until <= now - WHOLE_MS) return [];
    return [{ ...(before && { since: before.until }), until }];
  });
}

/** Names the changes of a span in a message. */
export function describeChanges({ since, until }: ReturnType<typeof findMissing>[number]): string {
  return `the changes ${since === undefined ? 'before' : `from ${describeDateTime(since)} to`} ${describeDateTime(until)}`;
}
