import type { BackupCopy } from '../../domain/backup/backup-health.ts';
import type { Store } from '../seams/store.ts';
import { encodeDocument, readDocument } from './documents.ts';
import { ifDamaged } from './errors.ts';

export type BackupCopies = ReturnType<typeof createBackupCopies>;

const keyOf = (uid: string): string => `backup-copies/${uid}.json`;

/** Records for each cluster how the latest copy of a backup to its other hosts has ended. The next backup replaces a damaged record. */
export function createBackupCopies(store: Store) {
  return {
    find: (uid: string): Promise<BackupCopy | undefined> => readDocument(store, 'backupCopy', keyOf(uid)).catch(ifDamaged(undefined)),
    save: (uid: string, copy: BackupCopy): Promise<void> => store.put(keyOf(uid), encodeDocument('backupCopy', copy)),
  };
}
