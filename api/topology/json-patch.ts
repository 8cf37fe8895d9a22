import { isMap } from '../read/manifest-document.ts';
import type { Traced } from '../read/traced.ts';

export const readPointer = (pointer: string): readonly string[] =>
  pointer
    .split('/')
    .slice(1)
    .map((key) => key.replaceAll('~1', '/').replaceAll('~0', '~'));

/**
 * Applies one operation of a JSON patch (RFC 6902); undefined if the path leads nowhere. Missing parents are made, because classes count on
 * the empty maps that Cluster API's API server adds to a template.
 */
export const applyOperation = (node: Traced, [key, ...rest]: readonly string[], op: string, value: Traced): Traced | undefined => {
  if (key === undefined) return value;
  const isMissing = node.content === undefined || node.content === null;
  const isLast = rest.length === 0;
  if (Array.isArray(node.content) || (isMissing && /^(-|0)$/.test(key))) {
    const { items } = node;
    const index = key === '-' ? items.length : /^\d+$/.test(key) ? Number(key) : Infinity;
    if (isLast && op === 'add') return index <= items.length ? node.with(items.toSpliced(index, 0, value)) : undefined;
    const item = items[index];
    if (item !== undefined && isLast && op === 'remove') return node.with(items.toSpliced(index, 1));
    const changed = item && applyOperation(item, rest, op, value);
    return changed && node.with(items.with(index, changed));
  }
  if (!isMap(node.content) && !isMissing) return undefined;
  const { [key]: before, ...others } = node.fields;
  if (isLast && op === 'remove') return before && node.with(others);
  const changed = applyOperation(node.at(key), rest, op, value);
  return changed && node.with({ ...node.fields, [key]: changed });
};

/** Sets fields by their paths with dots. Skips values that are undefined, and paths through a value of the wrong type. */
export const withFields = (node: Traced, fields: Readonly<Record<string, Traced | undefined>>): Traced =>
  Object.entries(fields).reduce(
    (before, [path, value]) => (value?.content === undefined ? before : (applyOperation(before, path.split('.'), 'add', value) ?? before)),
    node,
  );
