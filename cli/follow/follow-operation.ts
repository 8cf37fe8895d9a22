import { setTimeout as delay } from 'node:timers/promises';
import type { Operation } from '../../domain/state/operation.ts';
import type { ClusterWorkflowResult } from '../../workflows/contracts/contracts.ts';
import { NotFoundError, TimeoutError } from '../errors.ts';
import type { Progress } from './progress.ts';
import { Patience } from './silence.ts';
import type { ProgressView } from './views.ts';

const POLL_MS = 500;
/**
 * Milliseconds to wait between polls, for each running step. Every poll queries all running steps, so clusters with
 * many are polled less often.
 */
const POLL_MS_PER_STEP = 150;
const POLL_MAX_MS = 2_000;
/** Longest time that a cluster's workflow may take to close after its delete operation has ended. */
const CLOSING_MAX_MS = 15_000;

export type Followed =
  /** The operation has ended, or is Blocked and needs the user's decision. */
  | { readonly kind: 'rested'; readonly operation: Operation; readonly progress: Progress }
  /** The cluster's workflow has ended. */
  | { readonly kind: 'closed'; readonly outcome: Outcome; readonly last: Progress | undefined };

export type Outcome = ClusterWorkflowResult['outcome'];

export type FollowRequest = {
  readonly cluster: string;
  readonly operationId: string;
  readonly view: ProgressView;
  /**
   * Fetches the current state.
   * @throws NotFoundError if the cluster's workflow has ended
   */
  readonly look: (before: Progress | undefined) => Promise<Progress>;
  /**
   * Returns whether any worker polls Temporal.
   * @throws TemporalUnreachableError
   */
  readonly hasWorker: () => Promise<boolean>;
  /** Returns how the cluster's workflow ended, and its last state if that can still be read. */
  readonly readEnd: (last: Progress | undefined) => Promise<{ readonly outcome: Outcome; readonly last: Progress | undefined }>;
  readonly timeoutMs?: number;
  /** Shortest time between two polls, in milliseconds. */
  readonly pollMs?: number;
  /** Signal that is aborted when the user presses Ctrl-C. */
  readonly signal: AbortSignal;
};

/**
 * Polls a cluster until an operation has ended or is Blocked. Continues while no worker runs, because the operation
 * then only pauses.
 * @throws the signal's reason if the user detaches; TimeoutError; TemporalUnreachableError if the server is unreachable
 * for longer than a restart takes
 */
export async function followOperation(request: FollowRequest): Promise<Followed> {
  const { operationId, view, look, readEnd, hasWorker, timeoutMs, pollMs = POLL_MS, signal } = request;
  const startedAt = Date.now();
  let last: Progress | undefined;
  const patience = new Patience(hasWorker);
  let restedAt: number | undefined;
  for (;;) {
    signal.throwIfAborted();
    if (timeoutMs !== undefined && Date.now() - startedAt > timeoutMs) throw timedOut(request);
    try {
      const progress = await look(last);
      patience.answered();
      if (last !== undefined && last.state.identity.uid !== progress.state.identity.uid) {
        return { kind: 'closed', outcome: 'deleted', last };
      }
      last = progress;
      view.show(progress);
      const operation = progress.state.operations.find(({ id }) => id === operationId);
      if (operation !== undefined && isAtRest(operation)) {
        restedAt ??= Date.now();
        if (!endsCluster(operation) || Date.now() - restedAt > CLOSING_MAX_MS) return { kind: 'rested', operation, progress };
      }
    } catch (error) {
      if (error instanceof NotFoundError) return { kind: 'closed', ...(await readEnd(last)) };
      view.silent(await patience.endure(error));
    }
    const running = last?.state.steps.filter((step) => step.state === 'Running').length ?? 0;
    const pause = Math.min(POLL_MAX_MS, Math.max(pollMs, running * POLL_MS_PER_STEP));
    // Ctrl-C ends the delay between polls early; the next iteration then throws.
    await delay(pause, undefined, { signal }).catch(() => undefined);
  }
}

function isAtRest({ phase }: Operation): boolean {
  return phase !== 'Running' && phase !== 'Cancelling' && phase !== 'Undoing';
}

/** Returns whether the cluster's workflow ends after this operation. Until then its name cannot be used again. */
function endsCluster({ verb, phase }: Operation): boolean {
  return phase === 'Undone' || (verb === 'delete' && phase === 'Succeeded');
}

function timedOut({ cluster, operationId }: FollowRequest): TimeoutError {
  return new TimeoutError({
    what: `${operationId} has not ended within --timeout`,
    unchanged: 'the work continues',
    next: [`slipway watch cluster ${cluster}`, `slipway cancel ${operationId}`],
  });
}
