// @ts-check
/**
 * npm's "prepare" script. Builds dist/ when npm makes a package (by `npm pack`, or from a git URL); only then is npm_package_resolved set.
 * After an install in a checkout, it bundles the CLI and the worker instead.
 */
if (process.env['npm_package_resolved']) await import('./build.mjs');
else await import('./checkout-programs.mjs');
