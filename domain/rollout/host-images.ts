import type { ClusterState } from '../state/cluster-state.ts';
import { isStaying, type Machine } from '../state/machine.ts';
import { hasStage } from '../state/operation-kinds.ts';
import type { Operation } from '../state/operation.ts';
import { operationOfOwner } from '../state/operations-of.ts';
import { findOwner, ownerOf } from '../state/owner.ts';
import { touchesOwner } from '../state/scope.ts';

/** A Machine whose host should run the image `commit` and is not known to. */
export type ImageUpdate = { readonly machine: Machine; readonly commit: string };

const rank = ({ role, hostImage }: Machine): number => (role === 'worker' ? 0 : 2) + (hostImage === undefined ? 0 : 1);

/** Returns all outstanding updates of hosts' images in their order: workers first, and among them those whose update has begun. */
export function listImageUpdates({ desired, machines }: ClusterState): readonly ImageUpdate[] {
  return machines
    .flatMap((machine) => {
      const commit = findOwner(desired, machine)?.hostImage?.commit;
      return commit === undefined || commit === machine.hostImage || !isStaying(machine) ? [] : [{ machine, commit }];
    })
    .toSorted((a, b) => rank(a.machine) - rank(b.machine));
}

/**
 * Returns the next update that an operation makes. A rollout updates all Machines of its owners, and other operations only those that they
 * have made. An image that has failed on a host goes to no other host until a rollout has succeeded with it there.
 */
export function nextImageUpdate(state: ClusterState, operation: Operation): ImageUpdate | undefined {
  const updates = listImageUpdates(state);
  const failed = updates.filter(({ machine, commit }) => machine.failedImage === commit);
  const updatesAll = hasStage(operation, 'images of all hosts');
  return updates.find((update) => {
    const { machine, commit } = update;
    const owner = ownerOf(machine);
    if (!touchesOwner(operation.scope, owner) || operationOfOwner(state, owner)?.id !== operation.id) return false;
    if (!updatesAll && !isMadeBy(operation, machine)) return false;
    return failed.includes(update) || failed.every((other) => other.commit !== commit);
  });
}

export function isMadeBy({ startedAt }: Operation, { createdAt }: Machine): boolean {
  return createdAt >= startedAt;
}
