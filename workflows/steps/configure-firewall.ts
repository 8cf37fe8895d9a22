import { isStaying, isMade } from '../../domain/state/machine.ts';
import type { StepReport } from '../../domain/state/step.ts';
import type { StepInput } from '../../domain/steps/step-input.ts';
import type { StepRun } from './perform-step.ts';
import { clusterScope, type OnMachine } from './step-context.ts';
import { runStep } from './step-run.ts';
import { defined } from '../../api/defined.ts';
import { firewallOf } from '../../domain/hosts/firewall.ts';

/** Gives all hosts of the cluster the manifest's firewall, or removes it. The order does not matter, because each host admits all others. */
export async function configureFirewall(input: StepInput<'ConfigureFirewall'>): Promise<StepReport> {
  const machines = input.machines.filter((machine) => isMade(machine) && isStaying(machine)).map(({ name }) => name);
  const request = { ...clusterScope(input), ...defined({ settings: firewallOf(input.desired) }), machines, hasLoadBalancer: true };
  return runStep(input, ({ phase }) => phase('firewall', ({ delivery }) => delivery.setFirewall(request)));
}

/** Sets the firewall of the step's own Machine before it opens a port, and makes the cluster's other hosts admit it. */
export async function configureOwnFirewall(input: OnMachine, { phase }: StepRun): Promise<void> {
  const settings = firewallOf(input.desired);
  if (settings === undefined) return;
  const request = { ...clusterScope(input), settings, machines: [input.machine], hasLoadBalancer: false };
  await phase('firewall', ({ delivery }) => delivery.setFirewall(request));
}
