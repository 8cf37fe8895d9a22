import { globSync } from 'node:fs';
import { join } from 'node:path';
import type { TestProject } from 'vitest/node';
import { findFreePorts } from '../e2e/harness/free-ports.ts';
import { namespaceOf, startTemporal } from './temporal.ts';

declare module 'vitest' {
  interface ProvidedContext {
    /** Addresses of the Temporal dev server that all test files share. Each file has its own namespace. */
    readonly temporal: { readonly address: string; readonly webUi: string };
  }
}

/**
 * Starts Temporal's dev server in memory, with a namespace for each test file. A server for each file would take
 * longer than its tests.
 */
export async function setup(project: TestProject): Promise<() => Promise<void>> {
  const [uiPort = 0] = await findFreePorts(1);
  const { config, state } = project.vitest;
  // Each namespace costs the server time, so only the files of this run get one.
  const files = globSync(join(import.meta.dirname, '**/*.test.ts')).filter((file) => config.watch || state.getPaths().includes(file));
  const env = await startTemporal({ uiPort, namespaces: files.map(namespaceOf) });
  project.provide('temporal', { address: env.address, webUi: `http://127.0.0.1:${uiPort}` });
  return () => env.teardown();
}
