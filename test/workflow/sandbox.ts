import v8 from 'node:v8';
import vm from 'node:vm';
import { Worker, type WorkerOptions } from '@temporalio/worker';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { clusterQuery, clusterWorkflowId } from '../../workflows/contracts/messages.ts';

/** This is the only test helper that uses internals of Temporal's SDK. They only save CPU time; no test result depends on them. */

type Workflow = {
  /** Called when the worker evicts the workflow from its cache. */
  dispose: () => Promise<void>;
  readonly activator: { readonly queryHandlers: ReadonlyMap<string, { readonly handler: () => ClusterState }> };
};
type Sandbox = { readonly createWorkflow: (options: { readonly info: { readonly workflowId: string } }) => Promise<Workflow> };

/** The newest run of each workflow that a worker of this process has cached, by workflow ID. */
const workflows = new Map<string, Workflow>();

/**
 * Reads a cluster's state directly from its workflow's memory, which saves the 20 ms of CPU time that a query costs. Temporal may not have
 * persisted that state yet. Undefined if this process does not run the workflow, or it has no state.
 */
export function peekState(cluster: string): ClusterState | undefined {
  const query = workflows.get(clusterWorkflowId(cluster))?.activator.queryHandlers.get(clusterQuery.name);
  try {
    return query?.handler();
  } catch {
    return undefined;
  }
}

/** Makes workflows cheaper to run in this process. Call it once, before the first worker is created. */
export function economizeSandbox(): void {
  // Disables promise hooks, which only fill the Web UI's call stacks.
  Object.assign(v8.promiseHooks, { createHook: () => () => undefined });
  // By default V8's garbage collection takes a tenth of the tests' time, and discards compiled code that the next test needs.
  v8.setFlagsFromString('--heap-growing-percent=150');
  v8.setFlagsFromString('--no-flush-bytecode');
  runWithoutTimer();
  shareSandbox();
}

/**
 * Removes the timeout with which Temporal's SDK runs workflow code. Node starts a thread for each call that has a timeout, which costs half
 * a millisecond several times per workflow task.
 */
function runWithoutTimer(): void {
  // The unbound method is safe, because the wrapper below calls it with its vm.Script as `this`.
  // oxlint-disable-next-line typescript/unbound-method
  const { runInContext } = vm.Script.prototype;
  vm.Script.prototype.runInContext = function run(this: vm.Script, context, options) {
    return Reflect.apply(runInContext, this, [context, { ...options, timeout: undefined }]);
  };
}

/**
 * Makes all Temporal workers and replays share one workflow bundle and one sandbox, so that the code is loaded and optimized only once.
 * This is safe because workflow modules keep no state (test/unit/workflows/module-state.test.ts).
 */
function shareSandbox(): void {
  const readBundle = workerInternal<object>('getOrCreateBundle');
  const createSandbox = workerInternal<Sandbox>('createWorkflowCreator');
  let bundle: Promise<object> | undefined;
  let sandbox: Promise<Sandbox> | undefined;
  Object.assign(Worker, {
    // Workers that only run activities have no bundle.
    getOrCreateBundle: (options: Pick<WorkerOptions, 'workflowBundle'>, logger: unknown) =>
      options.workflowBundle === undefined ? undefined : (bundle ??= readBundle(options, logger)),
    createWorkflowCreator: async (...args: unknown[]) => {
      const shared = await (sandbox ??= createSandbox(...args));
      const createWorkflow: Sandbox['createWorkflow'] = async (options) =>
        track(options.info.workflowId, await shared.createWorkflow(options));
      return { createWorkflow, destroy: async () => undefined };
    },
  });
}

function track(workflowId: string, workflow: Workflow): Workflow {
  workflows.set(workflowId, workflow);
  const dispose = workflow.dispose.bind(workflow);
  workflow.dispose = () => {
    if (workflows.get(workflowId) === workflow) workflows.delete(workflowId);
    return dispose();
  };
  return workflow;
}

function workerInternal<Result>(name: string): (...args: unknown[]) => Promise<Result> {
  const method: unknown = Reflect.get(Worker, name);
  if (typeof method !== 'function') throw new Error(`Temporal's Worker has no ${name} any more: look for its successor in worker.js`);
  return (...args) => Reflect.apply(method, Worker, args);
}
