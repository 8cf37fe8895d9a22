import { rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { StoreValues } from '../activities/seams/store.ts';
import { passKeyOn } from '../activities/store/change-store-key.ts';
import { copyStore } from '../activities/store/copy-store.ts';
import { StoreCopyError } from '../activities/store/errors.ts';
import { openFileValues } from '../activities/store/file-store.ts';
import type { SecretBox } from '../activities/store/secret-box.ts';
import { listStoreCopies, storeCopies } from '../config/store-copies.mjs';

/**
 * Copies a store into a new directory of `store-copies/`, which gets its name only when the copy is complete.
 * @throws StoreCopyError
 */
export async function keepCopy(
  source: { readonly values: StoreValues; readonly shown: string },
  { home, version }: { readonly home: string; readonly version: number },
): Promise<string> {
  const [folder, now] = [storeCopies(home), new Date()];
  const partial = join(folder, '.partial');
  const path = join(folder, `version-${version}-${now.toISOString().replaceAll(/[-:]/g, '')}`);
  const removePartial = () => rm(partial, { recursive: true, force: true });
  try {
    await removePartial();
    await copyStore(source, async () => ({ values: await openFileValues(partial, { create: true }), shown: path }), now.getTime());
    await rename(partial, path);
    return path;
  } catch (error) {
    // The part may have filled the disk, on which the previous version could then not run either.
    await removePartial().catch(() => undefined);
    throw new StoreCopyError(
      `the store could not be copied to ${folder} before its migration: ${error instanceof Error ? error.message : String(error)}. ` +
        'The store was not migrated. Make sure that this folder is writable and has room for the store, then start Slipway again.',
      { cause: error },
    );
  }
}

/** Encrypts the secrets in `store-copies/` with the key that the store has now. */
export async function passKeyToCopies(store: StoreValues, box: SecretBox, home: string): Promise<void> {
  for (const path of listStoreCopies(home)) await passKeyOn(store, box, await openFileValues(path, { create: true }));
}
