import { defined } from '../../api/defined.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import type { Drill, DrillRecord } from '../../domain/backup/drill.ts';
import type { Store } from '../seams/store.ts';
import { encodeDocument, listIntact, readDocument } from './documents.ts';
import { ifDamaged } from './errors.ts';
import { readDeletedAt } from './tombstones.ts';

export type DrillRecords = ReturnType<typeof createDrillRecords>;

const keyOf = (uid: string): string => `drills/${uid}.json`;

export function createDrillRecords(store: Store) {
  // The next drill replaces a damaged record.
  const find = (uid: string): Promise<DrillRecord | undefined> => readDocument(store, 'drill', keyOf(uid)).catch(ifDamaged(undefined));
  return {
    find,
    async save({ name, uid }: ClusterIdentity, last: Drill): Promise<void> {
      const passedAt = last.action === 'pass' ? last.at : (await find(uid))?.passedAt;
      await store.put(keyOf(uid), encodeDocument('drill', { cluster: { name, uid }, last, ...defined({ passedAt }) }));
    },
    /** Returns by cluster name when a drill last passed, in epoch milliseconds. It is 0 if none has, or if the cluster is deleted. */
    async listPassed(): Promise<ReadonlyMap<string, number>> {
      const passed = new Map<string, number>();
      for (const { cluster, passedAt = 0 } of await listIntact(store, 'drill', 'drills/')) {
        const isDeleted = (await readDeletedAt(store, cluster.uid)) !== undefined;
        passed.set(cluster.name, isDeleted ? (passed.get(cluster.name) ?? 0) : passedAt);
      }
      return passed;
    },
  };
}
