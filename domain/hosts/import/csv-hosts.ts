import { showValue } from '../../../api/validation/hidden.ts';
import { findNearest } from '../../../api/validation/suggestions.ts';
import type { HostField, HostList, ListProblem, WrittenHost } from './listed-host.ts';
import { readHost } from './read-host.ts';

/** Maps the accepted CSV column names to host fields. The names are in lower case, without spaces, dots, dashes and underscores. */
const columns: Readonly<Record<string, HostField>> = {
  address: 'address',
  ip: 'address',
  ipaddress: 'address',
  host: 'address',
  nodeaddress: 'nodeAddress',
  port: 'port',
  sshport: 'port',
  user: 'user',
  username: 'user',
  sshuser: 'user',
  name: 'name',
  pool: 'pool',
  failuredomain: 'failureDomain',
  zone: 'failureDomain',
  labels: 'labels',
  keyfile: 'keyFile',
  privatekey: 'keyFile',
  hostkey: 'hostKey',
  fingerprint: 'hostKey',
  jumphost: 'jumpHost',
  jumpkeyfile: 'jumpKeyFile',
  jumpfingerprint: 'jumpHostKey',
};
/** Number of rows to search for the header, because spreadsheets often have a title above the table. */
const rowsBeforeHeader = 10;
const delimiters = [',', ';', '\t'] as const;

type Table = { readonly header: CsvRow; readonly rows: readonly CsvRow[]; readonly unclosed?: number };

/** Returns the text as a table if it has a header with an address column; else undefined. */
export function findCsvTable(text: string): Table | undefined {
  const tables = delimiters.flatMap((delimiter): readonly Table[] => {
    const { rows, ...end } = readCsv(text, delimiter);
    const at = rows.slice(0, rowsBeforeHeader).findIndex(({ cells }) => cells.some((cell) => fieldOf(cell) === 'address'));
    const header = rows[at];
    return header === undefined ? [] : [{ header, rows: rows.slice(at + 1), ...end }];
  });
  return tables.toSorted((a, b) => b.header.cells.length - a.header.cells.length)[0];
}

export function readCsvHosts({ header, rows, unclosed }: Table): HostList {
  if (unclosed !== undefined) {
    const expected = 'close the quote, or write "" for a literal quote';
    return { problems: [{ line: unclosed, message: 'a quote opens here and is never closed', expected }] };
  }
  const problems: ListProblem[] = [];
  const fields = header.cells.map(fieldOf);
  const unused = header.cells.filter((cell, index) => cell !== '' && fields[index] === undefined);
  const refuseColumn = (cell: string, what: string, expected: string): void => {
    problems.push({ line: header.line, message: `the column ${showValue([], cell)} ${what}`, expected });
  };
  // Unknown columns are ignored, but a column name that looks mistyped is reported.
  for (const cell of unused) {
    const meant = findNearest(plain(cell), Object.keys(columns));
    if (meant !== undefined) refuseColumn(cell, 'is not known', `call it ${meant}, or leave it out`);
  }
  const repeated = header.cells.filter((_, index) => fields[index] !== undefined && fields.indexOf(fields[index]) < index);
  for (const cell of repeated) refuseColumn(cell, 'duplicates another column', 'keep one of them');
  const hosts = rows
    .filter(({ cells }) => !cells[0]?.startsWith('#'))
    .map(({ line, cells }) => {
      if (cells.slice(fields.length).some((cell) => cell !== '')) {
        problems.push({ line, message: 'there are more values than columns', expected: 'put values that hold the delimiter into quotes' });
      }
      const written: WrittenHost = Object.fromEntries(
        cells.flatMap((text, index) => (fields[index] === undefined ? [] : [[fields[index], { text, line }]])),
      );
      const { host, problems: wrong } = readHost(written, line);
      problems.push(...wrong);
      return { ...host, line };
    });
  return problems.length > 0 ? { problems } : { hosts, unused };
}

/** Removes spaces, dots, dashes and underscores, and converts to lower case. */
function plain(cell: string): string {
  return cell.toLowerCase().replaceAll(/[\s_.-]/g, '');
}

function fieldOf(cell: string): HostField | undefined {
  const name = plain(cell);
  return Object.hasOwn(columns, name) ? columns[name] : undefined;
}

type CsvRow = { readonly line: number; readonly cells: readonly string[] };

/**
 * Parses CSV text (RFC 4180). A quoted cell may contain delimiters, doubled quotes and line ends. Skips empty rows.
 * `unclosed`: line of a quote that is never closed.
 */
function readCsv(text: string, delimiter: string): { readonly rows: readonly CsvRow[]; readonly unclosed?: number } {
  const rows: CsvRow[] = [];
  let [line, begun, cell]: [number, number, string] = [1, 1, ''];
  let cells: string[] = [];
  let quotedSince: number | undefined;
  const endRow = (): void => {
    const row = [...cells, cell.trim()];
    if (row.some((each) => each !== '')) rows.push({ line: begun, cells: row });
    [cells, cell, begun] = [[], '', line];
  };
  for (let at = 0; at < text.length; at += 1) {
    const character = text.charAt(at);
    if (character === '\n') line += 1;
    if (quotedSince !== undefined) {
      if (character !== '"') cell += character;
      else if (text[at + 1] === '"') [cell, at] = [`${cell}"`, at + 1];
      else quotedSince = undefined;
    } else if (character === '"' && cell.trim() === '') [quotedSince, cell] = [line, ''];
    else if (character === delimiter) [cells, cell] = [[...cells, cell.trim()], ''];
    else if (character === '\n') endRow();
    else cell += character;
  }
  endRow();
  return quotedSince === undefined ? { rows } : { rows, unclosed: quotedSince };
}
