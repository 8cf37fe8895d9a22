import { z } from 'zod';
import type { BackupCopy } from '../../domain/backup/backup-health.ts';
import type { Store } from '../seams/store.ts';
import { encodeJson, parseJson } from './store-json.ts';

const schema = z.object({
  schemaVersion: z.literal(1),
  id: z.string(),
  machines: z.array(z.string()),
  problem: z.string().exactOptional(),
});

export type BackupCopies = ReturnType<typeof createBackupCopies>;

const keyOf = (uid: string): string => `backup-copies/${uid}.json`;

/** Records for each cluster how the latest copy of a backup to its other hosts has ended. The next backup replaces a damaged record. */
export function createBackupCopies(store: Store) {
  return {
    find: async (uid: string): Promise<BackupCopy | undefined> => schema.safeParse(parseJson((await store.get(keyOf(uid))) ?? '')).data,
    save: (uid: string, copy: BackupCopy): Promise<void> => store.put(keyOf(uid), encodeJson({ schemaVersion: 1, ...copy })),
  };
}
