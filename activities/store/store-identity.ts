import { randomUUID } from 'node:crypto';
import { z } from 'zod';
import type { StoreValues } from '../seams/store.ts';
import { StoreUnavailableError, StoreVersionError } from './errors.ts';
import { encodeJson, parseJson } from './store-json.ts';

export const IDENTITY_KEY = 'store.json';
/** Marks a store as a copy. Copying writes this key first and the store's ID last, so an unfinished copy has this key but no ID. */
export const COPY_KEY = 'copied.json';
/** Incremented only when older Slipway versions would misread the store. They refuse to open it then. */
const SCHEMA_VERSION = 1;

const versionSchema = z.object({ schemaVersion: z.int().positive() });
const identitySchema = versionSchema.extend({ id: z.uuid() });
const copySchema = z.object({ store: z.string(), at: z.number() });

/** Marks a store as a copy of the store with the ID `store`, made at the time `at` (epoch milliseconds). */
export type CopyMark = z.infer<typeof copySchema>;

/**
 * Returns the store's ID, and creates it in a new store. All backends use the same key, so a copied store keeps its ID.
 * Parallel callers get the same ID.
 * @throws StoreVersionError if a later Slipway version wrote the store
 */
export async function ensureStoreIdentity(store: StoreValues, location: string): Promise<string> {
  const existing = await store.get(IDENTITY_KEY);
  if (existing !== undefined) return readIdentity(existing, location);
  if ((await store.get(COPY_KEY)) !== undefined) {
    throw new StoreUnavailableError(
      `the store in ${location} is a copy that was not finished. Nothing was changed. Run "slipway store copy" again.`,
    );
  }
  const made = { schemaVersion: SCHEMA_VERSION, id: randomUUID() };
  return (await store.createIfAbsent(IDENTITY_KEY, encodeJson(made))) ? made.id : readIdentity(await store.get(IDENTITY_KEY), location);
}

/** Returns from which store this one was copied and when, or undefined if it is no copy. */
export async function readCopyMark(store: StoreValues): Promise<CopyMark | undefined> {
  return copySchema.safeParse(parseJson((await store.get(COPY_KEY)) ?? '')).data;
}

/** Returns the ID in the value of IDENTITY_KEY. @throws StoreVersionError, StoreUnavailableError */
export function readIdentity(bytes: Uint8Array | undefined, location: string): string {
  const value = parseJson(bytes ?? '');
  const version = versionSchema.safeParse(value);
  if (version.success && version.data.schemaVersion > SCHEMA_VERSION) {
    throw new StoreVersionError(
      `the store in ${location} has schema version ${version.data.schemaVersion}; ` +
        `this Slipway knows ${SCHEMA_VERSION}. ` +
        'Nothing was changed. Use the Slipway that wrote it, or a later one.',
    );
  }
  const identity = identitySchema.safeParse(value);
  if (!identity.success) {
    throw new StoreUnavailableError(
      `${IDENTITY_KEY} in the store in ${location} does not hold a store ID. Nothing was changed. Restore that file from a copy of the store; Slipway needs it to recognize its own clusters.`,
    );
  }
  return identity.data.id;
}
