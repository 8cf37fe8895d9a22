import { randomUUID } from 'node:crypto';
import { relative, sep } from 'node:path';
import v8 from 'node:v8';
import vm from 'node:vm';
import { WorkflowNotFoundError, type ConnectionPlugin, WorkflowClient } from '@temporalio/client';
import { TestWorkflowEnvironment } from '@temporalio/testing';
import { DefaultLogger, Runtime, Worker } from '@temporalio/worker';
import { afterAll, afterEach, beforeAll, expect, inject } from 'vitest';
import { dynamicConfigArgs, searchAttributes } from '../../cli/local/temporal-server.ts';
import { toolPath } from '../../node-image/tool-paths.mjs';
import { fetchHistories, replay } from './replay-histories.ts';
import type { TemporalSession } from '../../cli/temporal/session.ts';
import type { InputOf, ResultOf, WorkflowType } from '../../cli/temporal/run-workflow.ts';
import { controlTaskQueue } from '../../workflows/contracts/contracts.ts';

/**
 * Creates a namespace of Temporal's dev server for one test file, and at the end replays all workflows that ran in it.
 * With `isShared`, workflows of one test continue in the next.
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
    });
  });
  // A cluster's workflow stays open after its create, and the worker of the next test would continue it.
  if (!isShared) afterEach(() => terminateAll(env));
  afterAll(async () => {
    if (env === undefined) return;
    try {
      await terminateAll(env);
      expect(await replay(await fetchHistories(env))).toEqual([]);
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

/** Returns a session of the CLI with the test's server and namespace. */
export function sessionOf({ address, connection, client }: TestWorkflowEnvironment): TemporalSession {
  const { namespace } = client.options;
  return {
    target: { address, namespace, origin: 'environment', connection: {} },
    connection,
    client: client.workflow,
    openClient: new WorkflowClient({ connection, namespace, queryRejectCondition: 'NOT_OPEN' }),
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
      // The server refuses unknown search attributes.
      extraArgs: [
        ...dynamicConfigArgs,
        // Each test starts workers, for which the server would load four partitions of each task queue.
        ...['Read', 'Write'].map((use) => `--dynamic-config-value=matching.numTaskqueue${use}Partitions=1`),
        ...Object.entries(searchAttributes).map(([name, type]) => `--search-attribute=${name}=${type}`),
        ...namespaces.map((namespace) => `--namespace=${namespace}`),
      ],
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
function installRuntime(): void {
  if (isInstalled) return;
  isInstalled = true;
  const filter = { core: 'ERROR', other: 'ERROR' } as const;
  Runtime.install({ logger: new DefaultLogger('ERROR'), telemetryOptions: { logging: { forward: {}, filter } } });
  // Disables promise hooks, as workers/no-call-stacks.mjs does in the threads of a real worker.
  Object.assign(v8.promiseHooks, { createHook: () => () => undefined });
  runWithoutTimer();
  readBundleOnce();
}

/**
 * Runs workflow code without a timeout. In debug mode the timeout is 49 days, but each call starts a thread for it,
 * which takes half a millisecond several times per task.
 */
function runWithoutTimer(): void {
  // Called below with the script that it belongs to.
  // oxlint-disable-next-line typescript/unbound-method
  const { runInContext } = vm.Script.prototype;
  vm.Script.prototype.runInContext = function run(this: vm.Script, context, options) {
    return Reflect.apply(runInContext, this, [context, { ...options, timeout: undefined }]);
  };
}

/** Reads the workflow bundle and its source map once for all workers, because reading them takes as long as many a test. */
function readBundleOnce(): void {
  const read: unknown = Reflect.get(Worker, 'getOrCreateBundle');
  if (typeof read !== 'function') {
    throw new Error('Temporal reads the bundle of workflows by another way now: look for it in its worker.js');
  }
  let bundle: unknown;
  Reflect.set(
    Worker,
    'getOrCreateBundle',
    function readOnce(this: unknown, options: { readonly workflowBundle?: unknown }, ...rest: readonly unknown[]): unknown {
      // Workers that only run activities have no bundle.
      if (options.workflowBundle === undefined) return undefined;
      return (bundle ??= Reflect.apply(read, this, [options, ...rest]));
    },
  );
}
