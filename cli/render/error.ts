import { hideLogins } from '../../api/validation/hidden.ts';
import { causesOf, CliError, messageOf } from '../../client/errors.ts';
import type { Colors } from '../terminal.ts';
import { asTyped } from './next.ts';
import { indent } from './text.ts';
import { printable } from '../../domain/printable.ts';

/**
 * Formats an error for the user: what failed, where, what stayed unchanged, and what to do next. An error that is not a CliError shows only
 * its message. `verbose` adds causes and stack traces.
 */
export function renderError(error: unknown, colors: Colors, { verbose = false }: { readonly verbose?: boolean } = {}): string {
  const lines = [
    `${colors.red(colors.bold('Error:'))} ${printable(messageOf(error)).replaceAll(/\n(?=\s*(where|unchanged|next):)/gi, '\n    > ')}`,
  ];
  if (error instanceof CliError) {
    const { where, unchanged, evidence, next = [] } = error.facts;
    if (where !== undefined) lines.push(labelled('where:', where, colors));
    // A worker's refusal may say it already.
    const isSaid = unchanged === 'nothing was changed' && /\b(nothing|no pool) was changed(\.|$)/i.test(messageOf(error));
    if (unchanged !== undefined && !isSaid) lines.push(labelled('unchanged:', unchanged, colors));
    if (evidence !== undefined) lines.push(colors.dim(indent(printable(evidence), 4)));
    next.forEach((step, index) => lines.push(labelled(index === 0 ? 'next:' : '', asTyped(step), colors)));
  }
  if (verbose) lines.push(...stacksOf(error).map((stack) => colors.dim(indent(printable(stack), 4))));
  return `${hideLogins(lines.join('\n'))}\n`;
}

function stacksOf(error: unknown): readonly string[] {
  return causesOf(error).map(({ stack, name, message }, depth) => `${depth === 0 ? '' : 'caused by: '}${stack ?? `${name}: ${message}`}`);
}

function labelled(label: string, text: string, colors: Colors): string {
  const [first = '', ...more] = printable(text).split('\n');
  return [`  ${colors.dim(label.padEnd(10))} ${first}`, ...more.map((line) => `  ${' '.repeat(10)} ${line}`)].join('\n');
}
