import { hostname } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';
import type { Client } from '@temporalio/client';
import { Runtime } from '@temporalio/worker';
import type { Store } from '../activities/seams/store.ts';
import { migrateStore } from '../activities/store/migrate-store.ts';
import type { SecretBox } from '../activities/store/secret-box.ts';
import { hasPolledLately } from '../domain/state/serving-host.ts';
import { storedVersion } from '../stored/migrate.ts';
import { workflowGeneration } from '../workflows/contracts/contracts.ts';
import { keepCopy, passKeyToCopies } from './store-copies.ts';

export class OlderWorkerError extends Error {
  override readonly name = 'OlderWorkerError';
}

type Poller = Parameters<typeof hasPolledLately>[0] & { readonly identity?: string | null };

type Deps = { readonly client: Client; readonly store: Store; readonly box: SecretBox; readonly location: string; readonly home: string };

/**
 * Migrates the worker's store if an older version has written it, and keeps the copies from before under the store's key.
 * @throws OlderWorkerError, StoreCopyError
 */
export async function migrateOwnStore({ client, store, box, location, home }: Deps): Promise<void> {
  const { logger } = Runtime.instance();
  const { namespace } = client.options;
  const listPollers = async (name: string) => (await client.workflowService.describeTaskQueue({ namespace, taskQueue: { name } })).pollers;
  const migrated = await migrateStore({
    store,
    box,
    location,
    assertAlone: () => untilOlderWorkersStop(listPollers),
    async keepCopy(values, version) {
      const copy = await keepCopy({ values, shown: location }, { home, version });
      logger.info('the store was copied before its migration', { copy });
      return copy;
    },
  });
  // The key may have been changed on another computer, or its change was interrupted.
  await passKeyToCopies(store, box, home).catch((error: unknown) =>
    logger.warn('a copy of the store still has a former key', { reason: String(error) }),
  );
  if (migrated === undefined) return;
  logger.info('the store was migrated', { from: migrated.from, to: storedVersion });
  for (const { name, problem } of migrated.damaged) logger.warn('a damaged value was not migrated', { key: name, reason: problem });
}

/**
 * Returns once no worker of an older generation polls Temporal. Temporal goes on listing a killed worker, so this waits until a listed
 * worker has either polled again or been silent for too long.
 * @throws OlderWorkerError
 */
export async function untilOlderWorkersStop(listPollers: (queue: string) => Promise<readonly Poller[]>): Promise<void> {
  const queues = Array.from({ length: workflowGeneration - 1 }, (_, index) => (index === 0 ? 'slipway' : `slipway-${index + 1}`));
  const firstSeen = new Map<string, number>();
  for (let left = queues; left.length > 0;) {
    const pollers = (await Promise.all(left.map(async (queue) => mayBeAlive(await listPollers(queue), queue)))).flat();
    for (const { identity, polledAt, isAlive } of pollers) {
      if (isAlive === true || polledAt > firstSeen.getOrInsert(identity, polledAt)) {
        throw new OlderWorkerError(
          `worker ${identity} of an older Slipway is running, and would go on writing the store in its old format. ` +
            'The store was not migrated. Stop all older workers, then start this one again.',
        );
      }
    }
    left = [...new Set(pollers.map(({ queue }) => queue))];
    if (left.length > 0) await delay(1_000);
  }
}

/**
 * Returns the workers that may still poll a queue.
 * `isAlive` is undefined for a worker on another computer, and for one with this process's ID, which ran in another container.
 */
function mayBeAlive(pollers: readonly Poller[], queue: string) {
  return pollers.flatMap((poller) => {
    const [identity, host, pid] = /^slipway@(.+):(\d+)$/.exec(poller.identity ?? '') ?? [];
    const isAlive = host === hostname() && Number(pid) !== process.pid ? isRunning(Number(pid)) : undefined;
    if (identity === undefined || isAlive === false || !hasPolledLately(poller, Date.now())) return [];
    return [{ queue, identity, isAlive, polledAt: Number(poller.lastAccessTime?.seconds ?? 0) }];
  });
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return error instanceof Error && 'code' in error && error.code === 'EPERM';
  }
}
