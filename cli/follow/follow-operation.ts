import { hasRank } from '../../domain/state/operation-kinds.ts';
import { type Operation, isAtWork, mayBeCancelled } from '../../domain/state/operation.ts';
import { NotFoundError, onlyFor } from '../../client/errors.ts';
import { poll, type Polling } from '../../client/follow/poll.ts';
import type { Progress } from '../../client/follow/progress.ts';
import type { ProgressView } from './views.ts';
import type { Closed } from '../../client/follow/read-end.ts';

const POLL_MS = 500;
/** Milliseconds of poll interval per running step. Each poll queries every running step, so busy clusters are polled less often. */
const POLL_MS_PER_STEP = 150;
const POLL_MAX_MS = 2_000;
/** Longest time that a cluster's workflow may take to close after its delete operation has ended. */
const CLOSING_MAX_MS = 15_000;

export type Followed =
  /** The operation has ended, or is Blocked and needs the user's decision. */
  | { readonly kind: 'rested'; readonly operation: Operation; readonly progress: Progress }
  /** The cluster's workflow has ended. */
  | ({ readonly kind: 'closed' } & Closed);

export type FollowRequest = Polling & {
  readonly cluster: string;
  readonly operationId: string;
  readonly view: ProgressView;
  /**
   * Fetches the current state of the cluster and of its running steps.
   * @throws NotFoundError if the cluster's workflow has ended
   */
  readonly look: (before: Progress | undefined) => Promise<Progress>;
  readonly readEnd: (last: Progress | undefined) => Promise<Closed>;
};

/**
 * Polls a cluster until an operation has ended or is Blocked.
 * @throws TimeoutError; TemporalUnreachableError; DetachedError on Ctrl-C
 */
export async function followOperation(request: FollowRequest): Promise<Followed> {
  const { cluster, operationId, view, look, readEnd, pollMs = POLL_MS } = request;
  let last: Progress | undefined;
  let restedAt: number | undefined;
  return poll<Followed>(request, {
    once: async () => {
      const progress = await look(last).catch(onlyFor(NotFoundError, () => undefined));
      if (progress === undefined) return { kind: 'closed', ...(await readEnd(last)) };
      if (last !== undefined && last.state.identity.uid !== progress.state.identity.uid) {
        return { kind: 'closed', outcome: 'deleted', last };
      }
      last = progress;
      view.show(progress);
      const operation = progress.state.operations.find(({ id }) => id === operationId);
      if (operation === undefined || isAtWork(operation)) return undefined;
      restedAt ??= Date.now();
      return !endsCluster(operation) || Date.now() - restedAt > CLOSING_MAX_MS ? { kind: 'rested', operation, progress } : undefined;
    },
    pauseMs: () => {
      const running = last?.state.steps.filter((step) => step.state === 'Running').length ?? 0;
      return Math.min(POLL_MAX_MS, Math.max(pollMs, running * POLL_MS_PER_STEP));
    },
    silent: (silence) => view.silent(silence),
    timedOut: {
      what: `${operationId} has not ended within --timeout`,
      unchanged: 'the work continues',
      next: [`slipway watch cluster ${cluster}`, ...(mayBeCancelled(operationId) ? [`slipway cancel ${operationId}`] : [])],
    },
  });
}

/** Returns whether the operation removed the cluster, so that the cluster workflow is about to close and free the cluster's name. */
function endsCluster({ verb, phase }: Operation): boolean {
  return phase === 'Undone' || (hasRank({ verb }, 'deletion') && phase === 'Succeeded');
}
