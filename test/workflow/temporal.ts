import { randomUUID } from 'node:crypto';
import { relative, sep } from 'node:path';
import { WorkflowNotFoundError, type ConnectionPlugin, WorkflowClient } from '@temporalio/client';
import { TestWorkflowEnvironment } from '@temporalio/testing';
import { DefaultLogger, Runtime } from '@temporalio/worker';
import { afterAll, afterEach, beforeAll, expect, inject } from 'vitest';
import { dynamicConfigArgs } from '../../cli/local/temporal-server.ts';
import { toolPath } from '../../config/tool-paths.mjs';
import { isFull } from '../how-many.ts';
import { fetchHistories, isNewPath, replay } from './replay-histories.ts';
import { economizeSandbox } from './sandbox.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import type { InputOf, ResultOf, WorkflowType } from '../../client/temporal/run-workflow.ts';
import { controlTaskQueue } from '../../workflows/contracts/contracts.ts';
import { terminalReporter } from '../../cli/terminal.ts';
import { searchAttributes } from '../../client/temporal/search-attributes.ts';
import { repeatEarlyQueries } from '../../workflows/contracts/early-queries.ts';

/**
 * Creates a Temporal namespace for one test file, and replays its workflows after the last test. With `isShared`, workflows keep running
 * from one test to the next.
 */
export function useTemporal({ isShared = false }: { readonly isShared?: boolean } = {}) {
  let env: TestWorkflowEnvironment | undefined;
  beforeAll(async () => {
    installRuntime();
    const { testPath = '' } = expect.getState();
    env = await TestWorkflowEnvironment.createFromExistingServer({
      address: inject('temporal').address,
      namespace: namespaceOf(testPath),
      plugins: [patience],
      client: { interceptors: { workflow: [repeatEarlyQueries] } },
    });
  });
  // Terminates all workflows after each test, because otherwise the next test's Temporal worker would continue them.
  if (!isShared) afterEach(() => terminateAll(env));
  afterAll(async () => {
    if (env === undefined) return;
    try {
      await terminateAll(env);
      expect(await replay((await fetchHistories(env)).filter((recorded) => isFull || isNewPath(recorded)))).toEqual([]);
    } finally {
      await env.teardown();
    }
  });
  const current = (): TestWorkflowEnvironment => {
    if (env === undefined) throw new Error('Temporal is not up yet: use it inside a test');
    return env;
  };
  return { env: current, ask: <Type extends WorkflowType>(type: Type, input?: InputOf<Type>) => runRequest(current(), type, input) };
}

/** Runs a workflow on the control queue, and returns its result. */
export function runRequest<Type extends WorkflowType>(
  env: TestWorkflowEnvironment,
  type: Type,
  input?: InputOf<Type>,
): Promise<ResultOf<Type>> {
  return env.client.workflow.execute<(input: unknown) => Promise<ResultOf<Type>>>(type, {
    workflowId: `test/${type}/${randomUUID()}`,
    taskQueue: controlTaskQueue,
    args: [input],
  });
}

/** Returns the Temporal session that CLI code needs, connected to the test's server and namespace. */
export function sessionOf({ address, connection, client }: TestWorkflowEnvironment): TemporalSession {
  const { namespace } = client.options;
  return {
    target: { address, namespace, origin: 'environment', connection: {} },
    connection,
    client: client.workflow,
    reporter: terminalReporter,
    openClient: new WorkflowClient({ connection, namespace, queryRejectCondition: 'NOT_OPEN', interceptors: [repeatEarlyQueries] }),
  };
}

/** Extends the client's connection timeout of ten seconds, which a busy machine may exceed. */
const patience: ConnectionPlugin = { name: 'patience', configureConnection: (options) => ({ ...options, connectTimeout: '5 minutes' }) };

/**
 * Returns the namespace of a test file. Test files run side by side, and Slipway's workflow IDs and task queues have
 * fixed names.
 */
export function namespaceOf(testFile: string): string {
  return relative(import.meta.dirname, testFile)
    .replace('.test.ts', '')
    .replaceAll(sep, '-');
}

/** Settings that save the server CPU time, and change nothing that a workflow can see. */
const frugal = {
  // Each test starts workers, for which the server would load four partitions of each task queue.
  'matching.numTaskqueueReadPartitions': 1,
  'matching.numTaskqueueWritePartitions': 1,
  // The dev server always collects metrics, and goes through all their series every second.
  'metrics.breakdownByTaskQueue': false,
  'metrics.breakdownByPartition': false,
  'metrics.breakdownByBuildID': false,
  'system.enableNexus': false,
  'system.enableDeploymentVersions': false,
};

export const serverArgs = [
  ...dynamicConfigArgs,
  ...Object.entries(frugal).map(([key, value]) => `--dynamic-config-value=${key}=${value}`),
  // The server refuses unknown search attributes.
  ...Object.entries(searchAttributes).map(([name, type]) => `--search-attribute=${name}=${type}`),
];

export async function startTemporal({
  uiPort,
  namespaces,
}: {
  readonly uiPort: number;
  readonly namespaces: readonly string[];
}): Promise<TestWorkflowEnvironment> {
  installRuntime();
  // Temporal's server inherits GOGC. Its heap is small, so Go would otherwise collect garbage all the time.
  process.env['GOGC'] = '600';
  return TestWorkflowEnvironment.createLocal({
    plugins: [patience],
    server: {
      executable: { type: 'existing-path', path: toolPath('temporal') },
      extraArgs: [...serverArgs, ...namespaces.map((namespace) => `--namespace=${namespace}`)],
      log: { format: 'json', level: 'never' },
      ui: true,
      uiPort,
    },
  });
}

async function terminateAll(env: TestWorkflowEnvironment | undefined): Promise<void> {
  if (env === undefined) return;
  const { workflow } = env.client;
  for await (const { workflowId, runId } of workflow.list({ query: "ExecutionStatus = 'Running'" })) {
    await workflow.getHandle(workflowId, runId).terminate('the test is over').catch(ignoreEnded);
  }
}

function ignoreEnded(error: unknown): void {
  // The workflow may have ended since it was listed.
  if (!(error instanceof WorkflowNotFoundError)) throw error;
}

let isInstalled = false;

/** Installs the Temporal runtime once per process. It logs only errors, because tests make workflow tasks fail on purpose. */
export function installRuntime(): void {
  if (isInstalled) return;
  isInstalled = true;
  const filter = { core: 'ERROR', other: 'ERROR' } as const;
  Runtime.install({ logger: new DefaultLogger('ERROR'), telemetryOptions: { logging: { forward: {}, filter } } });
  if (process.env['SLIPWAY_TEST_PLAIN_WORKER'] !== '1') economizeSandbox();
}
