import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';
import { SlowestFirst } from './test/slowest-first.ts';

// Tests' hosts get the software file, which has the tests' workload, and ask no site.
process.env['SLIPWAY_SOFTWARE'] = 'file';

const MINUTE = 60_000;
/**
 * Timeouts that only end tests that hang, because a busy machine may need a minute for a second's work. They are shorter than
 * the silence that test/run.mjs allows, so that Vitest names the test first.
 */
const patient = { testTimeout: 12 * MINUTE, hookTimeout: 10 * MINUTE, expect: { poll: { timeout: 3 * MINUTE, interval: 50 } } };

/** Node loads the sources itself, as it does for the product, because Vite would transform them again in every run. */
const native = {
  experimental: { viteModuleRunner: false, nodeLoader: false },
  // Lets the processes of all runs share their compiled code.
  env: { NODE_COMPILE_CACHE: fileURLToPath(new URL('node_modules/.cache/compiled', import.meta.url)) },
};

const sharing = {
  // Test files share their modules, because loading them takes longer than most tests.
  isolate: false,
  // More workers than cores, because some tests wait for processes that they start.
  maxWorkers: 3,
  ...native,
  ...patient,
};

const storing = { setupFiles: ['test/no-unknown-fields.ts'] };

/** What `npm run test:full` adds; docs/testing.md says what it needs. */
const isFull = process.env['SLIPWAY_TEST_FULL'] === '1';
const full = isFull ? ['test/full/**/*.test.ts'] : [];
/** These files mock Temporal's session, so they cannot share modules with other files. */
const withOwnModules = ['host', 'apply-hosts', 'jump-host', 'rotate-backup-key'].map((name) => `test/integration/cli/${name}.test.ts`);
/** Workflow tests that only `npm run test:full` runs, because they are slow. */
const slowWorkflowTests = ['test/workflow/full/**', 'test/workflow/fault-matrix/**'];
const withTemporal = ['test/workflow/bundle-once.ts', 'test/workflow/one-server.ts'];
/** Rewrites the stored histories. Its project exists only for its script, so that a plain `vitest` changes no file. */
const recorder = 'test/workflow/stored-histories/record.test.ts';
const isRecording = process.env['npm_lifecycle_event'] === 'record:histories';

/**
 * Projects by what surrounds their tests: unit (nothing), integration (disks, sockets and processes of this machine),
 * workflow (Temporal's dev server), e2e and conformance (Docker as well).
 */
// oxlint-disable-next-line import/no-default-export -- Vitest reads its configuration from the default export
export default defineConfig({
  test: {
    sequence: { sequencer: SlowestFirst },
    projects: [
      { test: { name: 'unit', include: ['test/unit/**/*.test.ts'], ...sharing } },
      { test: { name: 'integration', include: ['test/integration/**/*.test.ts'], exclude: withOwnModules, ...sharing, ...storing } },
      { test: { name: 'integration-apart', include: withOwnModules, ...patient } },
      {
        test: {
          name: 'workflow',
          include: ['test/workflow/**/*.test.ts'],
          exclude: [recorder, ...(isFull ? [] : slowWorkflowTests)],
          globalSetup: withTemporal,
          ...storing,
          // More workers than cores, because these tests mostly wait for Temporal.
          maxWorkers: 4,
          // The worker is a native module: it does not survive in a thread that is torn down.
          pool: 'forks',
          // Test files share Temporal's worker module, because it takes seconds to load. Unchanged workers cannot: each leaves its
          // source map in WebAssembly's memory, which runs out after some hundred workers.
          isolate: process.env['SLIPWAY_TEST_PLAIN_WORKER'] === '1',
          ...native,
          ...patient,
        },
      },
      {
        test: {
          name: 'e2e',
          include: ['test/contract/**/*.test.ts', 'test/e2e/**/*.test.ts', ...full],
          pool: 'forks',
          ...native,
          // A test file with real clusters needs two cores. With fewer, etcd misses its deadlines and Slipway retries its steps.
          // `npm test` runs one file at a time, because other checks run beside it.
          maxWorkers: isFull && availableParallelism() >= 4 ? 2 : 1,
          // The harness ends a command that hangs, and waits for as long as there is progress.
          testTimeout: 60 * MINUTE,
          hookTimeout: 60 * MINUTE,
          expect: { poll: { timeout: 10 * MINUTE } },
        },
      },
      ...(isRecording ? [{ test: { name: 'record', include: [recorder], globalSetup: withTemporal, ...native, ...patient } }] : []),
      { test: { name: 'conformance', include: ['test/conformance/*.test.ts'], testTimeout: 120 * MINUTE, hookTimeout: 10 * MINUTE } },
    ],
  },
});
