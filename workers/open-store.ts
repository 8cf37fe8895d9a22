import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Store, StoreValues } from '../activities/seams/store.ts';
import { StoreUnavailableError } from '../activities/store/errors.ts';
import { openFileValues } from '../activities/store/file-store.ts';
import { ensureStoreIdentity, readCopyMark } from '../activities/store/store-identity.ts';
import type { StoreAddress } from '../api/store-address.ts';
import { movedMark } from '../domain/move/move-scripts.ts';

type Closable = { readonly close: () => Promise<void> };

export type OpenStore = Store &
  Closable & {
    /** When `slipway store copy` created this store, in epoch milliseconds. Undefined if the store is not a copy. */
    readonly copiedAt: number | undefined;
  };

/**
 * Opens the store at an address, and creates it if there is none.
 * @throws StoreUnavailableError, StoreVersionError
 */
export async function openStore(address: StoreAddress): Promise<OpenStore> {
  if (address.kind === 'directory' && existsSync(join(address.path, movedMark))) {
    throw new StoreUnavailableError(
      `the store in ${address.shown} has moved to another computer, so no worker starts on it. Run "slipway up" or "slipway move" where the move began.`,
    );
  }
  const values = await openValues(address, { create: true });
  try {
    return { ...values, id: await ensureStoreIdentity(values, address.shown), copiedAt: (await readCopyMark(values))?.at };
  } catch (error) {
    await values.close();
    throw error;
  }
}

/** Chooses the store's backend. Loads PostgreSQL's client only if it is used, to save the worker's memory. */
export async function openValues(address: StoreAddress, options: { readonly create: boolean }): Promise<StoreValues & Closable> {
  if (address.kind === 'directory') return { ...(await openFileValues(address.path, options)), close: async () => undefined };
  return (await import('../activities/store/postgres-store.ts')).openPostgresValues(address, options);
}
