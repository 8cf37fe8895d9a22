import { existsSync } from 'node:fs';
import { Readable } from 'node:stream';
import { type Piece, pieceKey, pieceOfKey } from '../../domain/backup/changes/piece.ts';
import { createDirectoryDestination } from '../backup/directory-destination.ts';
import { takeTurns } from '../runtime/take-turns.ts';
import { untilAllEnded } from '../runtime/until-all-ended.ts';
import type { BackupDestination } from '../seams/backup-destination.ts';

/** Bytes that may wait for the destination. Beyond them recording stops, and a gap begins once etcd compacts. */
const OUTBOX_BYTES = 1024 ** 3;

const quiet = { onProgress: () => undefined };

export type Outbox = ReturnType<typeof createOutbox>;

/** Keeps sealed pieces on the worker's disk until the destination has them, so that its outage costs neither memory nor changes. */
export function createOutbox(path: string, destination: BackupDestination) {
  const disk = createDirectoryDestination({ path, create: true });
  const inTurn = takeTurns();
  let bytes = 0;

  const list = async (signal: AbortSignal) => {
    const files = existsSync(path) ? await disk.list('', signal) : [];
    bytes = files.reduce((sum, file) => sum + file.bytes, 0);
    return files.flatMap(({ key }) => pieceOfKey(key.replaceAll('+', '/')) ?? []);
  };
  const send = async (piece: Piece, signal: AbortSignal): Promise<void> => {
    // Another worker on this host may have sent it.
    const body = await disk.open(fileOf(piece), signal);
    try {
      if (body !== undefined) await destination.put(pieceKey(piece), body, { signal, ...quiet });
    } finally {
      body?.destroy();
    }
    await disk.delete(fileOf(piece), signal);
  };

  return {
    /** Returns the pieces that wait. */
    list,
    async add(piece: Piece, sealed: Buffer, signal: AbortSignal): Promise<void> {
      if (bytes > OUTBOX_BYTES) {
        throw new Error(`${path} has ${OUTBOX_BYTES / 1024 ** 3} GiB of changes that wait for ${destination.location}`);
      }
      await disk.put(fileOf(piece), Readable.from([sealed]), { signal, ...quiet });
    },
    /** Sends all that waits. A cluster's pieces go in order, so that a reader never finds one missing. */
    deliver: (signal: AbortSignal): Promise<void> =>
      inTurn(signal, async () => {
        const clusters = Map.groupBy(await list(signal), ({ cluster }) => cluster.uid);
        const sent = [...clusters.values()].map(async (pieces) => {
          for (const piece of pieces.toSorted((a, b) => a.until - b.until || a.to - b.to)) await send(piece, signal);
        });
        await untilAllEnded(sent);
        bytes = 0;
      }),
    removeAbandoned: async (signal: AbortSignal) => existsSync(path) && disk.removeAbandoned(Date.now() - 3_600_000, signal),
  };
}

const fileOf = (piece: Piece): string => pieceKey(piece).replaceAll('/', '+');
