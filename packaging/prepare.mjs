// @ts-check
/**
 * npm's "prepare" script. Builds dist/ when the package is packed, linked or installed from a git URL; only those set
 * npm_package_resolved. After an install in a checkout, it bundles the CLI and the worker instead.
 */
import { existsSync } from 'node:fs';

const resolved = process.env['npm_package_resolved'];
/** `npx slipway` runs the sources and needs no build. npx links the checkout, for which npm sets npm_package_resolved to "null". */
const isLinkedByNpx = process.env['npm_command'] === 'exec' && resolved === 'null';

// For `npm install --global GIT_URL`, npm clones the repository but installs no node_modules in the clone, so the build cannot run.
if (process.env['npm_config_global'] === 'true' && !existsSync(new URL('../node_modules', import.meta.url))) {
  process.stderr.write(
    'Slipway was not installed, because npm cannot build it with --global. Run: npm pack GIT_URL && npm install --global ./slipway-*.tgz\n',
  );
  process.exitCode = 1;
} else if (!resolved) await import('./checkout-programs.mjs');
else if (!isLinkedByNpx) await import('./build.mjs');
