import type { StepReport } from '../../domain/state/step.ts';
import type { StepInput } from '../contracts/contracts.ts';
import { runStep } from './step-run.ts';
import { clusterScope, malformed } from './step-context.ts';

/**
 * Stops the old control plane before a backup is restored. It removes all backends from the load balancer, so that no
 * client reaches the old API servers, and stops those that answer.
 */
export async function stopControlPlane(input: StepInput): Promise<StepReport> {
  return runStep(input, async ({ phase }) => {
    const { recovery, machines } = input;
    if (recovery === undefined) throw malformed(input, 'belongs to no recovery');
    await phase('load balancer without backends', ({ quick }) => quick.setBackends({ ...clusterScope(input), backends: [] }));
    const old = machines.filter(({ name }) => recovery.lost.includes(name));
    await Promise.all(
      old.map((machine) =>
        phase(`${machine.name}: control plane stopped`, ({ quick }) => quick.stopControlPlane({ ...clusterScope(input), machine })),
      ),
    );
  });
}
