import { Option } from 'commander';
import { writeData } from './terminal.ts';

export const outputFormats = ['table', 'wide', 'json', 'yaml', 'name'] as const;
export type OutputFormat = (typeof outputFormats)[number];

/** Returns the option `-o` with the formats that a command supports. */
export function outputOption(formats: readonly OutputFormat[]): Option {
  return new Option('-o, --output <format>', 'how to print').choices(formats).default('table');
}

/** Prints a command's result as JSON or YAML. Users rely on the keys, so they must not change. */
export async function writeValue(value: unknown, format: 'json' | 'yaml'): Promise<void> {
  if (format === 'json') {
    writeData(JSON.stringify(value, undefined, 2));
    return;
  }
  const { stringify } = await import('yaml');
  writeData(stringify(value, { aliasDuplicateObjects: false }));
}
