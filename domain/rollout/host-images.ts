import type { ClusterState } from '../state/cluster-state.ts';
import { isStaying, type Machine } from '../state/machine.ts';
import { hasStage } from '../state/operation-kinds.ts';
import type { Operation } from '../state/operation.ts';
import { operationOfOwner } from '../state/operations-of.ts';
import { findOwner, ownerOf } from '../state/owner.ts';
import { touchesOwner } from '../state/scope.ts';
import { describeRuntime } from '../../api/runtime.ts';

/** An outstanding update of a Machine's host. `brings` is the wanted image's commit, or the wanted runtime from `describeRuntime`. */
export type ImageUpdate = { readonly machine: Machine; readonly kind: 'UpdateImage' | 'UpdateRuntime'; readonly brings: string };

/** What a Machine records as its runtime from the start of an update until that has succeeded. */
export const unknownRuntime = 'unknown';

const hasBegun = ({ machine, kind }: ImageUpdate): boolean =>
  kind === 'UpdateImage' ? machine.hostImage === undefined : machine.runtime === unknownRuntime;
const rank = (update: ImageUpdate): number =>
  (update.machine.role === 'worker' ? 0 : 2) + (hasBegun(update) ? 0 : update.machine.runsSlipway ? 4 : 1);

/**
 * Returns all outstanding updates of hosts: workers before control planes, and in each role those that have begun first. Slipway's own
 * host comes last unless its update has begun.
 */
export function listImageUpdates({ desired, machines }: ClusterState): readonly ImageUpdate[] {
  const runtime = describeRuntime(desired.runtime);
  return machines
    .flatMap((machine): readonly ImageUpdate[] => {
      const commit = findOwner(desired, machine)?.hostImage?.commit;
      if (!isStaying(machine)) return [];
      if (commit !== undefined && commit !== machine.hostImage) return [{ machine, kind: 'UpdateImage', brings: commit }];
      const isCurrent = machine.infrastructure.ssh === undefined || runtime === (machine.runtime ?? '');
      return isCurrent ? [] : [{ machine, kind: 'UpdateRuntime', brings: runtime }];
    })
    .toSorted((a, b) => rank(a) - rank(b));
}

/**
 * Returns the next update that an operation makes. A rollout updates all Machines of its owners, and other operations only those that they
 * have made. An image that has failed on a host goes to no other host until a rollout has succeeded with it there.
 */
export function nextImageUpdate(state: ClusterState, operation: Operation): ImageUpdate | undefined {
  const updates = listImageUpdates(state);
  const failed = updates.filter(({ machine, brings }) => machine.failedImage === brings);
  const updatesAll = hasStage(operation, 'images of all hosts');
  return updates.find((update) => {
    const { machine, brings } = update;
    const owner = ownerOf(machine);
    if (!touchesOwner(operation.scope, owner) || operationOfOwner(state, owner)?.id !== operation.id) return false;
    if (!updatesAll && !isMadeBy(operation, machine)) return false;
    return failed.includes(update) || failed.every((other) => other.brings !== brings);
  });
}

export function isMadeBy({ startedAt }: Operation, { createdAt }: Machine): boolean {
  return createdAt >= startedAt;
}
