import { Option } from 'commander';
import { writeDocument } from './terminal.ts';
import { printableJson } from '../domain/printable.ts';

export const outputFormats = ['table', 'wide', 'json', 'yaml', 'name'] as const;
export type OutputFormat = (typeof outputFormats)[number];

/** The `-o` flag of commands that have no wide table and no list of names. */
export type OutputFlags = { readonly output: 'table' | 'json' | 'yaml' };

export function outputOption(formats: readonly OutputFormat[] = ['table', 'json', 'yaml']): Option {
  return new Option('-o, --output <format>', 'output format').choices(formats).default('table');
}

/** The `-o` flag of commands that show a plan. */
export type PlanOutputFlags = { readonly output?: OutputFormat };

export function planOutputOption(): Option {
  return new Option('-o, --output <format>', 'format of the plan; wide neither summarizes nor wraps').choices(['table', 'wide']);
}

export function planWidth({ output }: PlanOutputFlags): number {
  return output === 'wide' ? Infinity : 100;
}

/** Returns the columns that `describe` may fill: those of COLUMNS or the terminal, else 120. */
export function screenWidth(): number {
  return Math.max(60, Number(process.env['COLUMNS']) || process.stdout.columns || 120);
}

/** Prints a command's result as JSON or YAML. Users' scripts rely on the keys, so do not rename them. */
export async function writeValue(value: unknown, format: 'json' | 'yaml'): Promise<void> {
  if (format === 'json') return writeDocument(printableJson(JSON.stringify(value, undefined, 2)));
  const { stringify } = await import('yaml');
  writeDocument(stringify(value, { aliasDuplicateObjects: false }));
}
