import { isCancellation } from '@temporalio/workflow';
import { formerFolder } from '../../domain/kubeadm/reuse-machine.ts';
import { joinedControlPlanes } from '../../domain/state/machine.ts';
import type { StepReport } from '../../domain/state/step.ts';
import type { StepInput } from '../../domain/steps/step-input.ts';
import { toEvidence } from '../details/evidence.ts';
import { provision } from './provision-machine.ts';
import { clusterScope, machineTask } from './step-context.ts';
import { runStep } from './step-run.ts';

/** Prepares a Machine of a recovered cluster for another bootstrap. It gets software only if its version changes or its disk is new. */
export async function resetMachine(input: StepInput<'ResetMachine'>): Promise<StepReport> {
  return runStep(input, async (run) => {
    const task = machineTask(input);
    const { desired, generation, isNewNode } = input;
    await run.phase('infrastructure', ({ quick }) => quick.ensureMachine({ ...task, serviceSubnets: [desired.network.serviceCIDR] }));
    const { hasSoftware } = await run.phase('reset', ({ remote }, retries) =>
      remote.resetForReuse({ ...task, generation, retries, isNewNode }),
    );
    // The Node of a control plane is marked by the restore, because no API server answers yet.
    if (task.machine.role === 'worker') await run.phase('Node not Ready', ({ quick }) => quick.markNodeNotReady(task));
    if (!hasSoftware) await provision(input, run);
  });
}

/** Removes what the resets have set aside. A failure only warns, because the cluster is recovered. */
export async function removeFormerData(input: StepInput<'RemoveFormerData'>): Promise<StepReport> {
  return runStep(input, async (run) => {
    for (const machine of joinedControlPlanes(input.machines)) {
      try {
        await run.phase(`${machine.name}: former data`, ({ quick }) => quick.removeFormerData({ ...clusterScope(input), machine }), 'none');
      } catch (error) {
        if (isCancellation(error)) throw error;
        run.warn([`${formerFolder} is left on ${machine.name}; remove it there: ${toEvidence(error, input.stepId).message}`]);
      }
    }
  });
}
