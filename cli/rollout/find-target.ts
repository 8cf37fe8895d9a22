import type { Owner } from '../../domain/state/owner.ts';
import type { RolloutTarget } from '../arguments/owner-argument.ts';
import { findOwnerCluster } from '../temporal/clusters.ts';
import type { TemporalSession } from '../temporal/session.ts';

/**
 * Returns the cluster that a command is about, and the owner; without an owner, the command is about the whole cluster.
 * @throws NotFoundError
 * UsageError
 */
export async function findTarget(
  session: TemporalSession,
  target: RolloutTarget,
  cluster: string | undefined,
): Promise<{ readonly cluster: string; readonly owner?: Owner }> {
  if ('cluster' in target) return { cluster: target.cluster };
  return { cluster: await findOwnerCluster(session, target.owner, cluster), owner: target.owner };
}
