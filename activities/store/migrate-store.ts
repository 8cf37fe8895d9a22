import { documents, kindAt, type Kind } from '../../stored/documents.ts';
import { firstVersion, isJson, storedVersion, versionOf } from '../../stored/migrate.ts';
import { inBatches } from '../runtime/until-all-ended.ts';
import type { Store, StoreValues } from '../seams/store.ts';
import { encodeDocument, upgradeDocument } from './documents.ts';
import { lead } from './lead.ts';
import type { SecretBox } from './secret-box.ts';
import { IDENTITY_KEY, readIdentity } from './store-identity.ts';
import { encodeJson, parseJson, readEach, unknownFormat, type Damaged } from './store-json.ts';

export const MIGRATION_LEASE = 'migration/lease/';

type Deps = {
  readonly store: Store;
  readonly box: SecretBox;
  readonly location: string;
  /** Returns once no worker of an older version uses the store. Throws if one goes on. */
  readonly assertAlone: () => Promise<void>;
  /** Keeps a copy of the store, whose data has this version. Returns where it is. */
  readonly keepCopy: (source: StoreValues, version: number) => Promise<string>;
  /** How long another worker waits before it continues the migration of a killed one. */
  readonly leaseMs?: number;
};

/** `copy` is undefined if an interrupted migration has made it. `damaged` lists the values that stay as they were. */
export type Migrated = { readonly from: number; readonly copy?: string; readonly damaged: readonly Damaged[] };

const atOnce = 8;

/**
 * Brings the store to today's version (ADR 59). It can be killed after any write, because each value names its own version.
 * Of several workers one migrates, and the others wait for it.
 * @returns undefined if there was nothing left to do
 */
export async function migrateStore(deps: Deps): Promise<Migrated | undefined> {
  const { store, leaseMs = 15_000 } = deps;
  let migrated: Migrated | undefined;
  while ((await readProgress(deps)).from < storedVersion) {
    await lead({ store, signal: new AbortController().signal, leaseMs, prefix: MIGRATION_LEASE }, async (signal) => {
      // A worker that has lost the lease waits for it again.
      migrated = await migrate(deps, signal).catch((error: unknown) => (error === signal.reason ? migrated : Promise.reject(error)));
    });
  }
  return migrated;
}

async function readProgress({ store, location }: Deps): Promise<{ readonly from: number; readonly hasBegun: boolean }> {
  const { schemaVersion, migratingFrom } = readIdentity(await store.get(IDENTITY_KEY), location);
  return { from: migratingFrom ?? Math.max(schemaVersion, firstVersion), hasBegun: schemaVersion === storedVersion };
}

async function migrate(deps: Deps, signal: AbortSignal): Promise<Migrated | undefined> {
  const { store, box, assertAlone, keepCopy } = deps;
  const put = async (key: string, value: Uint8Array): Promise<void> => {
    signal.throwIfAborted();
    await store.put(key, value);
  };
  const { from, hasBegun } = await readProgress(deps);
  if (from === storedVersion) return undefined;
  let copy: string | undefined;
  if (!hasBegun) {
    await assertAlone();
    copy = await keepCopy(withoutLease(store), from);
    await put(IDENTITY_KEY, encodeJson({ schemaVersion: storedVersion, id: store.id, migratingFrom: from }));
  }
  // No older worker can start from now on, but one may have started while the store was copied.
  await assertAlone();
  const damaged = await visitDocuments(store, box, async ({ key, kind, written }) => {
    if (isJson(written) && versionOf(written) === storedVersion) return;
    const read = await upgradeDocument(store, kind, written);
    if (read.problem !== undefined) throw unknownFormat(key, read.problem);
    const bytes = encodeDocument(kind, read.value);
    await put(key, documents[kind].isSecret === true ? box.encrypt(bytes, key) : bytes);
  });
  await put(IDENTITY_KEY, encodeJson({ schemaVersion: storedVersion, id: store.id }));
  return { from, ...(copy !== undefined && { copy }), damaged };
}

/** Calls `visit` with each document that a migration rewrites. Returns the damaged ones. */
async function visitDocuments(
  store: Store,
  box: SecretBox,
  visit: (found: { readonly key: string; readonly kind: Kind; readonly written: unknown }) => Promise<void>,
): Promise<readonly Damaged[]> {
  const visitKey = async (key: string): Promise<undefined> => {
    const kind = kindAt(key);
    const bytes = kind && (await store.get(key));
    if (kind === undefined || bytes === undefined) return;
    await visit({ key, kind, written: parseJson(documents[kind].isSecret === true ? box.decrypt(bytes, key) : bytes) });
  };
  const results = await inBatches(await store.list(''), atOnce, (key) => readEach([key], visitKey));
  return results.flatMap(({ damaged }) => damaged);
}

/** Hides the lease, whose renewals would make a copy differ from its source. */
function withoutLease(store: Store): StoreValues {
  return { ...store, list: async (...args) => (await store.list(...args)).filter((key) => !key.startsWith(MIGRATION_LEASE)) };
}
