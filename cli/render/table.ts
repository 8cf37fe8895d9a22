import { printable, printablePart } from '../../domain/printable.ts';

/** Text of a cell, and the function that colours it. Only the text counts for the column's width. */
export type Cell = string | { readonly text: string; readonly paint: (text: string) => string };

const GAP = '   ';

/**
 * Returns a table like kubectl's: left-aligned columns, three spaces apart, without borders and trailing spaces.
 * Without rows it has only the header. Ends with a line break.
 */
export function renderTable(table: { readonly header: readonly string[]; readonly rows: readonly (readonly Cell[])[] }): string {
  const lines: readonly (readonly Cell[])[] = [table.header, ...table.rows];
  const widths = table.header.map((_, column) => lines.reduce((widest, line) => Math.max(widest, textOf(line[column] ?? '').length), 0));
  return lines.map((line) => `${renderLine(line, widths)}\n`).join('');
}

/** Maps each header to the function that returns its cell for an item. Undefined and null are shown as "-". */
type Columns<Item> = Readonly<Record<string, (item: Item) => Cell | number | null | undefined>>;

export function renderColumns<Item>(items: readonly Item[], columns: Columns<Item>): string {
  const rows = items.map((item) =>
    Object.values(columns)
      .map((column) => column(item) ?? '-')
      .map((cell) => (typeof cell === 'number' ? String(cell) : cell)),
  );
  return renderTable({ header: Object.keys(columns), rows });
}

/** Returns "Label:  value" lines as `kubectl describe` does. A list gets a line for each value, and undefined gets none. */
export function renderFields(fields: Readonly<Record<string, string | readonly string[] | undefined>>): string {
  const width = Math.max(...Object.keys(fields).map((label) => label.length)) + 3;
  return Object.entries(fields)
    .flatMap(([label, values = []]) =>
      [values]
        .flat()
        .map((value, index) => (index === 0 ? `${label}:` : '').padEnd(width) + printable(value).replaceAll('\n', '\n'.padEnd(width + 1))),
    )
    .join('\n');
}

function renderLine(line: readonly Cell[], widths: readonly number[]): string {
  const last = line.findLastIndex((cell) => textOf(cell) !== '');
  return line
    .slice(0, last + 1)
    .map((cell, column) => {
      const text = textOf(cell);
      const padding = column === last ? '' : ' '.repeat(Math.max(0, (widths[column] ?? 0) - text.length));
      return (typeof cell === 'string' ? text : cell.paint(text)) + padding;
    })
    .join(GAP);
}

function textOf(cell: Cell): string {
  return printablePart(typeof cell === 'string' ? cell : cell.text);
}
