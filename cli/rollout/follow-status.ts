import { OperationBlockedError, OperationCancelledError } from '../../client/errors.ts';
import type { Silence } from '../../client/follow/patience.ts';
import { poll, type Polling } from '../../client/follow/poll.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import type { Observed, ObservedNode } from '../../domain/state/observation.ts';
import { unfinishedOperations } from '../../domain/state/operations-of.ts';
import { describeOwner, type Owner } from '../../domain/state/owner.ts';
import { nextForCancelled, waysOutOf } from '../../domain/status/ways-out.ts';
import { selectShown, type ShownRollout } from '../views/rollout-view.ts';

const POLL_MS = 1_000;
/** Milliseconds after which Nodes are observed again, because they can change without a change of the cluster's state. */
const LOOK_AGAIN_MS = 5_000;

export type StatusView = { show(shown: ShownRollout): void; silent(silence: Silence): void; end(): void };

export type StatusRequest = Polling & {
  readonly cluster: string;
  /** KubeadmControlPlane or MachineDeployment whose rollout is shown; undefined: the rollouts of the whole cluster. */
  readonly owner?: Owner | undefined;
  readonly look: () => Promise<ClusterState>;
  readonly observe: (state: ClusterState) => Promise<Observed<readonly ObservedNode[]>>;
  readonly view: StatusView;
};

/**
 * Shows a rollout until it is complete.
 * @throws TimeoutError; TemporalUnreachableError; OperationBlockedError or OperationCancelledError if the rollout has stopped; the
 * signal's reason on Ctrl-C
 */
export async function followStatus(request: StatusRequest): Promise<ShownRollout> {
  const { cluster, owner, look, observe, view, pollMs = POLL_MS } = request;
  let seen: { readonly version: number; readonly at: number; readonly nodes: Observed<readonly ObservedNode[]> } | undefined;
  return poll<ShownRollout>(request, {
    once: async () => {
      const state = await look();
      if (seen?.version !== state.version || Date.now() - seen.at > LOOK_AGAIN_MS) {
        seen = { version: state.version, nodes: await observe(state), at: Date.now() };
      }
      const shown = selectShown(state, seen.nodes, owner);
      view.show(shown);
      if (shown.complete) return shown;
      refuseStopped(state);
      return undefined;
    },
    pauseMs: () => pollMs,
    silent: (silence) => view.silent(silence),
    timedOut: {
      what: `the rollout of ${owner === undefined ? `cluster ${cluster}` : describeOwner(owner)} is not complete within --timeout`,
      unchanged: 'the work continues',
      next: [`slipway describe cluster ${cluster}`],
    },
  });
}

function refuseStopped(state: ClusterState): void {
  // Fails only if the rollout's operation is Blocked or cancelled, because a running operation may still complete the rollout.
  const operation = unfinishedOperations(state).find(({ phase }) => phase !== 'Running');
  const cluster = state.identity.name;
  if (operation?.phase === 'Blocked') {
    throw new OperationBlockedError({
      what: `the rollout is not complete, and ${operation.id} is Blocked`,
      where: operation.evidence?.at,
      evidence: operation.evidence?.message,
      unchanged: 'finished steps are kept; no new step starts until you decide',
      next: [`slipway describe cluster ${cluster}`, ...waysOutOf(state, operation)],
    });
  }
  if (operation?.phase === 'Cancelled' || operation?.phase === 'Failed') {
    throw new OperationCancelledError({
      what: `the rollout is not complete, and ${operation.id} is ${operation.phase}, so it does not continue by itself`,
      unchanged: 'Machines that already exist are kept',
      next: nextForCancelled(state, operation),
    });
  }
}
