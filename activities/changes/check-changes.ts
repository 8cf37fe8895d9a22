import type { CheckedChanges, ListedBackup } from '../../domain/backup/backup-view.ts';
import { describeChanges, findMissing } from '../../domain/backup/changes/keep-changes.ts';
import type { PieceReader } from './reach-moment.ts';
import { listPieces, readPieces } from './stored-pieces.ts';
import type { LogDeps } from './read-log.ts';

const namedAtMost = 10;

/**
 * Reads a cluster's pieces, and finds those that are damaged or missing. Returns undefined if it has none.
 * @param within limits the check to the pieces between these times
 */
export async function checkChanges(
  { recorders, destination, now }: LogDeps & { readonly now: () => number },
  { cluster, keys, signal }: Pick<PieceReader, 'keys' | 'signal'> & { readonly cluster: ListedBackup['cluster'] },
  within = { since: -Infinity, until: Infinity },
): Promise<CheckedChanges | undefined> {
  // Ignores a failed flush, because the pieces at a full or read-only destination can still be checked.
  await recorders.flush(cluster.name, Infinity, signal).catch(() => undefined);
  // The recorder's open piece begins where the last stored one ends, so `findMissing` also notices if that one is gone.
  const open = (await recorders.observe(cluster.name)).open.filter((piece) => piece.cluster.uid === cluster.uid);
  const reader = { destination, signal };
  const overlaps = ({ since = -Infinity, until }: { readonly since?: number; readonly until: number }): boolean =>
    until > within.since && since < within.until;
  const all = await listPieces(reader, cluster);
  const faults = findMissing([...all, ...open], now()).flatMap((span) => (overlaps(span) ? `${describeChanges(span)} are missing` : []));
  let [pieces, changes] = [0, 0];
  for await (const read of readPieces(reader, all.filter(overlaps), keys)) {
    // Retention may have removed an old piece since it was listed.
    if ('problem' in read && read.problem !== 'are missing') faults.push(`${describeChanges(read.piece)} ${read.problem}`);
    if ('content' in read) [pieces, changes] = [pieces + 1, changes + read.content.changes.length];
  }
  const more = faults.length > namedAtMost ? [`${faults.length - namedAtMost} more pieces cannot be used`] : [];
  if (faults.length > 0) recorders.lookAgain(cluster.uid);
  return all.length + faults.length === 0 ? undefined : { pieces, changes, faults: [...faults.slice(0, namedAtMost), ...more] };
}
