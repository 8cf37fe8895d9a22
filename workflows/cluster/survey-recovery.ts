import { isCancellation, proxyActivities } from '@temporalio/workflow';
import type { createPlanActivities } from '../../activities/entry/plan-activities.ts';
import type { createSurveyActivities } from '../../activities/entry/survey-activities.ts';
import { defined } from '../../api/defined.ts';
import type { RecoveryOutlook } from '../../domain/backup/backup-health.ts';
import { quorumOf } from '../../domain/quorum/membership.ts';
import { type RecoverySurvey, decideRecovery } from '../../domain/recovery/decide-recovery.ts';
import { type Restorable, atVersions } from '../../domain/recovery/restorable.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { ownersIn } from '../../domain/state/owner.ts';
import type { Recovery } from '../../domain/state/recovery.ts';
import { once } from '../contracts/activity-options.ts';
import { hostsOf } from '../contracts/facts-request.ts';
import { toEvidence } from '../details/evidence.ts';
import { refusal } from '../contracts/refusal.ts';
import type { NewAddresses } from '../../domain/recovery/moved-hosts.ts';

type Activities = ReturnType<typeof createSurveyActivities> & ReturnType<typeof createPlanActivities>;

const patiently = proxyActivities<Activities>({ ...once, retry: { maximumAttempts: 3 }, summary: 'look at the Machines' });
/** For commands that have another answer to give, and must not wait long for this one. */
const briefly = proxyActivities<Activities>({ ...once, scheduleToCloseTimeout: '12 seconds' });

export type SurveyInput = Pick<ClusterState, 'identity' | 'allocation'> &
  Pick<NewAddresses, 'endpoint'> & {
    readonly backup: Pick<Restorable, 'desired' | 'kubernetesVersion'>;
    /** Number of etcd's members. Undefined: the volumes are not read. */
    readonly members?: number;
    /** True if the store has its keys from a backup, so that they may be older than the Machines'. */
    readonly isLost?: true;
  };

/** Finds what a recovery of the cluster from this backup would have to work with. */
export async function surveyRecovery(input: SurveyInput): Promise<RecoverySurvey> {
  return patiently.surveyCluster(surveyRequest(input));
}

/** Returns what would keep the cluster, as it stands, from being recovered from this backup. Empty if it is not managed here. */
export async function judgeRecovery(name: string, backup: Recovery['backup']): Promise<RecoveryOutlook> {
  try {
    const { state } = await briefly.lookUpCluster({ name });
    if (state?.allocation === undefined) return {};
    const restorable = { ...backup, desired: state.desired };
    const { action, reasons } = decideRecovery(
      state,
      restorable,
      await briefly.surveyCluster(surveyRequest({ ...state, backup: restorable })),
    );
    return action === 'refuse' ? { obstacles: reasons } : {};
  } catch (error) {
    if (isCancellation(error)) throw error;
    return { notJudged: toEvidence(error, name).message };
  }
}

function surveyRequest({
  identity: cluster,
  allocation,
  backup,
  members,
  endpoint,
  isLost,
}: SurveyInput): Parameters<Activities['surveyCluster']>[0] {
  if (allocation === undefined) throw refusal('Conflict', [`cluster ${cluster.name} has no Machines yet`]);
  const desired = atVersions(backup.desired, backup.kubernetesVersion);
  const quorum = members === undefined ? undefined : quorumOf(members);
  return {
    cluster,
    allocation,
    desired,
    hosts: hostsOf({ desired, allocation }, ownersIn(desired)),
    ...defined({ quorum, endpoint, isLost }),
  };
}
