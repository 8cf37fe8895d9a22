import type { Colors } from '../terminal.ts';
import { printablePart } from '../../domain/printable.ts';

export type Style = 'plain' | 'dim' | 'bold' | 'green' | 'red' | 'yellow' | 'cyan';
export type Segment = { readonly text: string; readonly style: Style };
/** A line of terminal output whose colours are not applied yet, so that it can be measured, truncated and compared with golden files. */
export type Line = readonly Segment[];

export function segment(text: string, style: Style = 'plain'): Segment {
  return { text: printablePart(text), style };
}

/** Returns coloured lines, each cut to `width` columns if given, without a final line break. */
export function paintLines(lines: readonly Line[], colors: Colors, width?: number): string {
  return lines.map((line) => paintLine(width === undefined ? line : cut(line, width), colors)).join('\n');
}

function paintLine(line: Line, colors: Colors): string {
  return line
    .map(({ text, style }) => (style === 'plain' ? text : colors[style](text)))
    .join('')
    .trimEnd();
}

function cut(line: Line, width: number): Line {
  const kept: Segment[] = [];
  let left = width;
  for (const { text, style } of line) {
    if (text.length <= left) {
      kept.push({ text, style });
      left -= text.length;
      continue;
    }
    if (left > 0) kept.push({ text: `${text.slice(0, left - 1)}…`, style });
    return kept;
  }
  return kept;
}

/** Returns a count with its noun in singular or plural, for example "1 step" or "3 steps". */
export function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}

/** Names the first `most` items and counts the others, for example "a, b and 7 more". */
export function nameSome(names: readonly string[], most = 5): string {
  return `${names.slice(0, most).join(', ')}${names.length > most ? ` and ${names.length - most} more` : ''}`;
}

/** Indents each line of a text, and drops its final line break. */
export function indent(text: string, spaces: number): string {
  return text.trimEnd().replaceAll(/^/gm, ' '.repeat(spaces));
}
