import { isCancellation } from '@temporalio/workflow';
import { setsTimeoutMs } from '../../domain/rollout/await-sets.ts';
import type { StepReport } from '../../domain/state/step.ts';
import type { StepContext, StepInput } from '../../domain/steps/step-input.ts';
import { toEvidence } from '../details/evidence.ts';
import type { StepRun } from './perform-step.ts';
import { clusterScope } from './step-context.ts';
import { runStep } from './step-run.ts';

/** Waits for the workloads of the ClusterResourceSets, as the last step of an operation. */
export async function awaitResourceSets(input: StepInput<'AwaitResourceSets'>): Promise<StepReport> {
  return runStep(input, (run) => warnUnlessAvailable(input, run, 'workloads available'));
}

/** Waits for the workloads of the ClusterResourceSets. Only warns and never fails, because scripts rely on a delivered set succeeding. */
export async function warnUnlessAvailable(input: StepContext, run: StepRun, phase: 'workloads available' | 'Pod network'): Promise<void> {
  const { resourceSets: sets = [], machineDeployments } = input.desired;
  const request = {
    ...clusterScope(input),
    sets,
    timeoutMs: setsTimeoutMs,
    untilNodeReady: phase === 'Pod network',
    hasWorkers: machineDeployments.some(({ replicas }) => replicas > 0),
  };
  try {
    const { left } = await run.phase(phase, ({ wait }) => wait.waitForResourceSets(request), 'none');
    run.warn(left);
  } catch (error) {
    if (isCancellation(error)) throw error;
    run.warn([`the workloads of the ClusterResourceSets could not be checked: ${toEvidence(error, input.stepId).message}`]);
  }
}
