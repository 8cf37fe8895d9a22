import { ActivityFailure, isCancellation, log } from '@temporalio/workflow';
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
   * Returns true if the background task succeeded. Errors other than failed activities are thrown: they fail the workflow task
   * and not the workflow.
   */
  async attempt(chore: Chore, work: () => Promise<void>): Promise<boolean> {
    try {
      await work();
    } catch (error) {
      if (!(error instanceof ActivityFailure) || isCancellation(error)) throw error;
      this.#failures.set(chore, (this.#failures.get(chore) ?? 0) + 1);
      const evidence = toEvidence(error, `cluster/${this.#inbox.current().identity.name}: ${chore}`);
      log.warn("the cluster's workflow failed at a task, and retries it", { chore, ...evidence });
      this.#inbox.update((state) => recordFailure(state, { chore, evidence, now: Date.now() }));
      return false;
    }
    this.#failures.delete(chore);
    this.#inbox.update((state) => endFailure(state, chore));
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
 * Blocks the running operations after the store has refused to save the cluster's state, so that nothing is created that the store does not
 * know. The next change of the state tries to save again. The operations are not undone automatically, because another writer may own the
 * cluster that would be removed.
 */
export function blockUnrecorded(
  state: ClusterState,
  { unrecorded, evidence }: { readonly unrecorded: ClusterState; readonly evidence: Evidence },
): ClusterState {
  // Blocks only the operations that the refused save contained, not those accepted since.
  const refused = state.operations.filter(
    ({ id, phase, verb }) => phase === 'Running' && verb !== 'delete' && unrecorded.operations.some((operation) => operation.id === id),
  );
  return refused.reduce(
    (before, operation) => blockOperation(withOperation(before, { ...operation, onFailure: 'block' }), operation.id, evidence),
    state,
  );
}
