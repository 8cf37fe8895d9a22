import type { Owner } from '../../domain/state/owner.ts';
import { currentCaller } from '../actor.ts';
import { changeAfterPlan, type ChangeFlags } from '../change/change-after-plan.ts';
import { findOwnerCluster } from '../temporal/clusters.ts';
import { withTemporal } from '../temporal/session.ts';

export async function restartRollout(owner: Owner, flags: ChangeFlags): Promise<void> {
  await withTemporal(async (session) => {
    const cluster = await findOwnerCluster(session, owner, flags.cluster);
    // The restart is not tied to the hash of the plan that the user saw, because that hash covers the restart's time, which differs.
    return changeAfterPlan(session, { cluster, command: 'restart', request: { owner, ...currentCaller() }, what: 'a restart' }, flags);
  });
}
