import type { ZodType } from 'zod';
import type { Store } from '../seams/store.ts';
import { StoreVersionError } from './errors.ts';

/** Encodes a value as one line of JSON, so that users can read it in the store. */
export function encodeJson(value: unknown): Uint8Array {
  return Buffer.from(`${JSON.stringify(value)}\n`);
}

/** Returns undefined for invalid JSON. Drops the error of JSON.parse, because it quotes the text, which may be secret. */
export function parseJson(bytes: Uint8Array | string): unknown {
  try {
    return JSON.parse(typeof bytes === 'string' ? bytes : Buffer.from(bytes).toString('utf8'));
  } catch {
    return undefined;
  }
}

/** Reads a JSON value of the store. Returns undefined if there is none. @throws StoreVersionError if it does not match the schema */
export async function readJson<T>(store: Pick<Store, 'get'>, key: string, schema: ZodType<T>): Promise<T | undefined> {
  const bytes = await store.get(key);
  if (bytes === undefined) return undefined;
  const parsed = schema.safeParse(parseJson(bytes));
  if (parsed.success) return parsed.data;
  throw new StoreVersionError(
    `${key} in the store has an unknown format. Nothing was changed. Use the Slipway version that wrote it, or restore it from a copy of the store.`,
  );
}

/** Reads the JSON values whose keys start with `prefix`. Leaves out a value that is deleted after it was listed. */
export async function listJson<T>(store: Pick<Store, 'get' | 'list'>, prefix: string, schema: ZodType<T>): Promise<readonly T[]> {
  const values = await Promise.all((await store.list(prefix)).map((key) => readJson(store, key, schema)));
  return values.filter((value) => value !== undefined);
}
