import { ApplicationFailure } from '@temporalio/workflow';
import { hasJoined, isStaying, controlPlanesOf } from '../../domain/state/machine.ts';
import type { StepReport } from '../../domain/state/step.ts';
import type { StepInput } from '../../domain/steps/step-input.ts';
import type { StepRun } from './perform-step.ts';
import { clusterScope, type OnMachine, type MachineTask } from './step-context.ts';
import { runStep } from './step-run.ts';

/** Timeout for a control plane's Node to be Ready after containerd and the kubelet have restarted. */
const readyMs = 150_000;

/**
 * Writes the manifest's ClusterEgress to every joined Machine that is not being removed, or removes it if the manifest has none. Control
 * planes go first and one at a time, so that a setting which cuts a kubelet off reaches only one Machine.
 */
export async function configureEgress(input: StepInput<'ConfigureEgress'>): Promise<StepReport> {
  return runStep(input, async (run) => {
    const machines = input.machines.filter((machine) => hasJoined(machine) && isStaying(machine));
    const request = { ...clusterScope(input), desired: input.desired, machines };
    for (const machine of controlPlanesOf(machines)) {
      await run.phase(`${machine.name}: proxy and registries`, ({ remote }) =>
        remote.configureEgress({ ...request, only: [machine.name] }),
      );
      await waitUntilReady({ ...clusterScope(input), machine }, run);
    }
    const only = machines.filter(({ role }) => role === 'worker').map(({ name }) => name);
    await run.phase('proxy and registries', ({ delivery }) => delivery.configureEgress({ ...request, only }));
  });
}

async function waitUntilReady(task: MachineTask, { skippable }: StepRun<'Node ready'>): Promise<void> {
  const since = Date.now();
  await skippable('Node ready', async ({ wait }) => {
    const { missing } = await wait.waitForKubelet({ ...task, since, patienceMs: readyMs });
    if (missing === undefined) return;
    const { name } = task.machine;
    const message = `Machine ${name} has the new proxy and registries, but Slipway timed out waiting for ${missing}. No further Machine gets them. Read the kubelet's log: slipway logs ${name}`;
    throw ApplicationFailure.nonRetryable(message, 'NodeNotReadyError');
  });
}

/** Writes the manifest's ClusterEgress, if it has one, to the step's own Machine. With `beforeSoftware`, only its proxy and CA. */
export async function configureOwnEgress(input: OnMachine, { phase }: StepRun, stage?: { readonly beforeSoftware: true }): Promise<void> {
  const { desired, machines } = input;
  if (desired.egress === undefined) return;
  const request = { ...clusterScope(input), desired, machines, only: [input.machine], ...stage };
  await phase(stage === undefined ? 'proxy and registries' : 'proxy', ({ remote }) => remote.configureEgress(request));
}
