import { setTimeout as sleep } from 'node:timers/promises';
import { ApplicationFailure, CancelledFailure, type Context } from '@temporalio/activity';
import type { ActivityExecuteInput, ActivityInboundCallsInterceptor, Next } from '@temporalio/worker';
import { latestProgress } from '../activities/runtime/progress.ts';
import { scrub } from '../domain/secrets/scrub.ts';
import type * as workflows from '../workflows/all.ts';
import type { StepKind } from '../domain/state/step.ts';
import type { StepInput } from '../domain/steps/step-input.ts';
import { type WorkflowOf, allStepKinds, stepKinds } from '../domain/steps/step-kinds.ts';
import type { FailureDetails } from '../workflows/details/evidence.ts';
import { retriedSignal } from '../workflows/contracts/messages.ts';
import { HostsOrderedError } from '../activities/provisioner/errors.ts';

const heartbeatMs = 2000;
const maxMessage = 4000;
const tellMs = 2000;

/** A kind of step if the bundle exports its workflow, and that takes its input. */
type Served = {
  [Kind in StepKind]: (typeof workflows)[WorkflowOf<Kind>] extends (input: StepInput<Kind>) => unknown ? Kind : never;
}[StepKind];

/** Workflow types of steps. */
const steps: readonly string[] = (allStepKinds satisfies readonly Served[]).map((kind) => stepKinds[kind].workflow);

/**
 * Intercepts every activity to send heartbeats, so that Temporal notices a killed worker within seconds. It also strips secrets, causes and
 * stack traces from failures, because Temporal stores failures as plain text.
 */
export class ActivityGuard implements ActivityInboundCallsInterceptor {
  readonly #context: Context;

  constructor(context: Context) {
    this.#context = context;
  }

  async execute(input: ActivityExecuteInput, next: Next<ActivityInboundCallsInterceptor, 'execute'>): Promise<unknown> {
    // Sends no heartbeat at the activity's start, because most activities end before the first interval.
    const timer = setInterval(() => this.#context.heartbeat(latestProgress(this.#context)), heartbeatMs);
    try {
      await this.#tellRetry();
      return await next(input);
    } catch (error) {
      throw this.#describe(error);
    } finally {
      clearInterval(timer);
    }
  }

  /**
   * Signals the workflow when an activity is retried, so that Slipway can show the number of attempts; Temporal itself does not tell
   * workflows about retries. A failed signal never fails the activity.
   */
  async #tellRetry(): Promise<void> {
    const { attempt, activityId, workflowExecution, workflowType } = this.#context.info;
    if (attempt === 1 || workflowExecution === undefined || workflowType === undefined) return;
    // Only retries within a step are reported. A step is either its own workflow, or activities whose IDs start with the cluster's workflow
    // ID.
    if (!steps.includes(workflowType) && !activityId.startsWith(`${workflowExecution.workflowId}/`)) return;
    try {
      const handle = this.#context.client.workflow.getHandle(workflowExecution.workflowId, workflowExecution.runId);
      await Promise.race([handle.signal(retriedSignal, { attempt, activityId }), sleep(tellMs, undefined, { ref: false })]);
    } catch {
      // A lost retry signal is harmless, because an activity's failure also contains the number of attempts.
    }
  }

  #describe(error: unknown): unknown {
    if (error instanceof CancelledFailure) return error;
    // A cancelled activity can fail with any error. Reports it as cancelled, because Temporal would otherwise retry it.
    if (this.#context.cancellationSignal.aborted) return new CancelledFailure('cancelled');
    const details: FailureDetails = { attempt: this.#context.info.attempt };
    const failure = ApplicationFailure.create({
      type: (error instanceof ApplicationFailure ? error.type : undefined) ?? (error instanceof Error ? error.name : 'Error'),
      message: scrub(error instanceof Error ? error.message : String(error)).slice(0, maxMessage),
      nonRetryable: error instanceof ApplicationFailure ? (error.nonRetryable ?? false) : false,
      details: [details],
      // Waiting for a provisioner to deliver hosts is normal, so that error is marked benign and Temporal neither logs nor counts it.
      ...(error instanceof HostsOrderedError && { category: 'BENIGN' }),
    });
    failure.stack = '';
    return failure;
  }
}
