import { hasJoined, isStaying, isMade } from '../../domain/state/machine.ts';
import type { StepReport } from '../../domain/state/step.ts';
import type { StepInput } from '../../domain/steps/step-input.ts';
import type { StepRun } from './perform-step.ts';
import { clusterScope, type OnMachine } from './step-context.ts';
import { runStep } from './step-run.ts';
import { defined } from '../../api/defined.ts';
import { firewallOf } from '../../domain/hosts/firewall.ts';

/** Gives all hosts of the cluster the manifest's firewall, or removes it. Rules that cut one of the cluster's connections are taken back. */
export async function configureFirewall(input: StepInput<'ConfigureFirewall'>): Promise<StepReport> {
  const { desired, allocation, trial } = input;
  const machines = input.machines.filter((machine) => isMade(machine) && isStaying(machine)).map(({ name }) => name);
  const request = {
    ...clusterScope(input),
    ...defined({ settings: firewallOf(desired, allocation) }),
    machines,
    hasLoadBalancer: true,
    trial,
  };
  return runStep(input, async ({ phase, warn }) => warn(await phase('firewall', ({ delivery }) => delivery.setFirewall(request))));
}

/** Sets the firewall of the step's own Machine before it opens a port, and makes the cluster's other hosts admit it. */
export async function configureOwnFirewall(input: OnMachine, { phase }: StepRun): Promise<void> {
  const settings = firewallOf(input.desired, input.allocation);
  if (settings === undefined) return;
  const request = { ...clusterScope(input), settings, machines: [input.machine], hasLoadBalancer: false };
  const isServing = input.machines.some(hasJoined);
  await phase('firewall', ({ delivery }) => delivery.setFirewall({ ...request, ...(isServing && { isServing }) }));
}
