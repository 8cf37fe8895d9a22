import { Context } from '@temporalio/activity';

/**
 * Runs `work` with a signal that aborts before Temporal could begin the activity's next attempt. The SDK cancels an attempt only when
 * Temporal tells it to, so on a worker that is cut off from Temporal it would go on beside the next one.
 */
export async function whileSoleAttempt<Result>(work: (signal: AbortSignal) => Promise<Result>): Promise<Result> {
  const context = Context.current();
  const { taskToken, heartbeatTimeoutMs = 0 } = context.info;
  if (heartbeatTimeoutMs === 0) throw new Error('an activity without a heartbeat timeout cannot know that it runs alone');
  const cutOff = new AbortController();
  const watchdog = setTimeout(() => cutOff.abort(new Error('this worker is cut off from Temporal')), (heartbeatTimeoutMs * 2) / 3);
  // Unlike the context's heartbeat, the client's says whether Temporal has received it. A failure only leaves the watchdog running.
  const confirm = (): Promise<unknown> =>
    context.client.activity.heartbeat(taskToken).then(
      () => watchdog.refresh(),
      () => undefined,
    );
  const confirming = setInterval(() => void confirm(), heartbeatTimeoutMs / 6);
  try {
    return await work(AbortSignal.any([context.cancellationSignal, cutOff.signal]));
  } finally {
    clearInterval(confirming);
    clearTimeout(watchdog);
  }
}
