import { isMap } from '../read/manifest-document.ts';

type Set<T> = { readonly [K in keyof T]?: Exclude<T[K], undefined> };

const isEmpty = (value: unknown): boolean =>
  value === undefined || value === '' || (Array.isArray(value) && value.length === 0) || (isMap(value) && Object.keys(value).length === 0);

/** Removes empty fields, so that an empty field in a manifest means the same as an omitted one. */
export const withoutEmpty = <T extends object>(fields: T): Set<T> => {
  const kept: Set<T> = { ...fields };
  for (const key of Object.keys(fields)) if (isEmpty(Reflect.get(fields, key))) Reflect.deleteProperty(kept, key);
  return kept;
};

/** Returns undefined if `value` equals the default, so that defaults are never stored, even if a manifest sets them explicitly. */
export const unless = <T>(usual: T, value: T | undefined): T | undefined => (value === usual ? undefined : value);
