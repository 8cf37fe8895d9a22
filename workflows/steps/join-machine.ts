import { sleep } from '@temporalio/workflow';
import { joinedControlPlanes } from '../../domain/state/machine.ts';
import type { StepReport } from '../../domain/state/step.ts';
import type { StepInput } from '../../domain/steps/step-input.ts';
import { bootstrapMachine, startApiServer } from './bootstrap-machine.ts';
import { finishNode } from './finish-node.ts';
import { fetchFlannelImages } from './flannel.ts';
import type { RunOf } from './perform-step.ts';
import { fetchAddonImages, beginBootstrap } from './provision-machine.ts';
import { machineTask, type OnMachine } from './step-context.ts';
import { runStep } from './step-run.ts';

const nodeLateMs = 30_000;

/** Runs `kubeadm join` for a worker or an additional control-plane Machine. */
export async function joinMachine(input: StepInput<'JoinWorker'> | StepInput<'JoinControlPlane'>): Promise<StepReport> {
  return runStep(input, async (run) => {
    await beginBootstrap(input, run);
    await (input.kind === 'JoinWorker' ? joinWorker(input, run) : joinControlPlane(input, run));
  });
}

async function joinWorker(input: StepInput<'JoinWorker'>, run: RunOf<'JoinWorker'>): Promise<void> {
  // Skips `kubeadm join` if an earlier run of this step has completed it.
  if (machineTask(input).machine.phase === 'Joined') return finishWorker(input, run);
  await bootstrapMachine(input, run, 'join-worker');
  // A MachineHealthCheck must be able to act if the Node never becomes Ready. Without one, the step delays its report, because the cluster
  // workflow saves its whole state for each report.
  const hasHealthCheck = input.desired.remediation?.healthChecks !== undefined;
  await run.joined(hasHealthCheck ? 'at once' : 'at the end');
  const finished = finishWorker(input, run);
  await (hasHealthCheck ? finished : reportJoinIfLate(run, finished));
}

async function finishWorker(input: StepInput<'JoinWorker'>, run: RunOf<'JoinWorker'>): Promise<void> {
  await fetchFlannelImages(input, run);
  await finishNode(input, run);
}

/**
 * Waits for `finished`, and reports the join to the cluster workflow if that takes longer than `nodeLateMs`. The Machine may have lost
 * power, and remediation restarts only Machines that are recorded as joined.
 */
async function reportJoinIfLate(run: RunOf<'JoinWorker'>, finished: Promise<void>): Promise<void> {
  try {
    if ((await Promise.race([finished, sleep(nodeLateMs).then(() => 'late')])) === 'late') await run.joined('at once');
  } finally {
    await finished;
  }
}

/**
 * Joins a control-plane Machine. It reports the join as soon as its etcd member votes, so that the next Machine can
 * join while this API server starts.
 */
async function joinControlPlane(input: StepInput<'JoinControlPlane'>, run: RunOf<'JoinControlPlane'>): Promise<void> {
  const task = machineTask(input);
  if (task.machine.phase === 'Joined') {
    const { apiServerPort } = input.desired.network;
    await run.phase('kubelet credential', ({ quick }) => quick.renewKubeletCredential({ ...task, apiServerPort }));
  } else {
    await bootstrapMachine(input, run, 'join-control-plane', { prepared: input.prepared });
    if (joinsOthers(input)) {
      await run.phase('etcd member lists', ({ quick }) => quick.checkMemberLists({ ...task, machines: input.machines }));
    }
    await run.joined('at once');
  }
  // Copies the images before starting the API server: once that runs, the cluster workflow may remove the old Machine that has them.
  await Promise.all([fetchAddonImages(input, run), fetchFlannelImages(input, run)]);
  await startApiServer(input, run);
  // Reports the join again to trigger planning: the old Machine can be removed once the new control-plane Pods are Ready, even if the new
  // Node is not Ready yet.
  await run.joined('at once');
  await finishNode(input, run);
}

/**
 * True if the Machine has another Kubernetes version than the control planes, and therefore possibly another etcd
 * version.
 */
function joinsOthers(input: OnMachine): boolean {
  const { machine } = machineTask(input);
  return joinedControlPlanes(input.machines).some((other) => other.version !== machine.version);
}

/**
 * Prepares an additional control-plane Machine with certificates, kubeconfigs and kubelet, up to the point where its
 * join changes etcd's membership.
 */
export async function prepareControlPlane(input: StepInput<'PrepareControlPlane'>): Promise<StepReport> {
  return runStep(input, async (run) => {
    await beginBootstrap(input, run);
    await bootstrapMachine(input, run, 'prepare-control-plane');
  });
}
