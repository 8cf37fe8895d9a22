import { isMap } from '../read/manifest-document.ts';

type Set<T> = { readonly [K in keyof T]?: Exclude<T[K], undefined> };

const isEmpty = (value: unknown): boolean =>
  value === undefined || value === '' || (Array.isArray(value) && value.length === 0) || (isMap(value) && Object.keys(value).length === 0);

/** Removes fields that are empty, so that a manifest with empty fields gives the same cluster as one without them. */
export const withoutEmpty = <T extends object>(fields: T): Set<T> => {
  const kept: Set<T> = { ...fields };
  for (const key of Object.keys(fields)) if (isEmpty(Reflect.get(fields, key))) Reflect.deleteProperty(kept, key);
  return kept;
};

/** Returns undefined if `value` is the default, so that a default that is written out is not stored. */
export const unless = <T>(usual: T, value: T | undefined): T | undefined => (value === usual ? undefined : value);
