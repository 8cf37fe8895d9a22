// @ts-check
import { existsSync } from 'node:fs';
import { relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('..', import.meta.url));

/** True in a checkout of the repository. Published packages have no lock file. */
export const isCheckout = existsSync(new URL('../package-lock.json', import.meta.url));

/**
 * Returns the CLI command that messages tell users to run. It depends on the current folder, because npx finds the CLI only inside the checkout.
 */
export function slipwayCommand() {
  if (!isCheckout) return 'slipway';
  const isWithin = relative(root, process.cwd()).split(sep)[0] !== '..';
  return isWithin ? 'npx slipway' : `node '${root.replaceAll("'", `'\\''`)}cli/bin.mjs'`;
}
