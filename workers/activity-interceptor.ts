import { setTimeout as sleep } from 'node:timers/promises';
import { ApplicationFailure, CancelledFailure, type Context } from '@temporalio/activity';
import type { ActivityExecuteInput, ActivityInboundCallsInterceptor, Next } from '@temporalio/worker';
import { latestProgress, setGuarded } from '../activities/runtime/progress.ts';
import { awakeSince } from './standstill.ts';
import { workerDiskFullError, workerLostError } from '../domain/state/own-failures.ts';
import { scrub } from '../domain/secrets/scrub.ts';
import type { StepKind } from '../domain/state/step.ts';
import type { StepInput } from '../domain/steps/step-input.ts';
import { type WorkflowOf, allStepKinds, stepKinds } from '../domain/steps/step-kinds.ts';
import type { FailureDetails } from '../workflows/details/evidence.ts';
import { retriedSignal } from '../workflows/contracts/messages.ts';
import { HostsOrderedError } from '../activities/hosts/pool-errors.ts';
import { isFinal } from '../activities/runtime/final-error.ts';
import type * as workflows from '../workflows/all.ts';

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
 *
 * If the worker has stood still during a step's activity, the attempt ends as interrupted whatever its result, because its timeouts
 * have run out while nothing was watching.
 */
export class ActivityGuard implements ActivityInboundCallsInterceptor {
  readonly #context: Context;
  readonly #awakeSince = awakeSince();
  readonly #startedAt: number;
  readonly #stop = new AbortController();
  /** Milliseconds from the activity's start until the last moment at which the worker was known to run. */
  #watchedMs = 0;

  constructor(context: Context) {
    this.#context = context;
    this.#startedAt = Math.max(context.info.scheduledTimestampMs, this.#awakeSince);
  }

  async execute(input: ActivityExecuteInput, next: Next<ActivityInboundCallsInterceptor, 'execute'>): Promise<unknown> {
    const { cancellationSignal: cancelled } = this.#context;
    if (cancelled.aborted) this.#stop.abort(cancelled.reason);
    cancelled.addEventListener('abort', () => this.#stop.abort(cancelled.reason), { once: true });
    setGuarded(this.#context, { signal: this.#stop.signal, startedAt: this.#startedAt });
    // Sends no heartbeat at the activity's start, because most activities end before the first interval.
    const timer = setInterval(() => this.#beat(), heartbeatMs);
    try {
      await this.#tellRetry();
      const result = await next(input);
      if (this.#hasStoodStill()) throw new CancelledFailure('the worker has stood still');
      return result;
    } catch (error) {
      throw this.#describe(error);
    } finally {
      clearInterval(timer);
    }
  }

  #beat(): void {
    // Sends no heartbeat after a standstill, because Temporal would then end the attempt by its start-to-close timeout, which is a failure.
    if (this.#hasStoodStill()) return this.#stop.abort(new CancelledFailure('the worker has stood still'));
    const progress = latestProgress(this.#context);
    this.#context.heartbeat(progress && { ...progress, watchedMs: this.#watchedMs });
  }

  /** True if a standstill has interrupted a step's activity. Otherwise counts the time until now as watched. */
  #hasStoodStill(): boolean {
    if (awakeSince() !== this.#awakeSince && this.#isOfStep()) return true;
    this.#watchedMs = Math.max(0, Date.now() - this.#startedAt);
    return false;
  }

  /** A step is either its own workflow, or activities whose IDs start with the cluster's workflow ID. */
  #isOfStep(): boolean {
    const { activityId, workflowExecution, workflowType = '' } = this.#context.info;
    return steps.includes(workflowType) || activityId.startsWith(`${workflowExecution?.workflowId}/`);
  }

  /**
   * Signals the workflow when an activity is retried, so that Slipway can show the number of attempts; Temporal itself does not tell
   * workflows about retries. A failed signal never fails the activity.
   */
  async #tellRetry(): Promise<void> {
    const { attempt, activityId, workflowExecution } = this.#context.info;
    if (attempt === 1 || workflowExecution === undefined || !this.#isOfStep()) return;
    try {
      const handle = this.#context.client.workflow.getHandle(workflowExecution.workflowId, workflowExecution.runId);
      await Promise.race([handle.signal(retriedSignal, { attempt, activityId }), sleep(tellMs, undefined, { ref: false })]);
    } catch {
      // A lost retry signal is harmless, because an activity's failure also contains the number of attempts.
    }
  }

  #describe(error: unknown): unknown {
    const { cancellationSignal, cancellationDetails } = this.#context;
    const isLost = this.#hasStoodStill() || cancellationDetails?.workerShutdown === true;
    if (isLost && cancellationDetails?.cancelRequested !== true) {
      return this.#fail(ApplicationFailure.create({ type: workerLostError, message: "Slipway's worker was stopped or asleep" }));
    }
    if (error instanceof CancelledFailure) return error;
    // A cancelled activity can fail with any error. Reports it as cancelled, because Temporal would otherwise retry it.
    return cancellationSignal.aborted ? new CancelledFailure('cancelled') : this.#fail(error);
  }

  #fail(error: unknown): ApplicationFailure {
    const details: FailureDetails = { attempt: this.#context.info.attempt, watchedMs: this.#watchedMs };
    const type = (error instanceof ApplicationFailure ? error.type : undefined) ?? (error instanceof Error ? error.name : 'Error');
    // A step waits for room also where a command fails at once, as with a backup.
    const keepsType = type === 'StoreUnavailableError' || (isFinal(error) && !this.#isOfStep());
    const needsRoom = isDiskFull(error) && !keepsType;
    // An activity without a limit of attempts must succeed some day, and so waits until a person has removed even a final error's cause.
    const givesUp = isFinal(error) && !needsRoom && (this.#context.info.retryPolicy?.maximumAttempts ?? 0) > 0;
    const failure = ApplicationFailure.create({
      type: needsRoom ? workerDiskFullError : type,
      message: scrub(error instanceof Error ? error.message : String(error)).slice(0, maxMessage),
      nonRetryable: error instanceof ApplicationFailure ? (error.nonRetryable ?? false) : givesUp,
      details: [details],
      // Waiting for a provisioner to deliver hosts is normal, so that error is marked benign and Temporal neither logs nor counts it.
      ...(error instanceof HostsOrderedError && { category: 'BENIGN' }),
    });
    failure.stack = '';
    return failure;
  }
}

/** True if a file on the worker's own computer could not be written for lack of room. */
function isDiskFull(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  return ('code' in error && ['ENOSPC', 'EDQUOT', 'EFBIG'].includes(String(error.code))) || isDiskFull(error.cause);
}
