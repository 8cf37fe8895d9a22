// @ts-check
/** Bundles the Temporal workflows of the module whose path is the first argument, and prints the bundle. */
import { bundleWorkflowCode, DefaultLogger } from '@temporalio/worker';

const [workflowsPath = ''] = process.argv.slice(2);
const { code } = await bundleWorkflowCode({
  workflowsPath,
  // Loads the workflow modules once per worker instead of once per workflow, which makes starting and caching workflows much cheaper. The
  // modules must therefore not keep mutable state.
  preloadModules: [workflowsPath],
  logger: new DefaultLogger('WARN'),
  // Omits the source text from the source map to save memory, because a worker holds several copies and stack traces need only positions.
  webpackConfigHook: (config) => ({ ...config, devtool: 'inline-nosources-source-map' }),
});
// Escapes characters beyond Latin-1, because with a single one V8 would store the whole bundle with two bytes per character.
process.stdout.write(code.replace(/[\u0100-\uffff]/g, (wide) => `\\u${wide.charCodeAt(0).toString(16).padStart(4, '0')}`));
