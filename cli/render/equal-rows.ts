import type { TreeNode } from './tree.ts';

/** Largest number of identical table rows that are shown one by one instead of as a count. */
const many = 10;

/**
 * A row that can be combined with equal ones. Rows with the same `equalBy` are combined; undefined: the row is always
 * shown.
 */
export type CountedRow = { readonly row: TreeNode; readonly equalBy?: string; readonly ofMany: (count: number) => TreeNode };

/** Replaces more than ten identical table rows by one row with their count, in the place of the first. */
export function countEqualRows(rows: readonly CountedRow[]): readonly TreeNode[] {
  const counts = new Map<string, number>();
  for (const { equalBy } of rows) if (equalBy !== undefined) counts.set(equalBy, (counts.get(equalBy) ?? 0) + 1);
  const told = new Set<string>();
  return rows.flatMap(({ row, equalBy, ofMany }) => {
    const count = equalBy === undefined ? 1 : (counts.get(equalBy) ?? 1);
    if (equalBy === undefined || count <= many) return [row];
    if (told.has(equalBy)) return [];
    told.add(equalBy);
    return [ofMany(count)];
  });
}
