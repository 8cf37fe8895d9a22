import v8 from 'node:v8';
import vm from 'node:vm';
import { Worker, type WorkerOptions } from '@temporalio/worker';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { clusterQuery, clusterWorkflowId } from '../../workflows/contracts/messages.ts';

/** Only this test file uses internals of Temporal's worker. It does so to save CPU time, and no test result depends on them. */

type Workflow = {
  /** Called when the worker evicts the workflow from its cache. */
  dispose: () => Promise<void>;
  readonly activator: { readonly queryHandlers: ReadonlyMap<string, { readonly handler: () => ClusterState }> };
};
type Sandbox = { readonly createWorkflow: (options: { readonly info: { readonly workflowId: string } }) => Promise<Workflow> };

/** The newest run of each workflow that a worker of this process has cached, by workflow ID. */
const workflows = new Map<string, Workflow>();

/**
 * Returns a cluster's state from the memory of its workflow, without the 20 ms of CPU time that a query costs. Temporal
 * may not have recorded this state yet. Undefined: the workflow does not run in this process, or has no state.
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
  // Disables promise hooks, as workers/no-call-stacks.mjs does in the threads of a real worker.
  Object.assign(v8.promiseHooks, { createHook: () => () => undefined });
  // Garbage collection otherwise takes a tenth of the time, and discards compiled code that the next test needs again.
  v8.setFlagsFromString('--heap-growing-percent=150');
  v8.setFlagsFromString('--no-flush-bytecode');
  runWithoutTimer();
  shareSandbox();
}

/**
 * Runs workflow code without a timeout. In debug mode the timeout is 49 days, but each call starts a thread for it,
 * which takes half a millisecond several times per task.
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
 * Gives all workers and replays one bundle and one sandbox. Each would otherwise read the bundle, load its modules and
 * have V8 optimize them again. The modules keep no state (test/unit/workflows/module-state.test.ts).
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
