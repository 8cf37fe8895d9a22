import { Context } from '@temporalio/activity';

/** Heartbeat details that `slipway watch` and Temporal's Web UI show for a running activity. */
export type Progress = {
  /** What the activity does now, for example "kubeadm init". */
  readonly phase: string;
  /** Completes "waits for …", so it names a thing: "Node cp-1 to register". */
  readonly waitingFor?: string;
  /** Why the wait goes on, or how far it is. */
  readonly detail?: string;
  /** The last line that the running program has printed. */
  readonly lastLine?: string;
  /** True while a PodDisruptionBudget refuses an eviction of the drain. */
  readonly evictionRefused?: boolean;
};

/** Latest progress of each running activity. The worker's interceptor sends it as heartbeat details. */
const latest = new WeakMap<Context, Progress>();

export function reportProgress(progress: Progress): void {
  latest.set(Context.current(), progress);
}

/** Returns a function that reports each line of a program's output as its last one. Blank lines are ignored. */
export function reportOutput(phase: string): (line: string) => void {
  return (line) => {
    if (line.trim() !== '') reportProgress({ phase, lastLine: line.trim().slice(0, 300) });
  };
}

export function latestProgress(context: Context): Progress | undefined {
  return latest.get(context);
}

/** An activity's signal and start (epoch milliseconds) as the worker's interceptor sees them, which notices when the worker stands still. */
type Guarded = { readonly signal: AbortSignal; readonly startedAt: number };

const guarded = new WeakMap<Context, Guarded>();

export function setGuarded(context: Context, attempt: Guarded): void {
  guarded.set(context, attempt);
}

/** Signal that aborts when the activity is cancelled, its heartbeat is rejected, or the worker shuts down or has stood still. */
export function cancellationSignal(): AbortSignal {
  const context = Context.current();
  return guarded.get(context)?.signal ?? context.cancellationSignal;
}

/** Number of the activity's current attempt, from 1. */
export function currentAttempt(): number {
  return Context.current().info.attempt;
}

/** Input of an activity that runs a durable command on a Machine. */
export type CommandTask = {
  /** Generation of the workflow step, which grows each time the step is restarted. A failed command only runs again in a new generation. */
  readonly generation: number;
  /** Number of times that the workflow has rescheduled this activity after a lost connection or an interruption. Each time, Temporal's attempts restart at 1. */
  readonly retries: number;
};

/**
 * Returns a fencing token that grows with each attempt, so that a Machine can refuse commands from outdated attempts. Each generation of a
 * step has 1000 tokens: ten Temporal attempts for each of 100 retries. Further retries share the last token.
 */
export function attemptGeneration({ generation, retries }: CommandTask): number {
  return generation * 1000 + Math.min(retries * 10 + currentAttempt(), 999);
}

/** The workflow run that started this activity. */
export function currentWorkflow(): { readonly workflowId: string; readonly runId: string } {
  const { workflowExecution } = Context.current().info;
  if (workflowExecution === undefined) throw new Error('this activity was not started by a workflow');
  return workflowExecution;
}

/**
 * Epoch milliseconds at which Temporal scheduled the activity's first attempt, or at which this worker began or woke up if that was later.
 * Timeouts that start here include all attempts, but no time in which Slipway did not run.
 */
export function activityStartedAt(): number {
  const context = Context.current();
  return guarded.get(context)?.startedAt ?? context.info.scheduledTimestampMs;
}
