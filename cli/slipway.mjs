#!/usr/bin/env node
// @ts-check
import { existsSync } from 'node:fs';

/**
 * Entry point of the `slipway` command. Runs the TypeScript sources in a checkout, and the built JavaScript in an npm package, because Node
 * does not run TypeScript under node_modules.
 */
const sources = new URL('bin.mjs', import.meta.url);
const built = new URL('../dist/cli/bin.mjs', import.meta.url);
const program = [sources, built].find((url) => existsSync(url));
if (program === undefined) {
  process.stderr.write(
    'Error: this package of slipway was never built: npm did not run its "prepare" script\n' +
      '  next:      install it again without --ignore-scripts, or\n' +
      '             run `npm pack` in a checkout, and install the file that it makes\n',
  );
  process.exitCode = 22;
} else {
  await import(program.href);
}
