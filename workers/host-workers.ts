import { Worker, type WorkerOptions } from '@temporalio/worker';
import { controlTaskQueue, hostTaskQueue, makingTaskQueue, waitingTaskQueue } from '../workflows/contracts/contracts.ts';

/** Maximum number of parallel activities that do work, such as starting containers, running kubeadm and uploading. */
const atWork = 40;
/** Maximum number of parallel activities that only wait. They poll occasionally and need few resources. */
const waiting = 1000;

/**
 * Creates the Temporal worker of the control queue. It also runs all activities of clusters on SSH hosts, so it has enough slots for both
 * working and waiting activities.
 */
export function createControlWorker(
  common: Omit<WorkerOptions, 'taskQueue'>,
  { control, host }: { readonly control: object; readonly host: object },
): Promise<Worker> {
  const activities = { ...host, ...control };
  return Worker.create({ ...common, taskQueue: controlTaskQueue, activities, maxConcurrentActivityTaskExecutions: 2 * waiting });
}

/**
 * Creates the Temporal workers of a provider host. Activities that only wait have a task queue and slots of their own.
 * Otherwise forty Nodes waiting for their network add-on would use all slots, and its installation could not start.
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
