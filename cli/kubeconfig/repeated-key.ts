import { isScalar, visit, type Document } from 'yaml';

/**
 * Returns the offset of a key that a mapping contains twice. Replaces the YAML library's own search, which takes
 * quadratic time.
 */
export const findRepeatedKey = (document: Document.Parsed): number | undefined => {
  let found: number | undefined;
  visit(document, {
    Map: (_, { items }) => {
      const keys = new Set<unknown>();
      for (const { key } of items) {
        const name = isScalar(key) ? key.value : key;
        if (keys.has(name)) {
          found = isScalar(key) ? key.range?.[0] : undefined;
          return visit.BREAK;
        }
        keys.add(name);
      }
      return undefined;
    },
  });
  return found;
};
