import { defined } from '../../api/defined.ts';
import { joinedControlPlanes } from '../../domain/state/machine.ts';
import type { StepReport } from '../../domain/state/step.ts';
import type { StepInput } from '../../domain/steps/step-input.ts';
import { runStep } from './step-run.ts';
import { clusterScope, malformed } from './step-context.ts';
import type { StepResult, RunOf } from './perform-step.ts';
import { takePrecautions } from './take-precautions.ts';
import { warnUnlessAvailable } from './await-resource-sets.ts';

/**
 * Installs the network add-on as soon as the API server answers, because without it Pods reach only their own Machine.
 * It is left out if the manifest brings its own. Then applies the manifest's ClusterResourceSets.
 */
export async function installAddons(input: StepInput<'InstallAddons'>): Promise<StepReport> {
  return runStep(input, (run) => applyAddons(input, run));
}

export async function applyAddons(input: StepInput<'InstallAddons'>, run: RunOf<'InstallAddons'>): Promise<StepResult<'InstallAddons'>> {
  const { skippable } = run;
  const scope = clusterScope(input);
  const { network, networkAddon, controlPlane, resourceSets = [] } = input.desired;
  const { podCIDR, apiServerPort } = network;
  const replacedSets = input.earlierSets.filter((sets) => sets.length > 0);
  // People lose their access first, because a set may fail. Workloads lose theirs last, once they have the bindings that replace it.
  if (replacedSets.length > 0) await skippable('former access', ({ quick }) => quick.withdrawAccess(scope));
  if (networkAddon === undefined) {
    const [machine] = joinedControlPlanes(input.machines);
    if (machine === undefined) throw malformed(input, 'names no control-plane Machine that has joined');
    const policies = controlPlane.safeguards?.networkPolicies === true ? { networkPolicies: true as const } : {};
    await skippable('network add-on', ({ quick }) => quick.installNetworkAddon({ ...scope, machine, podCIDR, apiServerPort, ...policies }));
  }
  await takePrecautions(input, run);
  let [hasWorkloads, hasNetwork] = [false, false];
  for (const set of resourceSets.filter(({ afterCharts }) => !(afterCharts && input.beforeCharts))) {
    const applied = await skippable(`ClusterResourceSet ${set.name}`, ({ quick }) =>
      quick.applyResourceSet({ ...scope, set, earlierSets: input.earlierSets, ...defined({ withoutTenants: input.withoutTenants }) }),
    );
    run.warn(applied?.warnings ?? []);
    hasWorkloads ||= applied?.hasWorkloads === true;
    hasNetwork ||= applied?.hasNetwork === true;
  }
  if (replacedSets.length > 0 && !input.beforeCharts) {
    await skippable('former access of workloads', ({ quick }) => quick.withdrawAccess({ ...scope, replacedSets }));
  }
  if (!hasWorkloads) return {};
  // If the network of a set does not start, no Node becomes Ready, and the operation never reaches its AwaitResourceSets step.
  if (hasNetwork && networkAddon === 'provided') await warnUnlessAvailable(input, run, 'Pod network');
  return { hasWorkloads };
}
