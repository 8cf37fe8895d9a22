import { createHash } from 'node:crypto';
import type { StoreCopy } from '../../api/store-tool.ts';
import type { StoreValues } from '../seams/store.ts';
import { inBatches } from '../runtime/until-all-ended.ts';
import { StoreCopyError } from './errors.ts';
import { COPY_KEY, IDENTITY_KEY, readCopyMark, readIdentity } from './store-identity.ts';
import { encodeJson } from './store-json.ts';

type Place = { readonly values: StoreValues; readonly shown: string };

/** Number of values that are read or written at the same time while a store is copied. */
const AT_ONCE = 8;

/**
 * Copies a store to an empty directory or database, and verifies the copy by count and digest. The source stays unchanged. Secrets stay
 * encrypted, so no key is needed. The store's ID is written last, so that no worker opens an unfinished copy; a retry completes it. The
 * destination is only created if the source is a store.
 * @throws StoreCopyError, StoreUnavailableError, StoreVersionError
 */
export async function copyStore(from: Place, openDestination: () => Promise<Place>, now: number): Promise<StoreCopy> {
  const identity = await from.values.get(IDENTITY_KEY);
  if (identity === undefined) {
    throw new StoreCopyError(`there is no store in ${from.shown}, so no clusters or secrets were copied. Check the address`);
  }
  const { id } = readIdentity(identity, from.shown);
  const to = await openDestination();
  const leftovers = await to.values.list('');
  if (leftovers.length > 0 && (leftovers.includes(IDENTITY_KEY) || (await readCopyMark(to.values))?.store !== id)) {
    throw new StoreCopyError(`${to.shown} is not empty: name a new directory, or a database without a store`);
  }
  // If the source store is itself a copy, the new copy gets a later timestamp than the source, even if this host's clock is behind.
  const at = Math.max(now, ((await readCopyMark(from.values))?.at ?? 0) + 1);
  await to.values.put(COPY_KEY, encodeJson({ store: id, at }));
  await inBatches(await listContent(to.values), AT_ONCE, (key) => to.values.delete(key));
  await inBatches(await listContent(from.values), AT_ONCE, async (key) => {
    const value = await from.values.get(key);
    if (value !== undefined) await to.values.put(key, value);
  });

  // Compares the copy with a fresh read of the source store, to detect a worker that wrote to the source during the copy.
  const [source, copy] = await Promise.all([measure(from.values), measure(to.values)]);
  if (source.digest !== copy.digest) {
    throw new StoreCopyError(
      `the copy differs from its source (${copy.count} values, ${copy.digest}; the source has ${source.count}, ${source.digest}): ` +
        'stop all workers of the store, and copy it again',
    );
  }
  await to.values.put(IDENTITY_KEY, identity);
  return { id, from: from.shown, to: to.shown, ...copy };
}

/** Lists all keys except the store's identity and its copy mark. */
async function listContent(values: StoreValues): Promise<readonly string[]> {
  return (await values.list('')).filter((key) => key !== IDENTITY_KEY && key !== COPY_KEY);
}

/** The digest covers a line "KEY SHA-256" for each value, in the order of the keys. */
async function measure(values: StoreValues): Promise<Pick<StoreCopy, 'count' | 'bytes' | 'digest'>> {
  const lines = await inBatches(await listContent(values), AT_ONCE, async (key) => {
    const value = (await values.get(key)) ?? new Uint8Array();
    return { text: `${key} ${sha256(value)}\n`, bytes: value.length };
  });
  const digest = `sha256:${sha256(lines.map(({ text }) => text).join(''))}`;
  return { count: lines.length, bytes: lines.reduce((sum, { bytes }) => sum + bytes, 0), digest };
}

function sha256(content: Uint8Array | string): string {
  return createHash('sha256').update(content).digest('hex');
}
