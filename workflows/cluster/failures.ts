import { ActivityFailure, isCancellation, log } from '@temporalio/workflow';
import { isDeleting } from '../../domain/state/operation.ts';
import { endFailure, recordFailure, failurePauseMs } from '../../domain/status/record-failure.ts';
import type { Chore } from '../../domain/state/failure.ts';
import type { ClusterInbox } from './cluster-inbox.ts';
import { toEvidence } from '../details/evidence.ts';
import { blockOperation, withOperation } from '../../domain/state/update-state.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import type { Evidence } from '../../domain/state/evidence.ts';

/**
 * Retries the cluster workflow's background tasks (chores). An error of an activity must not end the workflow: it is shown to
 * users, and the task is retried after increasing pauses.
 */
export class Failures {
  readonly #inbox: ClusterInbox;
  readonly #failures = new Map<Chore, number>();

  constructor(inbox: ClusterInbox) {
    this.#inbox = inbox;
  }

  /**
   * Runs a background task and returns whether it succeeded. A failed activity is recorded; any other error is rethrown and fails only the
   * workflow task.
   */
  async attempt(chore: Chore, work: () => Promise<void>): Promise<boolean> {
    try {
      await work();
    } catch (error) {
      if (!(error instanceof ActivityFailure) || isCancellation(error)) throw error;
      this.#failures.set(chore, (this.#failures.get(chore) ?? 0) + 1);
      const evidence = toEvidence(error, `cluster/${this.#inbox.current().identity.name}: ${chore}`);
      log.warn("the cluster's workflow failed at a task, and retries it", { chore, ...evidence });
      this.#inbox.note((state) => recordFailure(state, { chore, evidence, now: Date.now() }));
      return false;
    }
    this.#failures.delete(chore);
    this.#inbox.note((state) => endFailure(state, chore));
    return true;
  }

  /**
   * Returns the milliseconds until the next retry of a failed background task; undefined if none has failed. This delay does not hold up
   * users' commands.
   */
  recheckMs(): number | undefined {
    const pauses = [...this.#failures.values()].map(failurePauseMs);
    return pauses.length === 0 ? undefined : Math.min(...pauses);
  }
}

/**
 * Blocks the running operations if the store has rejected the cluster's state, so that nothing is created without a record. Saving is
 * retried at the next change. Nothing is undone automatically, because another writer may now own the cluster.
 */
export function blockUnrecorded(
  state: ClusterState,
  { unrecorded, evidence }: { readonly unrecorded: ClusterState; readonly evidence: Evidence },
): ClusterState {
  // Operations that were accepted after the rejected save keep running.
  const refused = state.operations.filter(
    ({ id, phase, verb }) =>
      phase === 'Running' && !isDeleting({ phase, verb }) && unrecorded.operations.some((operation) => operation.id === id),
  );
  return refused.reduce(
    (before, operation) => blockOperation(withOperation(before, { ...operation, onFailure: 'block' }), operation.id, evidence),
    state,
  );
}
