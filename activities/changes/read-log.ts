import type { BackupKey } from '../backup/backup-key.ts';
import type { Services } from '../services/services.ts';
import type { Recorders } from './recorders.ts';
import { listPieces, listRecent, usable } from './stored-pieces.ts';
import { reworded } from '../runtime/final-error.ts';
import type { ListedBackup } from '../../domain/backup/backup-view.ts';

export type LogDeps = Pick<Services, 'catalog' | 'destination'> & {
  readonly recorders: Pick<Recorders, 'flush' | 'observe' | 'lookAgain'>;
};

/** Lists a cluster's backups and pieces, once the destination has what this worker has heard up to `until`. */
export async function readLog(
  { catalog, destination, recorders }: LogDeps,
  cluster: { readonly name: string; readonly uid?: string },
  { until, keys, signal }: { readonly until: number; readonly keys: readonly BackupKey[]; readonly signal: AbortSignal },
) {
  await recorders.flush(cluster.name, until, signal).catch((error: unknown) => {
    // A full destination can still be read. Only whoever wants the latest moment would not notice what it lacks.
    if (until !== Infinity || !(error instanceof Error)) return;
    throw reworded(error, `the latest changes could not be saved: ${error.message}\nTo go without them, use --backup newest`);
  });
  const reader = { destination, keys, signal };
  const [{ backups }, pieces] = await Promise.all([catalog.list(cluster, signal), listPieces(reader, cluster)]);
  return { reader, backups, pieces };
}

/** Returns the usable pieces since a snapshot, plus the open piece of this worker's recorder. `problem` is that recorder's current error. */
export async function readRecent({ destination, recorders }: LogDeps, { cluster, createdAt }: ListedBackup, signal: AbortSignal) {
  const { open, problem } = await recorders.observe(cluster.name);
  return { pieces: [...usable(await listRecent({ destination, signal }, cluster, createdAt, Date.now())), ...open], problem };
}
