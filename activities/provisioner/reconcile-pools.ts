import { setTimeout as delay } from 'node:timers/promises';
import { decidePool, type PoolFacts } from '../../domain/hosts/decide-orders.ts';
import type { HostEntry } from '../../domain/hosts/host.ts';
import type { PoolState } from '../../domain/hosts/order.ts';
import type { Store } from '../seams/store.ts';
import { carryOut, compareWithCloud, type PoolContext } from './carry-out.ts';
import { lead } from './lead.ts';

type Deps = Pick<PoolContext, 'inventory' | 'records' | 'signal' | 'now'> & {
  readonly store: Store;
  readonly log: (level: 'info' | 'warn', message: string, facts: Readonly<Record<string, string>>) => void;
  /** Milliseconds between two polls of the store for changed pools and orders. Defaults to a second. */
  readonly everyMs?: number;
};

/** Milliseconds after which a cluster's request for machines expires. A waiting cluster renews it at least every ten seconds. */
const wantedMs = 60_000;
const listEveryMs = 5 * 60_000;
const leaseMs = 30_000;
/** Maximum number of parallel provisioner tasks per pool. Each may run a cloud's CLI, which takes about 100 MB of memory. */
const sideBySide = 10;

/** Makes and removes the machines of all pools until the signal aborts. Only one worker of an installation does so at a time. */
export async function reconcilePools(deps: Deps): Promise<void> {
  const { inventory, store, signal, log, everyMs = 1_000 } = deps;
  while (!signal.aborted) {
    let waitMs = everyMs * 2;
    try {
      if ((await inventory.pools.listKeys()).length > 0) {
        await lead({ store, signal, leaseMs }, (led) => keepPools({ ...deps, signal: led }));
      }
    } catch (error) {
      if (!signal.aborted) log('warn', 'the periodic check of provisioner pools failed', { reason: String(error) });
      waitMs = everyMs * 10;
    }
    await delay(waitMs, undefined, { signal }).catch(() => undefined);
  }
}

async function keepPools(deps: Deps): Promise<void> {
  const { inventory, store, records, signal, now, log, everyMs = 1_000 } = deps;
  /**
   * Running provisioner tasks, by pool and subject. A finished task stays until the next poll, because stale data from the current poll
   * would start it again.
   */
  const running = new Map<string, { readonly pool: string; readonly work: Promise<void> }>();
  const ended = new Set<string>();
  const start = (pool: string, subject: string, work: () => Promise<void>): void => {
    const key = `${pool}/${subject}`;
    if (running.has(key) || [...running.values()].filter((each) => each.pool === pool).length >= sideBySide) return;
    const warn = (error: unknown): void => {
      if (!signal.aborted) log('warn', 'a task of a provisioner failed, and is retried', { pool, subject, reason: String(error) });
    };
    running.set(key, {
      pool,
      work: work()
        .catch(warn)
        .finally(() => ended.add(key)),
    });
  };
  const readFacts = createFactReader(deps);

  const pass = async (): Promise<void> => {
    for (const key of ended) running.delete(key);
    ended.clear();
    const states = await inventory.pools.list();
    const hosts = new Map((await inventory.list()).map((entry) => [entry.host.name, entry]));
    for (const state of states) {
      const pool = await inventory.pools.load(state.name);
      if (pool === undefined) continue;
      const context = { inventory, records, installation: store.id, pool, state, signal, now, pauseMs: everyMs };
      const listedAt = state.listing?.at ?? 0;
      if (listedAt < state.savedAt || now() - listedAt >= listEveryMs) start(pool.name, 'list', () => compareWithCloud(context));
      for (const task of decidePool(await readFacts(state, hosts))) {
        const [subject, { name: cluster }] =
          'order' in task ? [task.order.id, task.order.cluster] : [task.use.cluster.uid, task.use.cluster];
        start(pool.name, subject, () => {
          if (task.action !== 'admit') {
            log('info', `provisioner: ${task.action}`, { pool: pool.name, cluster, subject, reason: task.reasons.join('; ') });
          }
          return carryOut(task, context);
        });
      }
    }
  };

  // Reads all orders and hosts only if the pools' store keys have changed, if a task has ended, or at every third poll.
  let [seen, skipped] = ['', 0];
  while (!signal.aborted) {
    try {
      const keys = (await inventory.pools.listKeys()).join();
      if (keys === '' && ended.size === running.size) return;
      skipped = keys !== seen || ended.size > 0 ? 0 : (skipped + 1) % 3;
      seen = keys;
      if (skipped === 0) await pass();
    } catch (error) {
      log('warn', 'reading the pools of provisioners failed', { reason: String(error) });
    }
    await delay(everyMs, undefined, { signal }).catch(() => undefined);
  }
  await Promise.all([...running.values()].map(({ work }) => work));
}

/**
 * Returns a function that collects the facts for deciding which machines a pool creates or deletes. Idle and expiry timers start no earlier
 * than this call, because clusters could not renew their requests for machines while no worker was running.
 */
function createFactReader({ inventory, records, now }: Deps) {
  const began = now();
  const idle = new Map<string, ReadonlyMap<string, number>>();
  return async (pool: PoolState, hosts: ReadonlyMap<string, HostEntry>): Promise<PoolFacts> => {
    const uids = [...new Set([...pool.orders, ...pool.uses].map(({ cluster }) => cluster.uid))];
    const deleted = await Promise.all(uids.map(async (uid) => ((await records.isDeleted(uid)) ? [uid] : [])));
    const wanted = (await inventory.pools.listWanted(pool.name)).filter(({ at }) => now() - Math.max(at, began) < wantedMs);
    const unclaimed = pool.orders.filter(({ id, phase }) => phase === 'ready' && hosts.get(id)?.claim === undefined);
    const idleSince = new Map(unclaimed.map(({ id }) => [id, idle.get(pool.name)?.get(id) ?? now()]));
    idle.set(pool.name, idleSince);
    return { pool, hosts, deleted: new Set(deleted.flat()), wanted: new Set(wanted.map(({ hash }) => hash)), idleSince, now: now() };
  };
}
