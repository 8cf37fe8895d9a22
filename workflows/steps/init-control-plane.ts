import type { StepReport } from '../../domain/state/step.ts';
import type { StepInput } from '../../domain/steps/step-input.ts';
import { bootstrapMachine } from './bootstrap-machine.ts';
import { apiServerBackends } from './api-server-backends.ts';
import { finishNode } from './finish-node.ts';
import { beginBootstrap } from './provision-machine.ts';
import { machineTask } from './step-context.ts';
import { runStep } from './step-run.ts';

/** Creates the first control-plane Machine with `kubeadm init` and the cluster's own certificates. */
export async function initControlPlane(input: StepInput<'InitControlPlane'>): Promise<StepReport> {
  return runStep(input, async (run) => {
    await beginBootstrap(input, run);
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
