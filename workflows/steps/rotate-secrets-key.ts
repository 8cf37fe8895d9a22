import { isStaying, joinedControlPlanes } from '../../domain/state/machine.ts';
import type { StepReport } from '../../domain/state/step.ts';
import type { StepInput } from '../../domain/steps/step-input.ts';
import { clusterScope } from './step-context.ts';
import { runStep } from './step-run.ts';

/**
 * Re-encrypts all Secrets with the key that the manifest names. API servers write with the new key only once all of them can read with it.
 */
export async function rotateSecretsKey(input: StepInput<'RotateSecretsKey'>): Promise<StepReport> {
  return runStep(input, async ({ phase }) => {
    const { controlPlane, network } = input.desired;
    const machines = joinedControlPlanes(input.machines).filter(isStaying);
    const request = { ...clusterScope(input), machines, key: controlPlane.secretsKey ?? 0, apiServerPort: network.apiServerPort };
    await phase('let API servers decrypt with the new key', ({ remote }) => remote.loadSecretsKey({ ...request, use: 'read' }));
    await phase('let API servers encrypt with the new key', ({ remote }) => remote.loadSecretsKey({ ...request, use: 'write' }));
    await phase('Secrets rewritten', ({ delivery }) => delivery.rewriteSecrets(clusterScope(input)));
  });
}
