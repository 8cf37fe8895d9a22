// @ts-check
import { relative, sep } from 'node:path';
import { build } from 'rolldown';

/** @typedef {{program: string, to: string}} Paths the program's first module; the folder for the bundle, whose main.mjs runs it */

/**
 * Bundles the command line, because finding, reading and linking hundreds of modules is most of a short command's time.
 * @param {Paths} paths
 */
export function bundleCommands(paths) {
  return bundle(paths, []);
}

/**
 * Bundles the worker, because Node keeps the text of every module in memory: 24 MB for the Kubernetes client alone.
 * @param {Paths} paths
 */
export function bundleWorker(paths) {
  // Temporal and pino are not bundled, because they start threads from their own files. The AWS SDK is not bundled, because only backups to
  // S3 need it.
  return bundle(paths, [/^@temporalio\//, /^@aws-sdk\//, 'pino']);
}

/**
 * @param {Paths} paths
 * @param {readonly (string | RegExp)[]} external packages that are not bundled
 * @returns {Promise<readonly string[]>} Slipway's own modules in the bundle
 */
async function bundle({ program, to }, external) {
  /** @type {string[]} */
  const own = [];
  await build({
    input: { main: program },
    platform: 'node',
    // The client for programs imports at once what the CLI imports late.
    checks: { ineffectiveDynamicImport: false },
    // ssh2 and dockerode have native modules, which cannot be bundled.
    external: ['ssh2', 'dockerode', ...external],
    plugins: [
      {
        name: 'own-modules',
        transform(code, id) {
          if (id.includes(`${sep}node_modules${sep}`) || id.startsWith('\0')) return undefined;
          own.push(id);
          // Keeps each module's original URL, so that it still finds files by relative paths.
          const place = JSON.stringify(relative(to, id).split(sep).join('/'));
          return { code: code.replaceAll('import.meta.url', `new URL(${place}, import.meta.url).href`), map: null };
        },
      },
    ],
    output: {
      dir: to,
      entryFileNames: '[name].mjs',
      chunkFileNames: '[name].mjs',
      // Names are not mangled, for stack traces. The output is ASCII, because one character beyond Latin-1 doubles its size in V8.
      minify: { compress: true, mangle: false, codegen: { asciiOnly: true } },
    },
  });
  return own;
}
