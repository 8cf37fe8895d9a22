import { hasJoined } from '../../domain/state/machine.ts';
import type { StepReport } from '../../domain/state/step.ts';
import type { StepInput } from '../../domain/steps/step-input.ts';
import { runStep } from './step-run.ts';
import { clusterScope } from './step-context.ts';

/**
 * Updates labels, annotations and taints on the Nodes of existing Machines, because these settings need no new
 * Machines.
 */
export async function updateNodes(input: StepInput<'UpdateNodes'>): Promise<StepReport> {
  return runStep(input, async ({ phase }) => {
    const { desired, machines } = input;
    await phase('Nodes', ({ remote }) => remote.updateNodes({ ...clusterScope(input), desired, machines: machines.filter(hasJoined) }));
  });
}
