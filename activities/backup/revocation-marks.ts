import { Readable } from 'node:stream';
import type { IssuedKubeconfig } from '../../domain/access/issued-kubeconfig.ts';
import type { BackupDestination } from '../seams/backup-destination.ts';

/** No cluster can have this name. The marks are not kept by cluster, because `recover --from` passes kubeconfigs on to another one. */
const FOLDER = 'revoked.kubeconfigs/';
/** How long a list of the marks is used. New marks matter only after a restore, which asks for a fresh list. */
const listForMs = 60 * 60_000;
const patienceMs = 5_000;
const restMs = 2 * 60_000;

/**
 * Keeps an empty file beside the backups for each revoked kubeconfig, named by its ID and expiry. A revocation then outlasts the store,
 * whichever backup is restored, and even if the cluster was down and could not be backed up.
 */
export function createRevocationMarks(destination: Pick<BackupDestination, 'put' | 'list' | 'delete'>, now: () => number) {
  let [marked, listedAt, failedAt] = [new Set<string>(), -Infinity, -Infinity];
  /** Rests after a failure, so that a destination which hangs does not hold up each revocation. */
  const attempt = async (work: (signal: AbortSignal) => Promise<void>): Promise<void> => {
    if (now() - failedAt < restMs) return;
    await work(AbortSignal.timeout(patienceMs)).catch(() => (failedAt = now()));
  };
  const refresh = async (signal: AbortSignal): Promise<void> => {
    const found = new Set<string>();
    for (const { key } of await destination.list(FOLDER, signal)) {
      const [id = '', expiresAt] = key.slice(FOLDER.length).split('.');
      // A day more, in case this computer's clock is ahead. A bucket may forbid deletions.
      if (Number(expiresAt) + 86_400_000 < now()) await destination.delete(key, signal).catch(() => undefined);
      else found.add(id);
    }
    [marked, listedAt] = [found, now()];
  };
  return {
    /** Returns the IDs of the marked kubeconfigs, and deletes the marks of expired ones. Fails only if the list must be fresh. */
    async list({ isFresh = false } = {}): Promise<ReadonlySet<string>> {
      if (isFresh) await refresh(AbortSignal.timeout(60_000));
      else if (now() - listedAt >= listForMs) await attempt(refresh);
      return marked;
    },

    /** Never fails. The health watch adds each mark again until it exists. */
    async add({ id, expiresAt }: IssuedKubeconfig): Promise<void> {
      if (marked.has(id)) return;
      await attempt(async (signal) => {
        await destination.put(`${FOLDER}${id}.${expiresAt}`, Readable.from([Buffer.from('\n')]), { signal, onProgress: () => undefined });
        marked.add(id);
      });
    },
  };
}
