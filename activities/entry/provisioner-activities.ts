import { cancellationSignal } from '../runtime/progress.ts';
import { createPoolTasks } from '../hosts/pool-tasks.ts';
import { whileSoleAttempt } from '../temporal/sole-attempt.ts';

type PoolTasks = ReturnType<typeof createPoolTasks>;

/** Activities of a pool's workflow. Each request of the provisioner protocol has its own, so that a history reads as the calls were made. */
export function createProvisionerActivities(deps: Parameters<typeof createPoolTasks>[0]) {
  const tasks = createPoolTasks(deps);
  const perform = (request: Parameters<PoolTasks['perform']>[0]) => whileSoleAttempt((signal) => tasks.perform(request, signal));
  return {
    awaitPoolTasks: (request: Parameters<PoolTasks['awaitDue']>[0]) => tasks.awaitDue(request, cancellationSignal()),
    prepareCloud: perform,
    createCloudMachine: perform,
    admitCloudMachine: perform,
    deleteCloudMachine: perform,
    listCloudMachines: perform,
    cleanUpCloud: perform,
    /** Adds an order or marks one for deletion. It calls no provisioner. */
    changeOrders: perform,
  };
}
