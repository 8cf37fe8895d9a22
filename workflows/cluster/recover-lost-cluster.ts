import { proxyActivities } from '@temporalio/workflow';
import { defined } from '../../api/defined.ts';
import type { createRecoveryRequestActivities } from '../../activities/entry/recovery-request-activities.ts';
import type { createSeedActivities } from '../../activities/entry/seed-activities.ts';
import { backupSourceOf } from '../../domain/steps/backup-source.ts';
import { refuseLosses } from '../../domain/commands/recover.ts';
import { unreadVolumes } from '../../domain/state/machine-data.ts';
import { decideOverwrite } from '../../domain/recovery/safety-backup.ts';
import { decideRecovery } from '../../domain/recovery/decide-recovery.ts';
import { currentOperation } from '../../domain/state/cluster-state.ts';
import { acceptRecovery } from '../../domain/recovery/accept-recovery.ts';
import { stateOfLostCluster } from '../../domain/recovery/lost-cluster.ts';
import { joinedControlPlanes } from '../../domain/state/machine.ts';
import { backupForRecovery } from '../backup/backup-cluster.ts';
import { transfer } from '../contracts/activity-options.ts';
import type { RecoverLostInput, RecoveryBegun } from '../contracts/backup-contracts.ts';
import { refusal } from '../contracts/refusal.ts';
import { startCluster } from './start-cluster.ts';
import { surveyRecovery } from './survey-recovery.ts';

type Activities = ReturnType<typeof createSeedActivities> & ReturnType<typeof createRecoveryRequestActivities>;
const { seedCluster, settleKeys } = proxyActivities<Activities>(transfer);

/**
 * Recovers a cluster that Temporal, and possibly the store, does not know. Writes the content of the backup to the
 * store, and then starts the cluster workflow in the middle of the recovery.
 */
export async function recoverLostCluster(input: RecoverLostInput): Promise<RecoveryBegun> {
  const { name, uid, backup, actor, reason } = input;
  const { allowDataLoss } = input;
  const { lostData = [], ...lost } = await seedCluster({ name, uid, id: backup.id, ...defined({ allowDataLoss }) });
  const now = Date.now();
  const restorable = { ...backup, desired: lost.desired };
  const found = stateOfLostCluster(lost, { actor, now });
  const survey = await surveyRecovery({
    ...found,
    backup: restorable,
    isLost: true,
    ...defined({ endpoint: input.endpoint }),
    members: joinedControlPlanes(found.machines).length,
  });
  const decision = decideRecovery(found, restorable, survey);
  if (decision.action === 'refuse') throw refusal('Conflict', decision.reasons);
  const unagreed = refuseLosses(decision.losses, allowDataLoss && [unreadVolumes]);
  if (unagreed !== undefined) throw refusal(unagreed.refusal, unagreed.reasons);
  const ofPresent = { cluster: name, uid, actor, of: 'present' } as const;
  const present = input.skipBackup ? {} : await backupForRecovery(ofPresent, backupSourceOf(found));
  const overwrite = decideOverwrite(present, survey);
  if (overwrite.action === 'refuse') throw refusal('Conflict', overwrite.reasons);
  const keys = await settleKeys({ cluster: { name, uid }, id: backup.id, ...defined({ hasOtherKeys: survey.hasOtherKeys }) });
  const changeRequest = {
    actor,
    changes: [
      ...new Set([...input.changes, ...keys.reasons, ...lostData.map((each) => `lost by agreement: ${each}`), ...decision.reasons]),
    ],
    now,
    ...defined({ reason }),
  };
  const state = acceptRecovery(found, { ...restorable, keys }, decision, changeRequest);
  await startCluster({ state, how: 'recovered from a backup', from: `backup ${backup.id}`, actor });
  return { operationId: currentOperation(state)?.id ?? '', present };
}
