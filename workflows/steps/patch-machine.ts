import { ApplicationFailure, CancellationScope } from '@temporalio/workflow';
import { describeUpdates, type SystemUpdates } from '../../domain/hosts/system-updates.ts';
import { joinedControlPlanes } from '../../domain/state/machine.ts';
import type { StepReport, StepKind } from '../../domain/state/step.ts';
import type { StepInput } from '../../domain/steps/step-input.ts';
import { toEvidence } from '../details/evidence.ts';
import type { PutOff, StepResult, StepRun, RunOf, StepBody } from './perform-step.ts';
import { emptyNode } from './remove-machine.ts';
import { whyNotNow } from './restart-machine.ts';
import { machineTask, type OnMachine } from './step-context.ts';
import { runStep } from './step-run.ts';

/** Timeout for a patched host's Node to become Ready once the host answers. */
const readyMs = 5 * 60_000;

/**
 * Installs the system updates of a Machine's host: drain, update, reboot if the host asks for it, Ready, uncordon. A host
 * without updates is not drained. The Node is uncordoned however the step ends.
 */
export async function patchMachine(input: StepInput<'PatchMachine'>): Promise<StepReport> {
  return runHostUpdate(input, (run) => patch(input, run));
}

/** Runs a step that updates a host, and uncordons the Node however the step ends. */
export function runHostUpdate<Kind extends StepKind>(
  input: OnMachine & { readonly kind: Kind },
  update: NoInfer<StepBody<Kind>>,
): Promise<StepReport> {
  return runStep(input, async (run) => {
    try {
      return await update(run);
    } finally {
      await CancellationScope.nonCancellable(() => uncordon(input, run));
    }
  });
}

async function patch(input: StepInput<'PatchMachine'>, run: RunOf<'PatchMachine'>): Promise<StepResult<'PatchMachine'> | PutOff> {
  const task = machineTask(input);
  const found = await run.phase('find updates', ({ delivery }) => delivery.findUpdates(task));
  const hasWork = found.packages.length > 0 || found.needsReboot;
  if (hasWork) await emptyNode(input, run);
  const installed = found.packages.length > 0 ? await install(input, run) : found;
  if (installed.needsReboot) {
    // Checks again that etcd can spare this Machine for a reboot, because the drain and the updates may have taken hours.
    const unsafe = await whyNotNow(input, run);
    if (unsafe.length > 0) return { putOff: [describeUpdates({ ...installed, needsReboot: false }), ...unsafe] };
    await reboot(input, run);
  }
  await waitUntilReady(input, run, hasWork ? Date.now() : 0);
  return { did: describeUpdates(installed) };
}

/** A cancel waits for apt, so that the Node gets no Pods and no other change begins while containerd restarts. */
function install(input: OnMachine, run: StepRun): Promise<SystemUpdates> {
  const task = { ...machineTask(input), generation: input.generation };
  return run.phase('install updates', ({ delivery }, retries) =>
    CancellationScope.nonCancellable(() => delivery.installUpdates({ ...task, retries })),
  );
}

async function reboot(input: OnMachine, run: StepRun): Promise<void> {
  await moveEtcdLeader(input, run);
  const since = Date.now();
  await run.phase('reboot', ({ boot }) => boot.restartMachine({ ...machineTask(input), since, keepsPower: true }));
}

export async function moveEtcdLeader(input: OnMachine, run: StepRun): Promise<void> {
  const task = machineTask(input);
  const { machines } = input;
  if (task.machine.role === 'control-plane' && joinedControlPlanes(machines).length > 1) {
    await run.phase('etcd leader', ({ quick }) => quick.moveEtcdLeader({ ...task, machines }));
  }
}

/** Waits until the Node is Ready and its kubelet has reported after `since` (epoch milliseconds). */
async function waitUntilReady(input: OnMachine, run: StepRun, since: number): Promise<void> {
  const task = machineTask(input);
  await run.phase('Node back', async ({ boot }) => {
    const { missing } = await boot.waitForKubelet({ ...task, since, patienceMs: readyMs });
    if (missing === undefined) return;
    const message = `Node ${task.machine.name} is not Ready ${readyMs / 60_000} minutes after its host's updates. Slipway waited for ${missing}.`;
    throw ApplicationFailure.nonRetryable(message, 'NodeNotBackError');
  });
}

/**
 * Uncordons the Node. A failure is recorded and not thrown, so that it does not hide an earlier error. The cluster workflow then uncordons
 * the Node when the API server is back.
 */
export async function uncordon(input: OnMachine, run: StepRun): Promise<void> {
  const left = await run.phase('uncordon', ({ brief }) =>
    brief.uncordonNode(machineTask(input)).then(
      () => [],
      (error: unknown) => [toEvidence(error, input.stepId).message],
    ),
  );
  run.gaveUp(left);
}
