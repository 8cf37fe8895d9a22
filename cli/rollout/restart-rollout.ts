import type { Owner } from '../../domain/state/owner.ts';
import { currentCaller } from '../actor.ts';
import { changeAfterPlan, type ChangeFlags } from '../change/change-after-plan.ts';
import { findOwnerCluster } from '../temporal/clusters.ts';
import { withTemporal } from '../temporal/session.ts';

export async function restartRollout(owner: Owner, flags: ChangeFlags): Promise<void> {
  await withTemporal(async (session) => {
    const cluster = await findOwnerCluster(session, owner, flags.cluster);
    // The plan's hash is not checked, because it contains the time at which the plan was made, and the restart has a
    // later one.
    return changeAfterPlan(session, { cluster, command: 'restart', request: { owner, ...currentCaller() }, what: 'a restart' }, flags);
  });
}
