import type { Command } from 'commander';
import { versions } from '../../api/versions.mjs';
import { slipwayVersion } from '../../client/version.ts';
import { outputOption, writeValue, type OutputFormat } from '../output.ts';
import { renderTable } from '../render/table.ts';
import { writeData } from '../terminal.ts';

export function register(command: Command): void {
  command
    .description(
      'Prints the versions of Slipway, of Node.js and of the tools that `slipway setup` builds. `slipway status` shows the running versions.',
    )
    .addOption(outputOption())
    .action(async (flags: { readonly output: OutputFormat }) => {
      const value = {
        slipway: slipwayVersion(),
        node: process.version,
        kubernetes: versions.kubernetes,
        temporal: versions.temporal,
        flannel: versions.flannel,
      };
      if (flags.output === 'json' || flags.output === 'yaml') return writeValue(value, flags.output);
      return writeData(renderTable({ header: ['COMPONENT', 'VERSION'], rows: Object.entries(value) }));
    });
}
