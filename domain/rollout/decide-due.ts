import { describeDateTime } from '../../api/validation/dates.ts';
import { startAutomatic } from '../state/accept-command.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { isStaying } from '../state/machine.ts';
import { lastChange, operationOfOwner } from '../state/operations-of.ts';
import { findDesired, findOwner, ownersIn, type Owner } from '../state/owner.ts';
import { certificateDaysOf, certificatesDueAt, rolloutDatesOf } from './outdated.ts';

type Due = { readonly at: number; readonly why: string; readonly owner: Owner };

/**
 * Returns when rollout.after or expiring certificates next trigger a rollout, or undefined if never. Ignores dates that an earlier
 * operation has handled, and past dates while no rollout may start.
 */
export function nextDue(state: ClusterState, now: number): Due | undefined {
  return dates(state)
    .filter(({ at, owner }) => at > lastChange(state, owner) && (at > now || mayBegin(state, owner)))
    .toSorted((a, b) => a.at - b.at)[0];
}

/**
 * True if an automatic rollout may start for this owner. It waits for unfinished operations on the owner, so that
 * people and remediations come first.
 */
function mayBegin(state: ClusterState, owner: Owner): boolean {
  return state.phase === 'Provisioned' && state.paused === undefined && operationOfOwner(state, owner) === undefined;
}

/** Starts a rollout if rollout.after or a certificate deadline has passed. Its actor is Slipway, because no person issued a command. */
export function beginDue(state: ClusterState, now: number): ClusterState {
  const due = nextDue(state, now);
  if (due === undefined || due.at > now) return state;
  return startAutomatic(state, { verb: 'restart', scope: [due.owner], reason: due.why, now });
}

function dates({ desired, machines }: ClusterState): readonly Due[] {
  return ownersIn(desired).flatMap((owner) => {
    const wanted = findDesired(desired, owner);
    if (wanted?.rollout === undefined) return [];
    const own = machines.filter((machine) => findOwner(desired, machine) === wanted && isStaying(machine));
    const { after, certificatesExpiryDays: days } = rolloutDatesOf(desired, wanted);
    const dated =
      after !== undefined && own.some(({ createdAt }) => createdAt < after)
        ? [{ at: after, why: `${owner.name}: rollout after ${describeDateTime(after)}`, owner }]
        : [];
    if (days === undefined) return dated;
    const expiring = own.map((machine) => ({
      at: certificatesDueAt(machine, days, certificateDaysOf(wanted)),
      why: `${machine.name}: its certificates expire within ${days} days`,
      owner,
    }));
    return [...dated, ...expiring];
  });
}
