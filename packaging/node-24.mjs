// @ts-check
import { createRequire } from 'node:module';
import { constants } from 'node:os';
import { dirname, join } from 'node:path';

/**
 * Returns the path of the Node 24 binary in the optional npm package for this platform. That package works without install scripts, which
 * npm may not run by default.
 */
function bundledNode() {
  const { resolve } = createRequire(import.meta.url);
  for (const name of ['node', 'node-bin'].map((prefix) => `${prefix}-${process.platform}-${process.arch}`)) {
    try {
      return join(dirname(resolve(`${name}/package.json`)), 'bin', 'node');
    } catch {
      // This Node 24 package is not installed or does not support this system, so the loop tries the next package.
    }
  }
  process.stderr.write(
    `Error: slipway needs Node 24, and this is ${process.version}\n  next:      install Node 24 or later, or\n` +
      '             install slipway again with its optional packages, which bring one\n',
  );
  return process.exit(22);
}

/**
 * Runs a script with this process's arguments in Node 24, and exits with the script's exit code.
 * @param {string} script
 */
export async function runWithNode24(script) {
  const node = bundledNode();
  const { spawn } = await import('node:child_process');
  const child = spawn(node, [script, ...process.argv.slice(2)], { stdio: 'inherit' });
  child.once('error', (error) => {
    process.stderr.write(`Error: ${node} cannot be started: ${error.message}\n  next:      install Node 24 or later\n`);
    process.exitCode = 22;
  });
  // Ignores SIGINT, because the terminal also sends Ctrl-C to the child process, which handles it.
  process.on('SIGINT', () => undefined);
  process.on('SIGTERM', () => child.kill('SIGTERM'));
  child.once('exit', (code, signal) => {
    process.exitCode = code ?? 128 + (signal === null ? 0 : constants.signals[signal]);
  });
}
