import type { Logger, WorkflowBundleOption } from '@temporalio/worker';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { z } from 'zod';
import { readBundle, workflowsBundle, writeBundle } from '../packaging/kept-bundle.mjs';
import { runProgram } from '../config/run-program.mjs';

const workflowsPath = fileURLToPath(new URL('../workflows/all.ts', import.meta.url));

const root = fileURLToPath(new URL('..', import.meta.url));

/** Returns the workflow bundle for the worker: the prebuilt one in a release package, else one built from the checkout's sources. */
export async function findWorkflows(logger: Logger): Promise<WorkflowBundleOption> {
  const codePath = join(root, 'workflow-bundle.js');
  return existsSync(codePath) ? { codePath } : { code: await bundleWorkflows(logger) };
}

/**
 * Bundles the workflows of a checkout, or reuses the last bundle if no module has changed. Bundling takes longer than
 * the rest of a worker's start.
 */
export async function bundleWorkflows(logger: Logger): Promise<string> {
  const kept = readBundle(root, workflowsBundle)?.code;
  if (kept !== undefined) return kept;
  // Runs the workflow bundler in a child process, because the worker would never get the bundler's memory back.
  const bundler = join(root, 'packaging', 'workflow-code.mjs');
  const { stdout, stderr, problem } = await runProgram(process.execPath, [bundler, workflowsPath]);
  if (problem !== undefined) throw new Error(`the workflows' bundler ${problem}: ${stderr}`);
  const code = stdout.toString();
  try {
    writeBundle(root, workflowsBundle, { modules: [...modulesOf(code), bundler, join(root, 'package-lock.json')], code });
  } catch (error) {
    logger.warn('the workflows will be bundled again at the next start', { error: error instanceof Error ? error.message : String(error) });
  }
  return code;
}

const sourceMap = z.object({ sources: z.array(z.string()) });

/** Lists Slipway's own modules in the workflow bundle, from its source map. The lock file covers changes of dependencies. */
function modulesOf(code: string): readonly string[] {
  const encoded = /\/\/# sourceMappingURL=data:application\/json;[^,]*,(\S+)\s*$/.exec(code)?.[1];
  if (encoded === undefined) throw new Error("the workflows' bundle has no source map");
  const { sources } = sourceMap.parse(JSON.parse(Buffer.from(encoded, 'base64').toString('utf8')));
  // Leaves out the bundle's entry module, which the bundler generates.
  return sources.filter((path) => path.startsWith(root) && path.endsWith('.ts') && !path.includes('/node_modules/'));
}
