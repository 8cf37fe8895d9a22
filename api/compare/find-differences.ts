import { isMap } from '../read/manifest-document.ts';
import { HIDDEN, holdsSecret } from '../validation/hidden.ts';

type Difference = { readonly path: readonly string[]; readonly from: unknown; readonly to: unknown };

const SECRET_FORMS: ReadonlySet<string> = new Set(['plain', 'sealed', 'ref']);

const isSecret = (value: unknown): boolean => {
  const [key, ...more] = isMap(value) ? Object.keys(value) : [];
  return key !== undefined && more.length === 0 && SECRET_FORMS.has(key) && isMap(value) && typeof value[key] === 'string';
};

/** Reads a map's value with Object.hasOwn, because a label named "constructor" would otherwise match Object.prototype. */
const own = (map: Readonly<Record<string, unknown>>, key: string): unknown => (Object.hasOwn(map, key) ? map[key] : undefined);

/**
 * Returns the paths at which two values differ. Maps are compared key by key. A list or a secret is compared as a whole, because its parts
 * have no names to show.
 */
export const findDifferences = (from: unknown, to: unknown, path: readonly string[] = []): readonly Difference[] => {
  if (isMap(from) && isMap(to) && !isSecret(from) && !isSecret(to)) {
    const keys = [...new Set([...Object.keys(from), ...Object.keys(to)])].toSorted();
    return keys.flatMap((key) => findDifferences(own(from, key), own(to, key), [...path, key]));
  }
  return isSame(from, to) ? [] : [{ path, from, to }];
};

const isSame = (a: unknown, b: unknown): boolean => {
  if (Array.isArray(a) && Array.isArray(b)) {
    const [left, right]: [readonly unknown[], readonly unknown[]] = [a, b];
    return left.length === right.length && left.every((item, index) => isSame(item, right[index]));
  }
  if (isMap(a) && isMap(b)) {
    const keys = new Set([...Object.keys(a), ...Object.keys(b)]);
    return [...keys].every((key) => isSame(own(a, key), own(b, key)));
  }
  return a === b;
};

/** Replaces secrets in any form by "(hidden)", also in arguments and variables. `name` is the key that the value has in its map. */
export const hideSecrets = (value: unknown, name = ''): unknown => {
  if (isSecret(value) || (typeof value === 'string' && holdsSecret(name, value))) return HIDDEN;
  if (Array.isArray(value)) return value.map((item: unknown) => hideSecrets(item, name));
  if (!isMap(value)) return value;
  const nameOf = (key: string): string => (key === 'value' && typeof value['name'] === 'string' ? value['name'] : key);
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, hideSecrets(inner, nameOf(key))]));
};
