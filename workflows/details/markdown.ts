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

/** Returns the text as a Markdown code block. The fence is longer than any sequence of backticks in the text. */
export function verbatim(text: string): string {
  const longest = Math.max(2, ...[...text.matchAll(/`+/g)].map(([run]) => run.length));
  const fence = '`'.repeat(longest + 1);
  return `${fence}\n${printable(text).trimEnd()}\n${fence}`;
}

export function table(header: readonly string[], rows: readonly (readonly string[])[]): string {
  return [header, header.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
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
