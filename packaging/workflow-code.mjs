// @ts-check
/** Bundles the Temporal workflows of the module whose path is the first argument, and prints the bundle. */
import { createRequire } from 'node:module';
import { dirname, extname, join } from 'node:path';
import { bundleWorkflowCode, DefaultLogger } from '@temporalio/worker';

/** Webpack rule for TypeScript. Temporal's own compiles to ES2017, which turns object spreads and private fields into slow calls. */
const typeScript = {
  test: /\.ts$/,
  loader: createRequire(import.meta.resolve('@temporalio/worker')).resolve('swc-loader'),
  options: { sourceMap: true, jsc: { target: 'es2022', parser: { syntax: 'typescript' } } },
};

const [workflowsPath = ''] = process.argv.slice(2);
const interceptors = join(dirname(workflowsPath), `interceptors${extname(workflowsPath)}`);
const { code } = await bundleWorkflowCode({
  workflowsPath,
  workflowInterceptorModules: [interceptors],
  // Loads the workflow modules once per worker instead of once per workflow, which makes starting and caching workflows much cheaper. The
  // modules must therefore not keep mutable state.
  preloadModules: [workflowsPath, interceptors],
  logger: new DefaultLogger('WARN'),
  webpackConfigHook: (config) => ({
    ...config,
    // Omits the source text from the source map to save memory, because a worker holds several copies and stack traces need only positions.
    devtool: 'inline-nosources-source-map',
    module: { ...config.module, rules: [{ oneOf: [typeScript, ...(config.module?.rules ?? []).filter((rule) => rule !== '...')] }] },
  }),
});
// Escapes characters beyond Latin-1, because with a single one V8 would store the whole bundle with two bytes per character.
process.stdout.write(code.replace(/[\u0100-\uffff]/g, (wide) => `\\u${wide.charCodeAt(0).toString(16).padStart(4, '0')}`));
