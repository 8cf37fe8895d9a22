// @ts-check
/**
 * npm runs "prepare" where it makes a package (by `npm pack`, or from a git URL), and names the package's file then; and
 * after each install in a checkout.
 */
if (process.env['npm_package_resolved']) await import('./build.mjs');
else await import('./checkout-programs.mjs');
