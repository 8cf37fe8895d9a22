import { buffer } from 'node:stream/consumers';
import { hourPrefix, type Piece, pieceKey, pieceOfKey, piecesPrefix } from '../../domain/backup/changes/piece.ts';
import type { BackupKey } from '../backup/backup-key.ts';
import { damageKeyOf, writeDamage } from '../backup/damage-marks.ts';
import { inBatches } from '../runtime/until-all-ended.ts';
import type { BackupDestination } from '../seams/backup-destination.ts';
import { openPiece, type PieceContent, UnusablePieceError } from './piece-format.ts';

/** Lists, reads and removes the pieces at a destination. */

/** `isMarked`: a reader has found it damaged. */
export type StoredPiece = Piece & { readonly bytes?: number; readonly isMarked?: true };

export type PieceAccess = { readonly destination: BackupDestination; readonly signal: AbortSignal };

const HOUR = 3_600_000;

export function listPieces(access: PieceAccess, cluster: Parameters<typeof piecesPrefix>[0]): Promise<readonly StoredPiece[]> {
  return listBelow(access, piecesPrefix(cluster));
}

/** Lists at least the pieces that end in a span. A busy cluster has 20,000 a day, and what follows its newest snapshot is enough for most. */
export async function listRecent(access: PieceAccess, cluster: Piece['cluster'], since: number, until: number) {
  const length = Math.floor(until / HOUR) - Math.floor(since / HOUR) + 1;
  if (length < 1 || length > 3) return listPieces(access, cluster);
  return (await Promise.all(Array.from({ length }, (_, hour) => listBelow(access, hourPrefix(cluster, since + hour * HOUR))))).flat();
}

async function listBelow({ destination, signal }: PieceAccess, prefix: string): Promise<readonly StoredPiece[]> {
  const objects = await destination.list(prefix, signal);
  const keys = new Set(objects.map(({ key }) => key));
  return objects.flatMap(({ key, bytes }) => {
    const piece = pieceOfKey(key);
    return piece === undefined ? [] : [{ ...piece, bytes, ...(keys.has(damageKeyOf(key)) && { isMarked: true as const }) }];
  });
}

export const usable = (pieces: readonly StoredPiece[]): readonly StoredPiece[] => pieces.filter(({ isMarked }) => isMarked !== true);

/** `problem` completes "the changes from … to …". */
export type ReadPiece = { readonly piece: StoredPiece } & ({ readonly content: PieceContent } | { readonly problem: string });

/** Pieces and their bytes that are fetched ahead, because a bucket takes longer to answer than a piece to read. */
const ahead = { pieces: 16, bytes: 8 * 1024 * 1024 };

/** Twice the bytes that etcd may send at once. */
const largestPiece = 512 * 1024 * 1024;

/** Yields pieces in their order. Marks those that are damaged, and clears the mark of those that are not. */
export async function* readPieces(access: PieceAccess, pieces: readonly StoredPiece[], keys: readonly BackupKey[]) {
  const fetching: Promise<ReadPiece>[] = [];
  let bytes = 0;
  for (const piece of pieces) {
    const read = readPiece(access, piece, keys);
    read.catch(() => undefined);
    fetching.push(read);
    for (bytes += piece.bytes ?? 0; fetching.length >= ahead.pieces || bytes > ahead.bytes;) {
      const next = await (fetching.shift() ?? read);
      bytes -= next.piece.bytes ?? 0;
      yield next;
    }
  }
  yield* fetching;
}

async function readPiece({ destination, signal }: PieceAccess, piece: StoredPiece, keys: readonly BackupKey[]): Promise<ReadPiece> {
  const key = pieceKey(piece);
  if ((piece.bytes ?? 0) > largestPiece) return { piece, problem: 'are damaged' };
  const object = await destination.open(key, signal);
  if (object === undefined) return { piece, problem: 'are missing' };
  try {
    const content = await openPiece(piece, await buffer(object), keys);
    if (piece.isMarked) await destination.delete(damageKeyOf(key), signal);
    return { piece, content };
  } catch (error) {
    if (!(error instanceof UnusablePieceError)) throw error;
    const damage = { at: Date.now(), reason: error.message };
    // A recovery may read from a disk that is mounted read-only.
    if (error.isDamaged) await writeDamage(destination, { backupKey: key, damage, signal }).catch(() => undefined);
    return { piece, problem: error.message };
  }
}

export async function removePieces({ destination, signal }: PieceAccess, pieces: readonly StoredPiece[]): Promise<void> {
  await inBatches(pieces, ahead.pieces, async (piece) => {
    await destination.delete(pieceKey(piece), signal);
    if (piece.isMarked) await destination.delete(damageKeyOf(pieceKey(piece)), signal);
  });
}
