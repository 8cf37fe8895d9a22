import { Worker, type WorkerOptions } from '@temporalio/worker';
import { controlTaskQueue, hostTaskQueue, makingTaskQueue, waitingTaskQueue } from '../workflows/contracts/contracts.ts';

/** Maximum number of concurrent resource-heavy activities, such as starting containers, running kubeadm and uploading. */
const atWork = 40;
/** Maximum number of concurrent activities that only wait for a condition. They poll occasionally and need few resources. */
const waiting = 1000;

/**
 * Creates the Temporal worker for the task queue of cluster workflows. It has many activity slots, because it also runs all activities of
 * clusters on SSH hosts.
 */
export function createControlWorker(
  common: Omit<WorkerOptions, 'taskQueue'>,
  { control, host }: { readonly control: object; readonly host: object },
): Promise<Worker> {
  const activities = { ...host, ...control };
  return Worker.create({ ...common, taskQueue: controlTaskQueue, activities, maxConcurrentActivityTaskExecutions: 2 * waiting });
}

/**
 * Creates the Temporal workers for this host's machines. Activities that only wait get a separate task queue. Otherwise forty Nodes waiting
 * for the network add-on could fill all activity slots and block the add-on's installation.
 */
export function createHostWorkers(
  common: Omit<WorkerOptions, 'taskQueue'>,
  {
    host,
    activities,
    ...workflows
  }: { readonly host: string; readonly activities: object } & Pick<WorkerOptions, 'workflowBundle' | 'maxCachedWorkflows'>,
): Promise<readonly Worker[]> {
  return Promise.all([
    Worker.create({ ...common, ...workflows, taskQueue: hostTaskQueue(host), activities, maxConcurrentActivityTaskExecutions: atWork }),
    Worker.create({ ...common, taskQueue: makingTaskQueue(host), activities, maxConcurrentActivityTaskExecutions: atWork }),
    Worker.create({ ...common, taskQueue: waitingTaskQueue(host), activities, maxConcurrentActivityTaskExecutions: waiting }),
  ]);
}
