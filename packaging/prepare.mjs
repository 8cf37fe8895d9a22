// @ts-check
/**
 * npm's "prepare" script. Builds dist/ for `npm pack` or an install from a git URL; only those set npm_package_resolved. After an install
 * in a checkout, it bundles the CLI and the worker instead.
 */
if (process.env['npm_package_resolved']) await import('./build.mjs');
else await import('./checkout-programs.mjs');
