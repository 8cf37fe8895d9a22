import { ApplicationFailure, CancellationScope, CancelledFailure, isCancellation, sleep } from '@temporalio/workflow';
import { drainsForUpgrade } from '../../domain/drain/decide-drain.ts';
import { upgradePartNames } from '../../domain/kubeadm/upgrade-scripts.ts';
import { preflight } from '../../domain/quorum/preflight.ts';
import type { MachineUpgrade } from '../../domain/state/machine.ts';
import type { StepReport } from '../../domain/state/step.ts';
import type { StepInput } from '../../domain/steps/step-input.ts';
import type { PutOff, StepRun, RunOf } from './perform-step.ts';
import { emptyNode, lookAtControlPlane } from './remove-machine.ts';
import { fetchFlannelImages } from './flannel.ts';
import { repeatKubeadm } from './repeat-kubeadm.ts';
import { machineTask, malformed, type OnMachine } from './step-context.ts';
import { runStep } from './step-run.ts';

/**
 * Upgrades a Machine in place. If the step stops before `kubeadm upgrade` starts, the Machine is unchanged and its Node is uncordoned. Once
 * kubeadm has started, a cancel waits for the upgrade to finish, because kubeadm cannot go back.
 */
export async function upgradeMachine(input: StepInput<'UpgradeMachine'>): Promise<StepReport> {
  return runStep(input, async (run): Promise<PutOff | undefined> => {
    const { upgrading } = input;
    let isPrepared = false;
    try {
      const holdUps = await prepare(input, run, upgrading);
      if (holdUps.length > 0) return { putOff: holdUps };
      isPrepared = true;
    } finally {
      if (!isPrepared && upgrading.again !== true) await takeBack(input, run);
    }
    await CancellationScope.nonCancellable(() => upgrade(input, run, upgrading));
    await waitMinReady(input, run);
    return undefined;
  });
}

/** Runs the phases before `kubeadm upgrade`, which change no version. Returns why etcd cannot spare the Machine now; empty if it can. */
async function prepare(
  input: StepInput<'UpgradeMachine'>,
  run: RunOf<'UpgradeMachine'>,
  { version }: MachineUpgrade,
): Promise<readonly string[]> {
  const task = machineTask(input);
  const { desired, generation: step } = input;
  await run.phase('software', ({ delivery }) => delivery.stageSoftware({ ...task, version }));
  // The flannel of an earlier release may have taken the endpoint's address, which moves during the upgrade.
  if (task.machine.role === 'control-plane' && task.allocation.onControlPlanes !== undefined) await fetchFlannelImages(input, run);
  if (drainsForUpgrade(desired)) await emptyNode(input, run);
  const holdUps = task.machine.role === 'control-plane' ? await preflightAgain(input, run) : [];
  if (holdUps.length > 0) return holdUps;
  await repeatKubeadm(input, run, ({ generation, suffix }) =>
    run.phase(`${upgradePartNames['node-preflight']}${suffix}`, ({ kubeadm }, retries) =>
      kubeadm.upgradeNode({ ...task, part: 'node-preflight', desired, version, step, generation, retries }),
    ),
  );
  // Checks for a cancel explicitly, because an activity that ends while it is being cancelled returns its result instead of throwing.
  if (CancellationScope.current().consideredCancelled) throw new CancelledFailure('the upgrade was cancelled');
  return [];
}

/** Checks the health of etcd and the other control planes again before the upgrade, because the drain may have taken hours. */
async function preflightAgain(input: OnMachine, run: StepRun): Promise<readonly string[]> {
  const { view, machine } = await lookAtControlPlane(input, run);
  if (machine === undefined) throw malformed(input, 'names no control-plane Machine');
  const { action, reasons } = preflight(view, { kind: 'upgrade', machine });
  return action === 'go' ? [] : reasons;
}

/** Uncordons the Node. If that fails, the cluster workflow finds the failed phase in the report and tries again. */
async function takeBack(input: OnMachine, run: StepRun): Promise<void> {
  await CancellationScope.nonCancellable(() => run.phase('uncordon', ({ brief }) => brief.uncordonNode(machineTask(input)), 'none')).catch(
    () => undefined,
  );
}

async function upgrade(input: StepInput<'UpgradeMachine'>, run: RunOf<'UpgradeMachine'>, { version }: MachineUpgrade): Promise<void> {
  const task = machineTask(input);
  const { desired, generation: step } = input;
  await repeatKubeadm(input, run, ({ generation, suffix }) =>
    run.phase(`${upgradePartNames.node}${suffix}`, ({ kubeadm }, retries) =>
      kubeadm.upgradeNode({ ...task, part: 'node', desired, version, step, generation, retries }),
    ),
  );
  await run.skippable('Node ready', async ({ wait }) => {
    const { missing } = await wait.waitForUpgrade({ ...task, version });
    if (missing === undefined) return;
    const message = `Machine ${task.machine.name} was upgraded to ${version}, but Slipway timed out waiting for ${missing}. Its Node stays cordoned. Read the kubelet's log: slipway logs ${task.machine.name}`;
    throw ApplicationFailure.nonRetryable(message, 'NodeNotReadyError');
  });
  // Gives the provider the Machine's new Kubernetes version, so that an adoption finds it if the store's record is lost.
  const upgraded = { ...task, machine: { ...task.machine, version }, serviceSubnets: [desired.network.serviceCIDR] };
  await run.phase('infrastructure', ({ quick }) => quick.ensureMachine(upgraded));
  await run.phase('uncordon', ({ quick }) => quick.uncordonNode(task));
}

/**
 * Waits for minReadySeconds after an in-place upgrade. The Node's Ready timestamp is no help, because it does not change when the kubelet
 * restarts.
 */
export async function waitMinReady(input: OnMachine, run: StepRun): Promise<void> {
  const { role, owner } = machineTask(input).machine;
  const seconds = role === 'worker' ? (input.desired.machineDeployments.find(({ name }) => name === owner)?.minReadySeconds ?? 0) : 0;
  try {
    if (seconds > 0) await run.phase('minReadySeconds', () => sleep(seconds * 1000));
  } catch (error) {
    // Ignores a cancel during the wait for minReadySeconds, because the upgrade is already complete.
    if (!isCancellation(error)) throw error;
  }
}
