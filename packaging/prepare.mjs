// @ts-check
/**
 * npm runs "prepare" after each install in a checkout, and when it makes a package (by `npm pack`, or from a git URL). Only
 * for a package does it set a variable with the package's file.
 */
if (process.env['npm_package_resolved']) await import('./build.mjs');
else await import('./checkout-programs.mjs');
