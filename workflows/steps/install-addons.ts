import type { StepReport } from '../../domain/state/step.ts';
import type { StepInput } from '../contracts/contracts.ts';
import { runStep } from './step-run.ts';
import { clusterScope } from './step-context.ts';
import type { StepRun } from './perform-step.ts';

/**
 * Installs the network add-on as soon as the API server answers, because without it Pods reach only their own Machine.
 * It is left out if the manifest brings its own. Then applies the manifest's ClusterResourceSets.
 */
export async function installAddons(input: StepInput): Promise<StepReport> {
  return runStep(input, (run) => applyAddons(input, run));
}

export async function applyAddons(input: StepInput, { skippable }: StepRun): Promise<void> {
  const scope = clusterScope(input);
  const { network, networkAddon, controlPlane, resourceSets = [] } = input.desired;
  const { podCIDR, apiServerPort } = network;
  if (networkAddon === undefined) {
    const policies = controlPlane.safeguards?.networkPolicies === true ? { networkPolicies: true as const } : {};
    await skippable('network add-on', ({ quick }) => quick.installNetworkAddon({ ...scope, podCIDR, apiServerPort, ...policies }));
  }
  for (const set of resourceSets) {
    await skippable(`ClusterResourceSet ${set.name}`, ({ quick }) => quick.applyResourceSet({ ...scope, set }));
  }
}
