import type { ClusterState } from '../state/cluster-state.ts';
import { cancelOf } from '../state/operations-of.ts';
import { findDesired, ownersIn } from '../state/owner.ts';
import { behindTemplate } from './rollout-turn.ts';

/** Returns a warning for each cancelled rollout that goes on after a command, as when a manifest still has its template. */
export function warnOfContinuedCancels(before: ClusterState, after: ClusterState): readonly string[] {
  const continued = ownersIn(after.desired).flatMap((owner) => {
    const cancelled = cancelOf(before, owner);
    if (cancelled === undefined || cancelOf(after, owner) !== undefined) return [];
    const [then, now] = [before, after].map((state) => {
      const wanted = findDesired(state.desired, owner);
      return wanted && behindTemplate(state, wanted);
    });
    return [...(then?.keys() ?? [])].some((machine) => now?.has(machine)) ? [cancelled] : [];
  });
  return [...new Set(continued)].map(
    ({ id, cancelled }) => `this continues operation ${id}, which ${cancelled?.actor ?? 'somebody'} cancelled`,
  );
}
