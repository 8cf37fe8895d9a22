import { existsSync } from 'node:fs';
import { Readable } from 'node:stream';
import { type Piece, pieceKey, pieceOfKey } from '../../domain/backup/changes/piece.ts';
import { createDirectoryDestination } from '../backup/directory-destination.ts';
import { takeTurns } from '../runtime/take-turns.ts';
import { untilAllEnded } from '../runtime/until-all-ended.ts';
import type { BackupDestination } from '../seams/backup-destination.ts';
import { raceAbort } from '../runtime/race-abort.ts';
import { withinTime } from '../runtime/within-time.ts';

/** Bytes that may wait for the destination. Beyond them recording stops, and a gap begins once etcd compacts. */
const OUTBOX_BYTES = 1024 ** 3;

/** Milliseconds that the destination gets to take a piece before that goes to the disk. */
const patienceMs = 3_000;

const quiet = { onProgress: () => undefined };

export type Outbox = ReturnType<typeof createOutbox>;

/** Keeps sealed pieces on the worker's disk while the destination does not take them, so that its outage costs neither memory nor changes. */
export function createOutbox(path: string, destination: BackupDestination) {
  const disk = createDirectoryDestination({ path, create: true });
  const inTurn = takeTurns();
  let bytes = 0;
  /** Counts the pieces that were put on the disk, and those that are known to have left it. An earlier worker's count as one. */
  let [kept, sent] = [1, 0];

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
    async add(piece: Piece, sealed: readonly Buffer[], signal: AbortSignal): Promise<void> {
      const put = (to: BackupDestination, key: string, limited: AbortSignal) =>
        raceAbort(limited, to.put(key, Readable.from(sealed), { signal: limited, ...quiet }));
      // If this fails, `deliver` tries again and reports why.
      const isTaken = () => withinTime(signal, patienceMs, (limited) => put(destination, pieceKey(piece), limited)).catch(() => false);
      if (kept === sent && (await isTaken())) return;
      if (bytes > OUTBOX_BYTES) {
        throw new Error(`${path} has ${OUTBOX_BYTES / 1024 ** 3} GiB of changes that wait for ${destination.location}`);
      }
      await put(disk, fileOf(piece), signal);
      kept += 1;
    },
    /** Sends all that waits. A cluster's pieces go in order, so that a reader never finds one missing. */
    deliver: (signal: AbortSignal): Promise<void> =>
      inTurn(signal, async () => {
        const [before, clusters] = [kept, Map.groupBy(await list(signal), ({ cluster }) => cluster.uid)];
        const sending = [...clusters.values()].map(async (pieces) => {
          for (const piece of pieces.toSorted((a, b) => a.until - b.until || a.to - b.to)) await send(piece, signal);
        });
        await untilAllEnded(sending);
        [bytes, sent] = [0, before];
      }),
    removeAbandoned: async (signal: AbortSignal) => existsSync(path) && disk.removeAbandoned(Date.now() - 3_600_000, signal),
  };
}

const fileOf = (piece: Piece): string => pieceKey(piece).replaceAll('/', '+');
