import { backupKeySchema } from '../../stored/schemas/keys.ts';
import { defined } from '../../api/defined.ts';
import type { BackupKeyView } from '../../domain/backup/backup-view.ts';
import type { Store } from '../seams/store.ts';
import { StoreVersionError } from '../store/errors.ts';
import type { SecretBox } from '../store/secret-box.ts';
import { encodeDocument, readDocument } from '../store/documents.ts';
import { ifDamaged } from '../store/errors.ts';
import { listRetired, retire } from '../store/retired-keys.ts';
import { parseJson, readEach, unknownFormat } from '../store/store-json.ts';
import { createBackupKey, type BackupKey, type ExportedBackupKeys } from './backup-key.ts';

export type BackupKeys = ReturnType<typeof createBackupKeys>;

const PREFIX = 'backup-keys/';
const IMPORTED = 'backup-keys-imported/';
const exportedKey = (keyId: string): string => `backup-keys-exported/${keyId}.json`;

/** Keeps the key pairs for which this installation's backups are encrypted. The store has the private keys encrypted. */
export function createBackupKeys({ store, box, now }: { readonly store: Store; readonly box: SecretBox; readonly now: () => number }) {
  const read = async (prefix: string): Promise<readonly BackupKey[]> => {
    const names = (await store.list(prefix)).toReversed();
    const { intact, damaged } = await readEach(names, async (name) => {
      const bytes = await store.get(name);
      return bytes && decode(box.decrypt(bytes, name), name);
    });
    // A damaged key costs only its own backups. But new backups must not fall back to an earlier key, which may have leaked.
    const current = damaged.find(({ name }) => prefix === PREFIX && name === names[0]);
    if (current === undefined) return intact;
    throw new StoreVersionError(
      `the current backup key ${current.name} in the store is damaged. To go on with a new key: slipway backup key rotate`,
    );
  };
  /** Lists all keys, newest first. Old backups need the key that was current when they were taken. */
  const list = async (): Promise<readonly BackupKey[]> => {
    const own = await read(PREFIX);
    const others = (await read(IMPORTED)).filter(({ keyId }) => !own.some((key) => key.keyId === keyId));
    return [...own, ...others.toSorted((a, b) => b.createdAt - a.createdAt)];
  };
  /** Records that these backup keys were exported. Must only be called after the export file was written. */
  const markExported = async (keyIds: readonly string[], actor: string): Promise<void> => {
    const known = (await list()).map(({ keyId }) => keyId);
    for (const keyId of keyIds.filter((each) => known.includes(each))) {
      await store.createIfAbsent(exportedKey(keyId), encodeDocument('backupKeyExport', { at: now(), actor }));
    }
  };
  /** Creates the next backup key. Keys are numbered and each number is created only once, so two parallel callers get the same key. */
  const makeNext = async (count: number): Promise<BackupKey> => {
    const name = `${PREFIX}${String(count + 1).padStart(6, '0')}`;
    await store.createIfAbsent(name, box.encrypt(JSON.stringify(createBackupKey(now())), name));
    const made = await store.get(name);
    if (made === undefined) throw new Error(`the new backup key ${name} disappeared from the store. No backup was taken.`);
    return decode(box.decrypt(made, name), name);
  };
  const findExported = (keyId: string) => readDocument(store, 'backupKeyExport', exportedKey(keyId)).catch(ifDamaged(undefined));

  return {
    list,
    /** Returns the newest key, with which new backups are encrypted. Creates one if there is none, or if it was rotated out. */
    async ensureCurrent(): Promise<BackupKey> {
      // Counts the keys before it reads the newest. If another caller adds one in between, `newest` is that key, and none is made.
      const [retired, { length }, [newest]] = [await listRetired(store, 'backup'), await store.list(PREFIX), await list()];
      return newest === undefined || retired.has(newest.keyId) ? makeNext(length) : newest;
    },
    /** Creates a new key pair, with which later backups are encrypted. The older ones stay, for reading. */
    async rotate(): Promise<BackupKey> {
      const made = await makeNext((await store.list(PREFIX)).length);
      await retire(
        store,
        'backup',
        (await list()).slice(1).map(({ keyId }) => keyId),
      );
      return made;
    },
    /** Imports keys of an exported file, so that their backups can be read. New backups use an imported key only if there is no other. */
    async import(keys: readonly BackupKey[], actor: string): Promise<void> {
      for (const key of keys) {
        const name = `${IMPORTED}${key.keyId}`;
        await store.createIfAbsent(name, box.encrypt(JSON.stringify(key), name));
      }
      const keyIds = keys.map(({ keyId }) => keyId);
      await markExported(keyIds, actor);
    },
    /** Returns all keys, for the file that the user keeps outside of Slipway. */
    async export(): Promise<ExportedBackupKeys> {
      const keys = await list();
      return { kind: 'SlipwayBackupKeys', schemaVersion: 1, installation: store.id, keys: keys.length === 0 ? [await makeNext(0)] : keys };
    },
    markExported,
    async view(): Promise<readonly BackupKeyView[]> {
      const keys = await list();
      return Promise.all(
        keys.map(async ({ keyId, createdAt }, index) => {
          const exported = await findExported(keyId);
          return { keyId, createdAt, isCurrent: index === 0, ...defined({ exported }) };
        }),
      );
    },
  };
}

function decode(bytes: Uint8Array, name: string): BackupKey {
  const key = backupKeySchema.safeParse(parseJson(bytes));
  if (key.success) return key.data;
  throw unknownFormat(name);
}
