import type { StepReport } from '../../domain/state/step.ts';
import type { StepInput } from '../contracts/contracts.ts';
import { bootstrapMachine } from './bootstrap-machine.ts';
import { apiServerBackends } from './api-server-backends.ts';
import { finishNode } from './finish-node.ts';
import { runBootstrap } from './provision-machine.ts';
import { machineTask } from './step-context.ts';

/** Creates the first control-plane Machine with `kubeadm init` and the cluster's own certificates. */
export async function initControlPlane(input: StepInput): Promise<StepReport> {
  return runBootstrap(input, async (run) => {
    const task = machineTask(input);
    // Skips `kubeadm init` if an earlier run of this step has completed it.
    if (task.machine.phase !== 'Joined') {
      // Adds the Machine to the load balancer first, because `kubeadm init` already uses the API through the endpoint. HAProxy's health
      // check sends no other traffic until /readyz answers.
      await run.phase('load balancer backend', ({ quick }) => quick.setBackends(apiServerBackends(input, task.machine)));
      await bootstrapMachine(input, run, 'init');
      await run.phase('API server', ({ wait }) => wait.waitForApiServer({ ...task, isNew: true }));
      await run.joined('at once');
    }
    await finishNode(input, run);
  });
}
