import { findOwnerCluster } from '../../client/temporal/clusters.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import type { Owner } from '../../domain/state/owner.ts';
import type { RolloutTarget } from '../arguments/owner-argument.ts';

/**
 * Returns the cluster that a rollout command acts on, and the KubeadmControlPlane or MachineDeployment if the command names one.
 * @throws NotFoundError; UsageError if the name exists in several clusters
 */
export async function findTarget(
  session: TemporalSession,
  target: RolloutTarget,
  cluster: string | undefined,
): Promise<{ readonly cluster: string; readonly owner?: Owner }> {
  if ('cluster' in target) return { cluster: target.cluster };
  return { cluster: await findOwnerCluster(session, target.owner, cluster), owner: target.owner };
}
