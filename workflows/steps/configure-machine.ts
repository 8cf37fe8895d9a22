import { CancellationScope } from '@temporalio/workflow';
import type { StepInput } from '../../domain/steps/step-input.ts';
import type { StepReport } from '../../domain/state/step.ts';
import { finishNode } from './finish-node.ts';
import { machineTask } from './step-context.ts';
import { moveEtcdLeader } from './patch-machine.ts';
import { runStep } from './step-run.ts';
import { waitMinReady } from './upgrade-machine.ts';
import { describeRestarts } from '../../domain/rollout/template-parts.ts';

/** Changes a Machine's settings in place. A cancel waits until it runs with the new settings or with its former ones. */
export async function configureMachine(input: StepInput<'ConfigureMachine'>): Promise<StepReport> {
  return runStep(input, async (run) => {
    const { desired, changed, generation } = input;
    if (changed.includes('etcd')) await moveEtcdLeader(input, run);
    await CancellationScope.nonCancellable(async () => {
      await run.phase('settings', ({ kubeadm }, retries) =>
        kubeadm.changeSettings({ ...machineTask(input), desired, changed, generation, retries }),
      );
      if (changed.includes('kubelet')) await finishNode(input, run);
    });
    await waitMinReady(input, run);
    return { did: `restarted ${describeRestarts(changed)}` };
  });
}
