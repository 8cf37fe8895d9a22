import { randomUUID } from 'node:crypto';
import type { z } from 'zod';
import { storedVersion } from '../../stored/migrate.ts';
import { copyMarkSchema, identitySchema } from '../../stored/schemas/store.ts';
import type { Store, StoreValues } from '../seams/store.ts';
import { StoreUnavailableError, StoreVersionError } from './errors.ts';
import { encodeJson, parseJson } from './store-json.ts';

export const IDENTITY_KEY = 'store.json';
/** Marks a store as a copy. Copying writes this key first and the store's ID last, so an unfinished copy has this key but no ID. */
export const COPY_KEY = 'copied.json';
/** Has a key for each workflow generation whose workers have used the store, so that parallel starts cannot lower the highest. */
const GENERATIONS = 'generations/';

const versionSchema = identitySchema.pick({ schemaVersion: true });

export type CopyMark = z.output<typeof copyMarkSchema>;

/**
 * Returns the store's ID, and creates it in a new store. All backends use the same key, so a copied store keeps its ID.
 * Parallel callers get the same ID.
 * @throws StoreVersionError if a later Slipway version wrote the store
 */
export async function ensureStoreIdentity(store: StoreValues, location: string): Promise<string> {
  const existing = await store.get(IDENTITY_KEY);
  if (existing !== undefined) return readIdentity(existing, location).id;
  if ((await store.get(COPY_KEY)) !== undefined) {
    throw new StoreUnavailableError(
      `the store in ${location} is a copy that was not finished. Nothing was changed. Run "slipway store copy" again.`,
    );
  }
  const made = { schemaVersion: storedVersion, id: randomUUID() };
  return (await store.createIfAbsent(IDENTITY_KEY, encodeJson(made))) ? made.id : readIdentity(await store.get(IDENTITY_KEY), location).id;
}

/**
 * Records that a worker of this workflow generation uses the store, so that no older worker starts on it again. Such a worker would not see
 * the clusters' workflows.
 * @throws StoreVersionError if a worker of a later generation has used the store
 */
export async function claimStore(
  store: Store,
  { location, generation }: { readonly location: string; readonly generation: number },
): Promise<void> {
  const newest = await findNewestGeneration(store);
  if (newest > generation) {
    throw new StoreVersionError(
      `a newer Slipway has used the store in ${location} (workflow generation ${newest}; this one has ${generation}), so this worker could not manage its clusters. ` +
        'Nothing was started. Start a worker of that Slipway, or of a later one.',
    );
  }
  if (newest < generation) await store.createIfAbsent(`${GENERATIONS}${generation}.json`, encodeJson({ schemaVersion: 1 }));
}

/** Returns the highest workflow generation whose worker has used the store; 0 for none. */
export async function findNewestGeneration(store: Store): Promise<number> {
  return Math.max(0, ...(await store.list(GENERATIONS)).map((key) => Number.parseInt(key.slice(GENERATIONS.length), 10) || 0));
}

/** Returns from which store this one was copied and when, or undefined if it is no copy. */
export async function readCopyMark(store: StoreValues): Promise<CopyMark | undefined> {
  return copyMarkSchema.safeParse(parseJson((await store.get(COPY_KEY)) ?? '')).data;
}

/** Parses the value of IDENTITY_KEY. @throws StoreVersionError, StoreUnavailableError */
export function readIdentity(bytes: Uint8Array | undefined, location: string): z.output<typeof identitySchema> {
  const value = parseJson(bytes ?? '');
  const version = versionSchema.safeParse(value);
  if (version.success && version.data.schemaVersion > storedVersion) {
    throw new StoreVersionError(
      `the store in ${location} has schema version ${version.data.schemaVersion}; ` +
        `this Slipway knows ${storedVersion}. ` +
        'Nothing was changed. Use the Slipway that wrote it, or a later one.',
    );
  }
  const identity = identitySchema.safeParse(value);
  if (!identity.success) {
    throw new StoreUnavailableError(
      `${IDENTITY_KEY} in the store in ${location} does not hold a store ID. Nothing was changed. Restore that file from a copy of the store; Slipway needs it to recognize its own clusters.`,
    );
  }
  return identity.data;
}
