import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';
import { installationsAtOnce } from './test/side-by-side.ts';
import { SlowestFirst } from './test/slowest-first.ts';

const MINUTE = 60_000;
/** For what hangs alone: a machine with other work may need a minute for what takes a second. Less than test/run.mjs allows to be silent: so the test is named. */
const patient = { testTimeout: 12 * MINUTE, hookTimeout: 10 * MINUTE, expect: { poll: { timeout: 3 * MINUTE, interval: 50 } } };

const sharing = {
  // Loading the code costs more than most files' tests: files share what is loaded.
  isolate: false,
  // Some files wait for processes that they start.
  maxWorkers: 3,
  // Those would compile what all of them load, each for itself.
  env: { NODE_COMPILE_CACHE: fileURLToPath(new URL('node_modules/.cache/compiled', import.meta.url)) },
  ...patient,
};

/** What `npm run test:full` adds; docs/testing.md lists it. */
const isFull = process.env['SLIPWAY_TEST_FULL'] === '1';
const full = isFull ? ['test/full/**/*.test.ts'] : [];
/** They put a session of their own in the place of Temporal's: in modules that files share, whoever loads them first decides. */
const withOwnModules = ['test/integration/cli/host.test.ts', 'test/integration/cli/apply-hosts.test.ts'];
/** Slow for what they find beside the others. */
const slowWorkflowTests = ['test/workflow/full/**', 'test/workflow/fault-matrix/**'];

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
      { test: { name: 'integration', include: ['test/integration/**/*.test.ts'], exclude: withOwnModules, ...sharing } },
      { test: { name: 'integration-apart', include: withOwnModules, ...patient } },
      {
        test: {
          name: 'workflow',
          include: ['test/workflow/**/*.test.ts'],
          exclude: isFull ? [] : slowWorkflowTests,
          globalSetup: ['test/workflow/bundle-once.ts', 'test/workflow/one-server.ts'],
          // They wait for Temporal and for each other most of the time.
          maxWorkers: 4,
          // The worker is a native module: it does not survive in a thread that is torn down.
          pool: 'forks',
          // It takes seconds to load: files share that.
          isolate: false,
          ...patient,
        },
      },
      {
        test: {
          name: 'e2e',
          include: ['test/contract/**/*.test.ts', 'test/e2e/**/*.test.ts', ...full],
          pool: 'forks',
          // Each file has an installation of its own. Of three at a time, etcd missed the two seconds that kubeadm gives it;
          // in `npm test` other tests run beside them.
          maxWorkers: isFull ? installationsAtOnce() : 1,
          // What hangs is noticed by the harness, which waits for as long as there is progress.
          testTimeout: 60 * MINUTE,
          hookTimeout: 60 * MINUTE,
          expect: { poll: { timeout: 10 * MINUTE } },
        },
      },
      { test: { name: 'conformance', include: ['test/conformance/*.test.ts'], testTimeout: 120 * MINUTE, hookTimeout: 10 * MINUTE } },
    ],
  },
});
