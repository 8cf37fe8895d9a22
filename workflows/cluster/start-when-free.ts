import {
  type ChildWorkflowHandle,
  type ExternalWorkflowHandle,
  getExternalWorkflowHandle,
  isCancellation,
  log,
  ParentClosePolicy,
  sleep,
  startChild,
  WorkflowIdReusePolicy,
} from '@temporalio/workflow';
import { WorkflowExecutionAlreadyStartedError } from '@temporalio/common';
import type { StepKind, StepReport } from '../../domain/state/step.ts';
import type { StepContext } from '../../domain/steps/step-input.ts';
import { stepKinds } from '../../domain/steps/step-kinds.ts';
import { hostTaskQueue } from '../contracts/contracts.ts';
import type { StaticMetadata } from '../details/static-details.ts';
import { followSignal } from '../contracts/messages.ts';
import { clusterNameKey } from '../contracts/search-attributes.ts';

type StepWorkflow = (input: StepContext) => Promise<StepReport>;
export type StepHandle = ChildWorkflowHandle<StepWorkflow>;

const startAttempts = 15;

/**
 * Starts a step's workflow. If an earlier run of the step is still open, for example because its cluster workflow was lost, first cancels
 * that run and waits for it to end. That run is not reused, because its report might never reach this cluster workflow.
 * @returns undefined if the earlier run did not stop in time
 */
export async function startWhenFree(
  kind: StepKind,
  start: { readonly input: StepContext; readonly metadata: StaticMetadata },
): Promise<StepHandle | undefined> {
  const { input, metadata } = start;
  for (let attempt = 1; attempt <= startAttempts; attempt += 1) {
    try {
      return await startChild<StepWorkflow>(stepKinds[kind].workflow, {
        workflowId: input.stepId,
        args: [input],
        // The step runs on the task queue of its activities, so that Temporal can dispatch them eagerly to the same worker.
        taskQueue: hostTaskQueue(input.host),
        parentClosePolicy: ParentClosePolicy.ABANDON,
        workflowIdReusePolicy: WorkflowIdReusePolicy.ALLOW_DUPLICATE,
        typedSearchAttributes: [{ key: clusterNameKey, value: input.identity.name }],
        ...metadata,
      });
    } catch (error) {
      if (!(error instanceof WorkflowExecutionAlreadyStartedError)) throw error;
      log.warn('an earlier run of the step is under way', { id: input.stepId, attempt });
    }
    await askToStop(input.stepId);
    await sleep('1 second');
  }
  return undefined;
}

/** Cancels a step's workflow. Returns false if that workflow is not running. */
export async function askToStop(id: string): Promise<boolean> {
  return reaches(id, (step) => step.cancel());
}

/**
 * Asks a step to report its end by signal. Returns false if it has already ended; its result can then be read. A step
 * that has received the request does not end before it has reported.
 */
export async function askToTell(id: string): Promise<boolean> {
  return reaches(id, (step) => step.signal(followSignal));
}

async function reaches(id: string, ask: (step: ExternalWorkflowHandle) => Promise<void>): Promise<boolean> {
  try {
    await ask(getExternalWorkflowHandle(id));
    return true;
  } catch (error) {
    if (isCancellation(error)) throw error;
    log.info("signalling or cancelling a step's workflow failed; it may have ended", { id, error: String(error) });
    return false;
  }
}
