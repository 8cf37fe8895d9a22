import { printable, printableLine } from '../../domain/printable.ts';

/**
 * Functions for Markdown in Temporal's Web UI. Texts have to be short, because the Web UI puts them into a URL. All text that does not come
 * from this code is escaped.
 */

/** Escapes a text for Markdown and puts it on one line. */
export function plain(text: string): string {
  return printable(text)
    .replaceAll(/\s+/g, ' ')
    .replaceAll(/[\\`*_{}[\]<>()#+!|~&]/g, (character) => `\\${character}`);
}

/** Returns a line as inline code. Its fence is longer than any sequence of backticks in it. */
function code(line: string): string {
  const fence = '`'.repeat(Math.max(0, ...[...line.matchAll(/`+/g)].map(([run]) => run.length)) + 1);
  return `${fence} ${line.trim()} ${fence}`;
}

/** Returns a program's output in lines that can wrap, even within a long word. A code block would be cut off at the right. */
export function verbatim(text: string): string {
  const lines = printable(text)
    .replaceAll(/\S{40}(?=\S)/gu, '$&\u200B')
    .split('\n');
  return lines.flatMap((line) => (line.trim() === '' ? [] : `\u200B${code(line)}`)).join('\n');
}

/** Lists commands, each with the explanation that may follow it in parentheses. */
export function commands(lines: readonly string[]): string {
  return lines
    .map((line) => line.split('   '))
    .map(([command = '', ...meaning]) => `- ${code(printable(command).replaceAll('\n', ' '))} ${plain(meaning.join(' '))}`.trimEnd())
    .join('\n');
}

/** Ends a page, because the Web UI cuts off the last line. */
export const lastLine = '\u00A0';

/** The Web UI gives cells no padding, so an empty column stands between any two. */
export function table(header: readonly string[], rows: readonly (readonly string[])[]): string {
  const [head = '', ...body] = [header, ...rows].map((cells, row) => `| ${cells.join(row === 0 ? ' | \u00A0\u00A0\u00A0 | ' : ' | | ')} |`);
  return [head, `|${' :-- |'.repeat(header.length * 2 - 1)}`, ...body].join('\n');
}

/** Returns a link to the newest run of a workflow in the Web UI. */
export function workflowLink({
  id,
  namespace,
  text = id,
}: {
  readonly id: string;
  readonly namespace: string;
  readonly text?: string;
}): string {
  return `[${plain(text)}](/namespaces/${encodeURIComponent(namespace)}/workflows/${encodeURIComponent(id)})`;
}

/** Formats epoch milliseconds as a time, for example "11:37:45Z". */
export function clock(at: number): string {
  return `${new Date(at).toISOString().slice(11, 19)}Z`;
}

/**
 * Formats epoch milliseconds as date and time, for example "2026-11-21 11:37:45Z". A relative age would go stale before the text is read.
 */
export function moment(at: number): string {
  return `${new Date(at).toISOString().slice(0, 10)} ${clock(at)}`;
}

export function paragraphs(...parts: readonly (string | undefined)[]): string {
  return parts.filter((part) => part !== undefined && part !== '').join('\n\n');
}

/** Shortens a text to the summary that Temporal accepts: one line of at most 200 characters. */
export function summaryLine(text: string): string {
  // Escapes only what begins a link, an image, a tag or a style, because the timeline shows a summary without rendering it.
  return printableLine(printable(text).replaceAll(/[\\`*[<]/g, '\\$&'));
}
