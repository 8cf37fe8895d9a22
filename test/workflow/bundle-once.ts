import { randomInt } from 'node:crypto';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DefaultLogger } from '@temporalio/worker';
import type { TestProject } from 'vitest/node';
import { bundleWorkflows } from '../../workers/bundle-workflows.ts';

declare module 'vitest' {
  interface ProvidedContext {
    /** Path of the Temporal workflow bundle that all test files share. */
    readonly workflowBundle: string;
    /** Seed for all random choices in the fault matrix. */
    readonly faultMatrixSeed: string;
  }
}

/** Bundles the workflows as the worker does, once for all test files of a project. */
export async function setup(project: TestProject): Promise<() => Promise<void>> {
  const folder = await mkdtemp(join(tmpdir(), 'slipway-bundle-'));
  const codePath = join(folder, 'workflows.js');
  await writeFile(codePath, await bundleWorkflows(new DefaultLogger('ERROR')));
  project.provide('workflowBundle', codePath);
  project.provide('faultMatrixSeed', process.env['SLIPWAY_TEST_SEED'] ?? String(randomInt(2 ** 31)));
  return () => rm(folder, { recursive: true, force: true });
}
