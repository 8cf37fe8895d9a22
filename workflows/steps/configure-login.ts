import { defined } from '../../api/defined.ts';
import { isStaying, joinedControlPlanes } from '../../domain/state/machine.ts';
import type { StepReport } from '../../domain/state/step.ts';
import type { StepInput } from '../../domain/steps/step-input.ts';
import { clusterScope } from './step-context.ts';
import { runStep } from './step-run.ts';

/** Gives the manifest's ClusterLogin to one API server after the other, because each may have to restart. */
export async function configureLogin(input: StepInput<'ConfigureLogin'>): Promise<StepReport> {
  return runStep(input, async (run) => {
    const { oidc, network } = input.desired;
    const task = { ...clusterScope(input), ...defined({ oidc }), apiServerPort: network.apiServerPort };
    for (const machine of joinedControlPlanes(input.machines).filter(isStaying)) {
      const { left } = await run.phase(`${machine.name}: login`, ({ remote }) => remote.configureLogin({ ...task, machine }));
      run.warn(left);
    }
  });
}
