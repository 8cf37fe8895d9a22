import { conform, fromStored, needsRevisions, type Converted } from '../../stored/convert.ts';
import type { Document, Kind } from '../../stored/documents.ts';
import { isJson, storedVersion } from '../../stored/migrate.ts';
import type { Json } from '../../stored/migrations/migration.ts';
import type { Store } from '../seams/store.ts';
import { DocumentError } from './errors.ts';
import type { SecretBox } from './secret-box.ts';
import { encodeJson, parseJson, readEach, unknownFormat } from './store-json.ts';
import { clusterKey, isUid } from './store-keys.ts';

type Reader = Pick<Store, 'get' | 'list'>;

/** Code of the process warning about fields that were dropped. Tests fail on it (test/no-unknown-fields.ts). */
const UNKNOWN_FIELDS = 'UNKNOWN_STORED_FIELDS';

/** Returns the value as it is stored, without its version. @throws DocumentError */
export function checkDocument<Each extends Kind>(kind: Each, value: Document<Each>): Document<Each> {
  const checked = warned(kind, conform(kind, value));
  if (checked.problem === undefined) return checked.value;
  throw new DocumentError(
    `a document of kind ${kind} does not match its schema (${checked.problem}). It was not stored. Please report this fault of Slipway.`,
  );
}

/** Returns the value with its version. @throws DocumentError */
export function toStored<Each extends Kind>(kind: Each, value: Document<Each>): Json {
  return { schemaVersion: storedVersion, ...checkDocument(kind, value) };
}

/** @throws DocumentError */
export function encodeDocument<Each extends Kind>(kind: Each, value: Document<Each>): Uint8Array {
  return encodeJson(toStored(kind, value));
}

/** Returns a parsed document of any version in today's shape, or its problem. */
export async function upgradeDocument<Each extends Kind>(store: Reader, kind: Each, written: unknown): Promise<Converted<Document<Each>>> {
  const revisions = needsRevisions(kind, written).map(async (uid) => [uid, await readWrittenRevisions(store, uid)] as const);
  return warned(kind, fromStored(kind, written, new Map(await Promise.all(revisions))));
}

/** Like `upgradeDocument`, for a value that has not passed a schema yet, such as one in Temporal's history. */
export async function upgradeUnchecked<Each extends Kind>(
  store: Reader,
  kind: Each,
  { value, version }: { readonly value: unknown; readonly version: number },
): Promise<Converted<Document<Each>>> {
  if (!isJson(value)) return { problem: 'it is no JSON object' };
  return version === storedVersion ? conform(kind, value) : upgradeDocument(store, kind, { ...value, schemaVersion: version });
}

/**
 * Reads a document. Migrates one of an older version, because users may put back files from an older copy of the store at any time.
 * @param box decrypts the value
 * @returns undefined if there is none
 * @throws StoreVersionError, SecretBoxError if it is damaged
 */
export async function readDocument<Each extends Kind>(
  store: Reader,
  kind: Each,
  key: string,
  box?: SecretBox,
): Promise<Document<Each> | undefined> {
  const bytes = await store.get(key);
  if (bytes === undefined) return undefined;
  const read = await upgradeDocument(store, kind, parseJson(box?.decrypt(bytes, key) ?? bytes));
  if (read.problem !== undefined) throw unknownFormat(key, read.problem);
  return read.value;
}

/** Reads the documents whose keys start with `prefix`, and leaves out the damaged ones. */
export async function listIntact<Each extends Kind>(store: Reader, kind: Each, prefix: string): Promise<readonly Document<Each>[]> {
  return (await readEach(await store.list(prefix), (key) => readDocument(store, kind, key))).intact;
}

/** Leaves out damaged revisions, which must not cost the cluster its record. */
async function readWrittenRevisions(store: Reader, uid: string): Promise<readonly Json[]> {
  const keys = isUid(uid) ? await store.list(clusterKey(uid, 'revisions', '')) : [];
  const revisions = await Promise.all(keys.map(async (key) => parseJson((await store.get(key)) ?? '')));
  return revisions.filter(isJson);
}

function warned<T>(kind: Kind, converted: Converted<T>): Converted<T> {
  const { dropped = [] } = converted;
  if (dropped.length > 0) process.emitWarning(`unknown fields of a ${kind} were dropped: ${dropped.join(', ')}`, { code: UNKNOWN_FIELDS });
  return converted;
}
