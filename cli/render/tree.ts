import type { Line, Segment } from './text.ts';
import { segment } from './text.ts';
import { wrap } from './wrap.ts';

/** A row of a tree in terminal output. Its first cell comes right after the branch characters; the other cells are aligned in columns. */
export type TreeNode = {
  readonly cells: readonly Segment[];
  readonly children: readonly TreeNode[];
};

type Row = { readonly branch: string; readonly below?: string; readonly cells: readonly Segment[] };

const GAP = 2;

/**
 * Returns the rows of a tree with the branches ├─, └─ and │. Each column is as wide as its widest cell. A row's last cell that would pass
 * `width` is wrapped below the row.
 */
export function renderTree(roots: readonly TreeNode[], header?: readonly string[], width = Infinity): readonly Line[] {
  const tree = roots.flatMap((root) => flatten(root, '', ''));
  const rows = header === undefined ? tree : [{ branch: '', cells: header.map((title) => segment(title)) }, ...tree];
  const widths: number[] = [];
  for (const row of rows) {
    row.cells.forEach((cell, column) => {
      widths[column] = Math.max(widths[column] ?? 0, cellWidth(row, cell, column));
    });
  }
  return rows.flatMap((row) => {
    const [line, { below, cells }] = [alignRow(row, widths), row];
    const last = cells.at(-1);
    if (below === undefined || last === undefined || line.reduce((sum, { text }) => sum + text.length, 0) <= width) return [line];
    const wrapped = wrap([{ lead: '', text: last.text, style: 'dim' }], Math.max(40, width - below.length));
    return [alignRow({ ...row, cells: cells.slice(0, -1) }, widths), ...wrapped.map((each) => [segment(below, 'dim'), ...each])];
  });
}

function flatten(node: TreeNode, own: string, below: string): readonly Row[] {
  return [
    { branch: own, below: `${below}${node.children.length > 0 ? '│' : ' '}   `, cells: node.cells },
    ...node.children.flatMap((child, index) => {
      const last = index === node.children.length - 1;
      return flatten(child, `${below}${last ? '└─ ' : '├─ '}`, `${below}${last ? '   ' : '│  '}`);
    }),
  ];
}

function cellWidth(row: Row, cell: Segment, column: number): number {
  return cell.text.length + (column === 0 ? row.branch.length : 0);
}

function alignRow(row: Row, widths: readonly number[]): Line {
  const last = row.cells.findLastIndex((cell) => cell.text !== '');
  const aligned = row.cells.slice(0, last + 1).flatMap((cell, column) => {
    const padding = (widths[column] ?? 0) + GAP - cellWidth(row, cell, column);
    return column === last ? [cell] : [cell, segment(' '.repeat(padding))];
  });
  return [segment(row.branch, 'dim'), ...aligned];
}
