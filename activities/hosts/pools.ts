import { randomUUID } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { defined } from '../../api/defined.ts';
import type { ProvisionedPool } from '../../api/host-pool.ts';
import { orderPrefix } from '../../domain/hosts/order.ts';
import type { ListedMachine, NewStoredOrder, Order, OrderSpec, PoolListing, PoolState, PoolUse } from '../../domain/hosts/order.ts';
import { nameSuffix } from '../../domain/plan/name-machines.ts';
import { maskParameters } from '../../domain/secrets/given-secrets.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import { documents, type Document, type Kind } from '../../stored/documents.ts';
import type { Store } from '../seams/store.ts';
import { ifDamaged, StoreVersionError } from '../store/errors.ts';
import type { SecretBox } from '../store/secret-box.ts';
import { createSshKey, type SshKey } from '../pki/ssh-keys.ts';
import { encodeDocument, readDocument } from '../store/documents.ts';
import { readEach, type Damaged } from '../store/store-json.ts';

/**
 * SSH keys of an ordered machine that is not in the inventory yet. The machine boots with `firstHostKey` from its cloud-init user data;
 * Slipway then replaces that key with `hostKey`.
 */
export type OrderKeys = { readonly login: SshKey; readonly firstHostKey: SshKey; readonly hostKey: SshKey };

type Deps = {
  readonly store: Store;
  readonly box: SecretBox;
  readonly now: () => number;
  /** Called with the name of a pool after it was stored, to start its workflow. */
  readonly onSaved?: ((pool: string) => Promise<void>) | undefined;
};

export type Pools = ReturnType<typeof createPools>;

/**
 * Stores provisioned host pools under `pools/NAME/`, with their machine orders and the clusters that use them. Any worker may add orders
 * and clusters, but only the pool's workflow changes or removes them. A recovery writes those of its own cluster.
 */
export function createPools({ store, box, now, onSaved }: Deps) {
  const boxOf = (kind: Kind): SecretBox | undefined => (documents[kind].isSecret === true ? box : undefined);
  const encode = <Each extends Kind>(kind: Each, key: string, value: Document<Each>): Uint8Array => {
    const bytes = encodeDocument(kind, value);
    return boxOf(kind)?.encrypt(bytes, key) ?? bytes;
  };
  const put = async <Each extends Kind>(kind: Each, key: string, value: Document<Each>) => store.put(key, encode(kind, key, value));
  const create = async <Each extends Kind>(kind: Each, key: string, value: Document<Each>) =>
    store.createIfAbsent(key, encode(kind, key, value));
  const get = <Each extends Kind>(kind: Each, key: string) => readDocument(store, kind, key, boxOf(kind));
  const getAll = async <Each extends Kind>(kind: Each, keys: readonly string[], prefix: string): Promise<readonly Document<Each>[]> => {
    const values = await Promise.all(keys.filter((key) => key.startsWith(prefix)).map((key) => get(kind, key)));
    return values.filter((value) => value !== undefined);
  };
  const deleteAll = async (prefix: string): Promise<void> => {
    await Promise.all((await store.list(prefix)).map((key) => store.delete(key)));
  };
  const listKeys = (): Promise<readonly string[]> => store.list('pools/');
  const readAll = (keys: readonly string[]) =>
    readEach(
      keys.flatMap((key) => /^pools\/([^/]+)\/pool$/.exec(key)?.[1] ?? []),
      async (name): Promise<PoolState | undefined> => {
        const [saved, orders, uses, listing, seen, gone] = await Promise.all([
          get('pool', poolKey(name)),
          getAll('order', keys, `pools/${name}/orders/`),
          getAll('poolUse', keys, `pools/${name}/uses/`),
          // The pool's next listing replaces a damaged one.
          get('poolListing', `pools/${name}/listing.json`).catch(ifDamaged(undefined)),
          get('poolSeen', `pools/${name}/seen.json`).catch(ifDamaged(undefined)),
          get('poolGone', goneKey(name)).catch(ifDamaged(undefined)),
        ]);
        if (saved === undefined) return undefined;
        const { parameters, bastion, minMachines, maxMachines, idleTimeoutMs } = saved.pool.provisioner;
        const { savedAt } = saved;
        return {
          name,
          savedAt,
          parameters: maskParameters(parameters),
          minMachines,
          maxMachines,
          idleTimeoutMs,
          orders,
          uses,
          ...defined({ bastion, listing, seen, gone }),
        };
      },
    );

  /** Stores machine orders under the lowest unused numbers. Returns false if another worker takes one of these numbers first. */
  const addOrders = async (
    { name: pool, orders }: Pick<PoolState, 'name' | 'orders'>,
    cluster: ClusterIdentity,
    wanted: readonly NewStoredOrder[],
  ): Promise<boolean> => {
    const taken = new Set(orders.map(({ slot }) => slot));
    let slot = 0;
    for (const each of wanted) {
      while (taken.has(slot)) slot += 1;
      taken.add(slot);
      const id = `${orderPrefix(cluster)}${nameSuffix(randomUUID())}${nameSuffix(randomUUID())}`;
      const order: Order = { id, phase: 'ordered', ...each, pool, slot, cluster, orderedAt: now() };
      if (!(await create('order', orderKey(order), order))) return false;
    }
    return true;
  };

  return {
    /** Value of the tag slipway-installation, except for recovered clusters. */
    installation: store.id,
    /** Lists the store keys of all host pools. The list changes whenever a pool is added or a machine is ordered. */
    listKeys,
    /**
     * Lists the pools, without damaged ones.
     * @param needs the pool, or the UID of the cluster, for which a missing pool would be a wrong answer
     * @throws StoreVersionError if that pool, or one that the cluster uses, is damaged
     */
    async list(needs: { readonly pool?: string; readonly uid?: string } = {}): Promise<readonly PoolState[]> {
      const keys = await listKeys();
      const { intact, damaged } = await readAll(keys);
      const needed = damaged.find(({ name }) => name === needs.pool || (needs.uid !== undefined && keys.includes(useKey(name, needs.uid))));
      if (needed !== undefined) throw new StoreVersionError(needed.problem);
      return intact;
    },
    listDamaged: async (): Promise<readonly Damaged[]> => (await readAll(await listKeys())).damaged,
    /** Returns the pool with its provisioner's command and secrets. */
    load: async (name: string): Promise<ProvisionedPool | undefined> => (await get('pool', poolKey(name)))?.pool,
    /** Stores a pool, unless `dryRun` is set. Returns true if the pool is new or differs from the stored one. */
    async save(pool: ProvisionedPool, { dryRun = false } = {}): Promise<boolean> {
      const differs = !isDeepStrictEqual((await get('pool', poolKey(pool.name)).catch(ifDamaged(undefined)))?.pool, pool);
      if (dryRun) return differs;
      if (differs) await put('pool', poolKey(pool.name), { pool, savedAt: now() });
      await onSaved?.(pool.name);
      return differs;
    },
    /** Stores a pool, unless the store has one of this name. */
    async add(pool: ProvisionedPool): Promise<void> {
      await create('pool', poolKey(pool.name), { pool, savedAt: now() });
      await onSaved?.(pool.name);
    },
    remove: (name: string): Promise<void> => deleteAll(`pools/${name}/`),
    saveListing: (pool: string, listing: PoolListing): Promise<void> => put('poolListing', `pools/${pool}/listing.json`, listing),
    /** Makes the pool's workflow list its machines at once, unless its last listing has failed or misses this order's machine already. */
    async expireListing(pool: string, order: string): Promise<void> {
      const key = `pools/${pool}/listing.json`;
      const listing = await get('poolListing', key).catch(ifDamaged(undefined));
      if (listing === undefined || listing.failure !== undefined || listing.missing.includes(order)) return;
      await put('poolListing', key, { ...listing, at: 0 });
    },
    noteSeen: (pool: string, seen: NonNullable<PoolState['seen']>): Promise<void> => put('poolSeen', `pools/${pool}/seen.json`, seen),
    async noteGone(pool: string, orders: readonly string[], savedAt?: number): Promise<void> {
      const before = await get('poolGone', goneKey(pool));
      await put('poolGone', goneKey(pool), {
        ...before,
        orders: [...new Set([...(before?.orders ?? []), ...orders])],
        ...defined({ savedAt }),
      });
    },

    addOrders,
    /** Stores those of the orders whose IDs the pool does not have yet. */
    async ensureOrders(name: string, cluster: ClusterIdentity, wanted: readonly NewStoredOrder[]): Promise<void> {
      for (;;) {
        const orders = await getAll('order', await listKeys(), `pools/${name}/orders/`);
        const missing = wanted.filter(({ id }) => !orders.some((order) => order.id === id));
        if (await addOrders({ name, orders }, cluster, missing)) return;
      }
    },
    saveOrder: (order: Order): Promise<void> => put('order', orderKey(order), order),
    removeOrder: (order: Order): Promise<void> => store.delete(orderKey(order)),
    /** Returns the SSH keys of an ordered machine, and generates them at the first call. */
    async ensureKeys(order: Order): Promise<OrderKeys> {
      const known = await get('orderKeys', keysKey(order));
      if (known !== undefined) return known;
      const keys = { login: createSshKey('slipway'), firstHostKey: createSshKey(order.id), hostKey: createSshKey(order.id) };
      await put('orderKeys', keysKey(order), keys);
      return keys;
    },
    removeKeys: (order: Order): Promise<void> => store.delete(keysKey(order)),
    /** Records that a machine belongs to a released cluster. The record outlives the pool, because the machine keeps the pool's tags. */
    noteReleased: ({ id, cluster }: Order): Promise<void> => put('releasedMachine', releasedKey(id), { cluster }),
    /** Leaves out the machines of released clusters, which must never count as leftovers. */
    async withoutReleased(machines: readonly ListedMachine[]): Promise<readonly ListedMachine[]> {
      const released = new Set(await store.list('released-machines/'));
      return machines.filter(({ order }) => !released.has(releasedKey(order)));
    },

    findUse: (pool: string, uid: string): Promise<PoolUse | undefined> => get('poolUse', useKey(pool, uid)),
    async addUse(pool: string, cluster: ClusterIdentity): Promise<void> {
      await create('poolUse', useKey(pool, cluster.uid), { cluster });
    },
    saveUse: (pool: string, use: PoolUse): Promise<void> => put('poolUse', useKey(pool, use.cluster.uid), use),
    async removeUse(pool: string, uid: string): Promise<void> {
      await deleteAll(`pools/${pool}/wanted/${uid}/`);
      await store.delete(useKey(pool, uid));
    },
    /**
     * Records that a cluster is waiting for machines with this specification, so that the first ready machines are not deleted as idle
     * while the rest still boot.
     */
    noteWanted: (pool: string, uid: string, { hash }: OrderSpec): Promise<void> =>
      put('poolWanted', `pools/${pool}/wanted/${uid}/${hash}.json`, { hash, at: now() }),
    listWanted: async (pool: string): Promise<readonly Document<'poolWanted'>[]> =>
      (await readEach(await store.list(`pools/${pool}/wanted/`), (key) => get('poolWanted', key))).intact,
  };
}

function poolKey(name: string): string {
  return `pools/${name}/pool`;
}

function goneKey(name: string): string {
  return `pools/${name}/gone.json`;
}

function orderKey({ pool, slot }: Order): string {
  return `pools/${pool}/orders/${slot}.json`;
}

function keysKey({ pool, id }: Order): string {
  return `pools/${pool}/keys/${id}`;
}

function releasedKey(order: string): string {
  return `released-machines/${order}.json`;
}

function useKey(pool: string, uid: string): string {
  return `pools/${pool}/uses/${uid}.json`;
}
