import { defined } from '../../api/defined.ts';
import type { IssuedKubeconfig, KubeconfigRecord, Revocation } from '../../domain/access/issued-kubeconfig.ts';
import { issuedSchema, revocationSchema } from '../../stored/schemas/kubeconfigs.ts';
import type { Store } from '../seams/store.ts';
import { inBatches } from '../runtime/until-all-ended.ts';
import { encodeJson, readJson } from './store-json.ts';
import { clusterKey } from './store-keys.ts';

export type IssuedKubeconfigs = ReturnType<typeof createIssuedKubeconfigs>;

const parts = ['issued', 'revoked', 'withdrawn'] as const;
const atOnce = 8;

const keyOf = (uid: string, id: string, part: (typeof parts)[number]): string => clusterKey(uid, 'kubeconfigs', `${id}.${part}.json`);

/**
 * Stores the records of a cluster's kubeconfigs. Each part is a key of its own, created only if absent, so no write undoes a revocation.
 * @param findImplied returns a revocation that is not stored yet, but follows from the removal of a user or a tenant
 */
export function createIssuedKubeconfigs(
  store: Store,
  findImplied?: (uid: string, issued: IssuedKubeconfig) => Promise<Revocation | undefined>,
) {
  const self = {
    /** Lists the UIDs of the clusters that have records, also of deleted ones, whose kubeconfigs `recover --from` can bring back. */
    async listClusters(): Promise<readonly string[]> {
      return [...new Set((await store.list('clusters/')).flatMap((key) => /^clusters\/([^/]+)\/kubeconfigs\//.exec(key)?.[1] ?? []))];
    },

    /** Lists the records, oldest first; with `id`, only that one. */
    async list(uid: string, id = ''): Promise<readonly KubeconfigRecord[]> {
      const keys = new Set(await store.list(clusterKey(uid, 'kubeconfigs', id === '' ? '' : `${id}.`)));
      const issuedKeys = [...keys].filter((key) => key.endsWith('.issued.json'));
      const records = await inBatches(issuedKeys, atOnce, async (key): Promise<readonly KubeconfigRecord[]> => {
        const issued = await readJson(store, key, issuedSchema);
        if (issued === undefined) return [];
        const revokedKey = keyOf(uid, issued.id, 'revoked');
        const revoked = keys.has(revokedKey) ? await readJson(store, revokedKey, revocationSchema) : await findImplied?.(uid, issued);
        return [{ issued, ...defined({ revoked }), ...(keys.has(keyOf(uid, issued.id, 'withdrawn')) && { isWithdrawn: true }) }];
      });
      return records.flat().toSorted((a, b) => a.issued.issuedAt - b.issued.issuedAt);
    },

    /** Stores the parts of a record that the store lacks. */
    async add(uid: string, { issued, revoked }: Pick<KubeconfigRecord, 'issued' | 'revoked'>): Promise<void> {
      // The revocation comes first, so that an interrupted copy never leaves a revoked kubeconfig valid.
      if (revoked !== undefined) await store.createIfAbsent(keyOf(uid, issued.id, 'revoked'), encodeJson(revoked));
      await store.createIfAbsent(keyOf(uid, issued.id, 'issued'), encodeJson(issued));
    },

    async markWithdrawn(uid: string, record: KubeconfigRecord): Promise<void> {
      await self.add(uid, record);
      await store.createIfAbsent(keyOf(uid, record.issued.id, 'withdrawn'), encodeJson({ schemaVersion: 1 }));
    },

    async forget(uid: string, id: string): Promise<void> {
      for (const part of parts) await store.delete(keyOf(uid, id, part));
    },
  };
  return self;
}
