import type { ZodType } from 'zod';
import type { Store } from '../seams/store.ts';
import { isDamage, StoreVersionError } from './errors.ts';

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

/** Reads a value of a format without a version (`fixedFormats`). Returns undefined if there is none. @throws StoreVersionError if it does not match the schema */
export async function readJson<T>(store: Pick<Store, 'get'>, key: string, schema: ZodType<T>): Promise<T | undefined> {
  const bytes = await store.get(key);
  if (bytes === undefined) return undefined;
  const parsed = schema.safeParse(parseJson(bytes));
  if (parsed.success) return parsed.data;
  throw unknownFormat(key);
}

export function unknownFormat(key: string, problem?: string): StoreVersionError {
  return new StoreVersionError(
    `${key} in the store is damaged, or has an unknown format${problem === undefined ? '' : ` (${problem})`}. Nothing was changed. Restore it from a copy of the store, or use the Slipway version that wrote it.`,
  );
}

/** A host or pool whose record cannot be read. */
export type Damaged = { readonly name: string; readonly problem: string };

/** Reads each of the named things by itself, so that a damaged one does not hide the others. */
export async function readEach<T>(names: readonly string[], read: (name: string) => Promise<T | undefined>) {
  const damaged: Damaged[] = [];
  const reading = names.map((name) =>
    read(name).catch((error: unknown): undefined => {
      if (!isDamage(error)) throw error;
      damaged.push({ name, problem: error.message });
    }),
  );
  return { intact: (await Promise.all(reading)).filter((value) => value !== undefined), damaged };
}
