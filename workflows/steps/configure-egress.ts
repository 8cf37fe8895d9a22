import { hasJoined, isStaying } from '../../domain/state/machine.ts';
import type { StepReport } from '../../domain/state/step.ts';
import type { StepInput } from '../../domain/steps/step-input.ts';
import type { StepRun } from './perform-step.ts';
import { clusterScope, machineTask, type OnMachine } from './step-context.ts';
import { runStep } from './step-run.ts';

/** Writes the manifest's ClusterEgress to every joined Machine that is not being removed, or removes it if the manifest has none. */
export async function configureEgress(input: StepInput<'ConfigureEgress'>): Promise<StepReport> {
  const machines = input.machines.filter((machine) => hasJoined(machine) && isStaying(machine));
  return runStep(input, ({ phase }) =>
    phase('proxy and registries', ({ delivery }) => delivery.configureEgress({ ...clusterScope(input), desired: input.desired, machines })),
  );
}

/** Writes the manifest's ClusterEgress, if it has one, to the step's own Machine. With `beforeSoftware`, only its proxy and CA. */
export async function configureOwnEgress(input: OnMachine, { phase }: StepRun, stage?: { readonly beforeSoftware: true }): Promise<void> {
  const { desired, machines } = input;
  if (desired.egress === undefined) return;
  const request = { ...clusterScope(input), desired, machines, only: machineTask(input).machine.name, ...stage };
  await phase(stage === undefined ? 'proxy and registries' : 'proxy', ({ remote }) => remote.configureEgress(request));
}
