import { StoreKeyError } from './errors.ts';

const SEGMENT = /^[a-z0-9.-]{1,200}$/;
const MAX_KEY_LENGTH = 900;
const UID = /^[a-z0-9-]{1,63}$/;

/**
 * Refuses keys that could point outside the store, or that other backends (S3, a case-insensitive disk) would store
 * differently.
 * @throws StoreKeyError
 */
export function assertStoreKey(key: string): void {
  const segments = key.split('/');
  if (key.length > MAX_KEY_LENGTH || !segments.every(isSegment)) throw keyError('key', key);
}

/**
 * Validates a prefix of store keys. A prefix may end anywhere within a key, so its last part may be empty or consist of dots.
 * @throws StoreKeyError
 */
export function assertStorePrefix(prefix: string): void {
  const segments = prefix.split('/');
  const last = segments.pop() ?? '';
  const lastFits = last === '' || SEGMENT.test(last);
  if (prefix.length > MAX_KEY_LENGTH || !segments.every(isSegment) || !lastFits) throw keyError('prefix', prefix);
}

/** @throws StoreKeyError if the line to append contains a line break */
export function assertOneLine(key: string, line: string): void {
  if (/[\r\n]/.test(line)) throw new StoreKeyError(`a line for ${key} must not contain a line break`);
}

export function isUid(text: string): boolean {
  return UID.test(text);
}

/**
 * Returns the store key "clusters/UID/…" for a value of one cluster. An empty last part yields a prefix for listing. Refuses parts with a
 * slash, because they could address other keys.
 */
export function clusterKey(uid: string, ...path: readonly string[]): string {
  if (!isUid(uid)) {
    throw new StoreKeyError(`${quote(uid)} is not a UID: 1 to 63 lowercase letters, digits and dashes`);
  }
  if (path.some((part) => part.includes('/'))) throw keyError('key', path.join('/'));
  return ['clusters', uid, ...path].join('/');
}

function isSegment(segment: string): boolean {
  return SEGMENT.test(segment) && segment !== '.' && segment !== '..';
}

function keyError(what: 'key' | 'prefix', value: string): StoreKeyError {
  return new StoreKeyError(
    `${quote(value)} is not a store ${what}: slash-separated parts of 1 to 200 characters [a-z0-9.-], none of them "." or ".."`,
  );
}

function quote(value: string): string {
  return JSON.stringify(value.length > 120 ? `${value.slice(0, 120)}…` : value);
}
