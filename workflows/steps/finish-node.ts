import { isCancellation } from '@temporalio/workflow';
import { nodeMetadata } from '../../domain/node/node-labels.ts';
import type { StepRun } from './perform-step.ts';
import { toEvidence } from '../details/evidence.ts';
import { configureDetectorOn } from './configure-detector.ts';
import { machineTask, type OnMachine } from './step-context.ts';
import { defined } from '../../api/defined.ts';
import { marksOf } from '../../domain/kubeadm/node-registration.ts';

/**
 * Finishes a Machine that has joined: waits until its Node is Ready, and sets the labels and annotations that Cluster
 * API writes.
 */
export async function finishNode(input: OnMachine, run: StepRun<'Node ready'>): Promise<void> {
  const task = machineTask(input);
  const serving = input.desired.controlPlane.safeguards?.kubeletServingCertificates === true ? { servingCertificate: true as const } : {};
  const node = { ...nodeMetadata(input.desired, task.machine), ...defined({ marks: marksOf(task.machine, input.desired.controlPlane) }) };
  await run.skippable('Node ready', ({ wait }) => wait.waitForNode({ ...task, ...node, ...serving }));
  if (input.desired.remediation?.problemDetector === undefined) return;
  try {
    await configureDetectorOn(input, run, [task.machine]);
  } catch (error) {
    if (isCancellation(error)) throw error;
    // The Machine has joined and works, so a failure of node-problem-detector does not fail the step.
    run.gaveUp([toEvidence(error, input.stepId).message]);
  }
}
