import type { TreeNode } from './tree.ts';

/** Largest number of identical table rows that are shown one by one instead of as a count. */
const many = 10;

/** A tree row that can be merged with similar rows. Rows with the same `equalBy` are merged; a row without it is always shown. */
export type CountedRow = { readonly row: TreeNode; readonly equalBy?: string; readonly ofMany: (count: number) => TreeNode };

/** Replaces more than ten identical table rows by one row with their count, in the place of the first. */
export function countEqualRows(rows: readonly CountedRow[]): readonly TreeNode[] {
  const groups = Map.groupBy(rows, ({ equalBy }) => equalBy);
  return rows.flatMap((entry) => {
    const equal = entry.equalBy === undefined ? [] : (groups.get(entry.equalBy) ?? []);
    if (equal.length <= many) return [entry.row];
    return equal[0] === entry ? [entry.ofMany(equal.length)] : [];
  });
}
