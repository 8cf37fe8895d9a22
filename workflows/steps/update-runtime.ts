import { CancellationScope } from '@temporalio/workflow';
import { moveEtcdLeader, runHostUpdate } from './patch-machine.ts';
import type { StepInput } from '../../domain/steps/step-input.ts';
import type { StepReport } from '../../domain/state/step.ts';
import { machineTask } from './step-context.ts';
import { describeRuntime } from '../../api/runtime.ts';
import { emptyNode } from './remove-machine.ts';
import { whyNotNow } from './restart-machine.ts';
import { waitMinReady } from './upgrade-machine.ts';

/** Gives a Machine's host the manifest's runc, containerd and CNI plugins. A cancel waits until it runs the new or the former ones. */
export async function updateRuntime(input: StepInput<'UpdateRuntime'>): Promise<StepReport> {
  return runHostUpdate(input, async (run) => {
    const { desired, generation } = input;
    const task = { ...machineTask(input), runtime: desired.runtime ?? {} };
    const did = `runs ${describeRuntime(desired.runtime) || "Slipway's default runtime"}`;
    if (!(await run.phase('copy runtime', ({ delivery }) => delivery.stageRuntime(task)))) return { did };
    await emptyNode(input, run);
    const unsafe = await whyNotNow(input, run);
    if (unsafe.length > 0) return { putOff: unsafe };
    await moveEtcdLeader(input, run);
    await CancellationScope.nonCancellable(() =>
      run.phase('change runtime', ({ delivery }, retries) =>
        delivery.switchRuntime({ ...machineTask(input), desired, generation, retries }),
      ),
    );
    await waitMinReady(input, run);
    return { did };
  });
}
