import { setTimeout as delay } from 'node:timers/promises';
import { unfinishedOperations } from '../../domain/state/operations-of.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import type { Observed, ObservedNode } from '../../domain/state/observation.ts';
import { describeOwner, type Owner } from '../../domain/state/owner.ts';
import { nextForCancelled, waysOutOf } from '../../domain/status/ways-out.ts';
import { OperationBlockedError, OperationCancelledError, TimeoutError } from '../errors.ts';
import { Patience, type Silence } from '../follow/silence.ts';
import { selectShown, type ShownRollout } from '../views/shown-rollout.ts';

const POLL_MS = 1_000;
/** Milliseconds after which Nodes are observed again, because they can change without a change of the cluster's state. */
const LOOK_AGAIN_MS = 5_000;

export type StatusView = { show(shown: ShownRollout): void; silent(silence: Silence): void; end(): void };

export type StatusRequest = {
  readonly cluster: string;
  /** KubeadmControlPlane or MachineDeployment whose rollout is shown; undefined: all of the cluster. */
  readonly owner?: Owner;
  readonly look: () => Promise<ClusterState>;
  readonly observe: (state: ClusterState) => Promise<Observed<readonly ObservedNode[]>>;
  /**
   * Returns whether any worker polls Temporal.
   * @throws TemporalUnreachableError
   */
  readonly hasWorker: () => Promise<boolean>;
  readonly view: StatusView;
  readonly timeoutMs?: number;
  readonly pollMs?: number;
  /** Signal that is aborted when the user presses Ctrl-C. */
  readonly signal: AbortSignal;
};

/**
 * Shows a rollout until it is complete.
 * @throws the signal's reason if the user detaches; TimeoutError; TemporalUnreachableError; OperationBlockedError or
 * OperationCancelledError if the rollout does not continue by itself
 */
export async function followStatus(request: StatusRequest): Promise<ShownRollout> {
  const { look, observe, hasWorker, owner, view, timeoutMs, pollMs = POLL_MS, signal } = request;
  const startedAt = Date.now();
  const patience = new Patience(hasWorker);
  let seen: { readonly version: number; readonly at: number; readonly nodes: Observed<readonly ObservedNode[]> } | undefined;
  for (;;) {
    signal.throwIfAborted();
    if (timeoutMs !== undefined && Date.now() - startedAt > timeoutMs) throw timedOut(request);
    try {
      const state = await look();
      if (seen?.version !== state.version || Date.now() - seen.at > LOOK_AGAIN_MS) {
        seen = { version: state.version, nodes: await observe(state), at: Date.now() };
      }
      patience.answered();
      const shown = selectShown(state, seen.nodes, owner);
      view.show(shown);
      if (shown.complete) return shown;
      refuseStopped(state);
    } catch (error) {
      view.silent(await patience.endure(error));
    }
    // Ctrl-C ends the delay between polls early; the next iteration then throws.
    await delay(pollMs, undefined, { signal }).catch(() => undefined);
  }
}

function refuseStopped(state: ClusterState): void {
  // Only a Blocked or cancelled operation is reported as an error, because a running one may still complete the rollout.
  const operation = unfinishedOperations(state).find(({ phase }) => phase !== 'Running');
  const cluster = state.identity.name;
  if (operation?.phase === 'Blocked') {
    const evidence = operation.evidence === undefined ? {} : { where: operation.evidence.at, evidence: operation.evidence.message };
    throw new OperationBlockedError({
      what: `the rollout is not complete, and ${operation.id} is Blocked`,
      ...evidence,
      unchanged: 'finished steps stay; no new step is started',
      next: [`slipway describe cluster ${cluster}`, ...waysOutOf(state, operation)],
    });
  }
  if (operation?.phase === 'Cancelled' || operation?.phase === 'Failed') {
    throw new OperationCancelledError({
      what: `the rollout is not complete, and ${operation.id} is ${operation.phase}, so it does not continue by itself`,
      unchanged: 'what exists stays',
      next: nextForCancelled(state, operation),
    });
  }
}

function timedOut({ cluster, owner }: StatusRequest): TimeoutError {
  return new TimeoutError({
    what: `the rollout of ${owner === undefined ? `cluster ${cluster}` : describeOwner(owner)} is not complete within --timeout`,
    unchanged: 'the work continues',
    next: [`slipway describe cluster ${cluster}`],
  });
}
