import { proxyActivities } from '@temporalio/workflow';
import type { createSurveyActivities } from '../../activities/recovery/survey-activities.ts';
import { defined } from '../../api/defined.ts';
import { quorumOf } from '../../domain/quorum/membership.ts';
import type { RecoverySurvey } from '../../domain/recovery/decide-recovery.ts';
import { type Restorable, atVersions } from '../../domain/recovery/restorable.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { ownersIn } from '../../domain/state/owner.ts';
import { once } from '../contracts/activity-options.ts';
import { hostsOf } from '../contracts/facts-request.ts';
import { refusal } from './cluster-inbox.ts';

const { surveyCluster } = proxyActivities<ReturnType<typeof createSurveyActivities>>({
  ...once,
  retry: { maximumAttempts: 3 },
  summary: 'look at the Machines',
});

export type SurveyInput = Pick<ClusterState, 'identity' | 'allocation'> & {
  readonly backup: Pick<Restorable, 'desired' | 'kubernetesVersion'>;
  /** Number of etcd's members. Undefined: the volumes are not read. */
  readonly members?: number;
};

/** Finds what a recovery of the cluster from this backup would have to work with. */
export async function surveyRecovery({ identity: cluster, allocation, backup, members }: SurveyInput): Promise<RecoverySurvey> {
  if (allocation === undefined) throw refusal('Conflict', [`cluster ${cluster.name} has no Machines yet`]);
  const desired = atVersions(backup.desired, backup.kubernetesVersion);
  const quorum = members === undefined ? undefined : quorumOf(members);
  return surveyCluster({ cluster, allocation, desired, hosts: hostsOf(desired, ownersIn(desired)), ...defined({ quorum }) });
}
