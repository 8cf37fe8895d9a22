import { describeDateTime } from '../../api/validation/dates.ts';
import type { ListedBackup } from '../../domain/backup/backup-view.ts';
import { chooseMoment, findLatest } from '../../domain/backup/changes/coverage.ts';
import { describeChanges } from '../../domain/backup/changes/keep-changes.ts';
import type { Change } from '../../domain/backup/changes/piece.ts';
import { tapeLimits } from '../../domain/backup/changes/tape.ts';
import type { BackupKey } from '../backup/backup-key.ts';
import type { ReadBackup } from '../backup/read-backup.ts';
import { FinalError } from '../runtime/final-error.ts';
import { decodeState } from './cluster-state.ts';
import type { StateEntry } from './piece-format.ts';
import { type PieceAccess, readPieces, type StoredPiece, usable } from './stored-pieces.ts';
import { BackupKeyError } from '../backup/errors.ts';

/** A snapshot, and what has to be done to it to get a cluster as it was at a moment. */
export type Moment = {
  readonly backup: ListedBackup;
  /** In epoch milliseconds. */
  readonly at: number;
  /** The cluster's revision then. */
  readonly revision: number;
  /** The last value of each key that was written since the snapshot. Undefined: it was deleted. */
  readonly values: ReadonlyMap<string, Uint8Array | undefined>;
  /** The manifest, machine table and keys of that moment, if they have changed since the snapshot. */
  readonly state: ReadBackup | undefined;
  /** The newest keys for Secrets in the pieces that were read. */
  readonly secretsKeys: ReadBackup['secrets']['secretsKeys'];
  /** Lines on the changes that could not be used. */
  readonly notes: readonly string[];
};

export class MomentNotCoveredError extends FinalError {
  override readonly name = 'MomentNotCoveredError';
}

/** A missing key makes every piece unusable. */
const namedAtMost = 3;

export type PieceReader = PieceAccess & { readonly keys: readonly BackupKey[] };
type Way = { readonly backup: ListedBackup; readonly pieces: readonly StoredPiece[]; readonly at: number };

/**
 * Calls `onChange` for each change from a snapshot up to `at`, oldest first. Ends before a piece that cannot be used, unless another
 * worker's piece has the same changes. `snapshotAt` is set if the snapshot itself has a change from after `at`.
 */
export async function play(reader: PieceReader, { backup, pieces, at }: Way, onChange: (change: Change) => void) {
  let [revision, until] = [backup.etcd.revision, backup.createdAt];
  let [snapshotAt, then, newest]: [number?, StateEntry?, StateEntry?] = [];
  const unusable = new Map<StoredPiece, string>();
  for await (const read of readPieces(reader, pieces, reader.keys)) {
    const { piece } = read;
    if ('problem' in read) unusable.set(piece, `${describeChanges(piece)} ${read.problem}`);
    if ('problem' in read || piece.from > revision) continue;
    const { changes, state } = read.content;
    // A change that was heard late may be from before `at`, so the state is only known up to its earliest time.
    const { revision: later = Infinity, earliest = Infinity } = changes.find((change) => change.at > at) ?? {};
    const inSnapshot = changes.findLast((change) => change.revision <= backup.etcd.revision);
    if (inSnapshot !== undefined && inSnapshot.at > at) snapshotAt = inSnapshot.at;
    for (const change of changes) if (change.revision > revision && change.revision < later) onChange(change);
    [revision, until] = [Math.max(revision, Math.min(piece.to, later - 1)), Math.max(until, Math.min(piece.until, at, earliest))];
    newest = state ?? newest;
    if (state !== undefined && state.at > backup.createdAt && state.at <= at) then = state;
  }
  const decode = (entry: StateEntry | undefined) => entry && decodeState(entry, backup.cluster.uid);
  const state = decode(then);
  const { secretsKeys } = (newest === then ? state : decode(newest))?.secrets ?? {};
  return { backup, at: until, revision, state, secretsKeys, snapshotAt, unusable };
}

async function gather(reader: PieceReader, way: Way) {
  const values = new Map<string, Uint8Array | undefined>();
  let revision = way.backup.etcd.revision;
  const played = await play(reader, way, (change) => {
    // A value is a view of its whole piece, which would stay in memory with it.
    values.set(change.key, change.value && Buffer.from(change.value));
    ({ revision } = change);
  });
  return { ...played, revision, values };
}

/** Returns the latest moment that follows a snapshot. */
export async function reachLatest(reader: PieceReader, backup: ListedBackup, stored: readonly StoredPiece[]): Promise<Moment> {
  const { unusable, ...moment } = await gather(reader, { backup, pieces: findLatest(backup, usable(stored)).pieces, at: Infinity });
  const recorded = stored.reduce((latest, { until }) => Math.max(latest, until), 0);
  const beyond = describeChanges({ since: moment.at, until: recorded });
  const isShort =
    recorded - moment.at > tapeLimits.silenceMs || stored.some(({ from, until }) => from > moment.revision && until > moment.at);
  return {
    ...moment,
    notes: [
      ...unusable.values().take(namedAtMost),
      ...(isShort ? [`${beyond} cannot be used, because they do not follow those before`] : []),
    ],
  };
}

/** @throws MomentNotCoveredError */
export async function reachMoment(
  reader: PieceReader,
  {
    cluster,
    at,
    ...stored
  }: { readonly cluster: string; readonly at: number; readonly backups: readonly ListedBackup[]; readonly pieces: readonly StoredPiece[] },
): Promise<Moment> {
  let [backups, pieces] = [stored.backups, usable(stored.pieces)];
  const notes: string[] = [];
  for (;;) {
    const choice = chooseMoment(backups, pieces, at);
    if (choice.action === 'refuse') {
      const reasons = [...notes, ...choice.reasons].join('; ');
      throw new MomentNotCoveredError(
        `the backups of cluster ${cluster} do not cover ${describeDateTime(at)}: ${reasons}. Nothing was changed. Run: slipway backup list cluster/${cluster}`,
      );
    }
    const { id, keyId } = choice.backup;
    if (!reader.keys.some((key) => key.keyId === keyId)) throw new BackupKeyError(`backup ${id} of cluster ${cluster}`, keyId, reader.keys);
    const { snapshotAt, unusable, ...moment } = await gather(reader, { ...choice, at });
    if (snapshotAt === undefined && unusable.size === 0) return { ...moment, notes };
    notes.push(...unusable.values().take(namedAtMost));
    pieces = pieces.filter((piece) => !unusable.has(piece));
    backups = backups.map((each) => (each === choice.backup ? { ...each, createdAt: snapshotAt ?? each.createdAt } : each));
  }
}

/** Returns a backup's documents as they were at a moment after it. */
export function contentsAt(read: ReadBackup, { state = read, secretsKeys }: Pick<Moment, 'state' | 'secretsKeys'>): ReadBackup {
  const keys = { ...read.secrets.secretsKeys, ...state.secrets.secretsKeys, ...secretsKeys };
  const { id, createdAt, etcd, parts } = read.manifest;
  return {
    manifest: { ...state.manifest, id, createdAt, etcd, parts },
    revisions: state.revisions,
    secrets: { ...state.secrets, ...(Object.keys(keys).length > 0 && { secretsKeys: keys }) },
  };
}
