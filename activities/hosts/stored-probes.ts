import { isDeepStrictEqual } from 'node:util';
import type { PoolProbes, Probe } from '../../api/probe.ts';
import type { Store } from '../seams/store.ts';
import { encodeDocument, readDocument } from '../store/documents.ts';
import { ifDamaged } from '../store/errors.ts';
import type { SecretBox } from '../store/secret-box.ts';
import { readEach } from '../store/store-json.ts';

export type StoredProbes = ReturnType<typeof createStoredProbes>;

const prefix = 'probes/';

/** Stores the liveness probes of each pool under `probes/POOL`, encrypted because header values may be secret. */
export function createStoredProbes({ store, box }: { readonly store: Store; readonly box: SecretBox }) {
  const load = async (pool: string): Promise<readonly Probe[]> => (await readDocument(store, 'probes', prefix + pool, box))?.probes ?? [];
  return {
    load,
    async list(): Promise<readonly PoolProbes[]> {
      const pools = (await store.list(prefix)).map((key) => key.slice(prefix.length));
      return (await readEach(pools, async (pool) => ({ pool, probes: await load(pool) }))).intact;
    },
    /** Replaces a pool's probes, unless `dryRun` is set. Returns true if they differ from the stored ones. */
    async save({ pool, probes }: PoolProbes, { dryRun = false } = {}): Promise<boolean> {
      const isChanged = !isDeepStrictEqual(await load(pool).catch(ifDamaged(undefined)), probes);
      if (!isChanged || dryRun) return isChanged;
      const key = prefix + pool;
      await (probes.length === 0 ? store.delete(key) : store.put(key, box.encrypt(encodeDocument('probes', { probes: [...probes] }), key)));
      return true;
    },
  };
}
