import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import type { PoolProbes, Probe } from '../../api/probe.ts';
import type { Store } from '../seams/store.ts';
import { ifDamaged, StoreVersionError } from '../store/errors.ts';
import type { SecretBox } from '../store/secret-box.ts';
import { encodeJson, parseJson, readEach } from '../store/store-json.ts';

export type StoredProbes = ReturnType<typeof createStoredProbes>;

const prefix = 'probes/';
const envelope = z.object({ schemaVersion: z.literal(1), probes: z.array(z.custom<Probe>()) });

/** Stores the liveness probes of each pool under `probes/POOL`, encrypted because header values may be secret. */
export function createStoredProbes({ store, box }: { readonly store: Store; readonly box: SecretBox }) {
  const load = async (pool: string): Promise<readonly Probe[]> => {
    const key = prefix + pool;
    const bytes = await store.get(key);
    if (bytes === undefined) return [];
    const read = envelope.safeParse(parseJson(box.decrypt(bytes, key)));
    if (read.success) return read.data.probes;
    throw new StoreVersionError(`${key} has an unknown format. Nothing was changed. Use the Slipway version that wrote it.`);
  };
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
      await (probes.length === 0 ? store.delete(key) : store.put(key, box.encrypt(encodeJson({ schemaVersion: 1, probes }), key)));
      return true;
    },
  };
}
