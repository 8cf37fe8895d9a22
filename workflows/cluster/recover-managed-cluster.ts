import { CancellationScope, isCancellation, proxyActivities } from '@temporalio/workflow';
import type { HostActivities } from '../../activities/all.ts';
import type { createCommandActivities } from '../../activities/entry/command-activities.ts';
import type { createPlanActivities } from '../../activities/entry/plan-activities.ts';
import type { createRecoveryRequestActivities } from '../../activities/entry/recovery-request-activities.ts';
import { defined } from '../../api/defined.ts';
import { findBackupRefusal } from '../../domain/backup/admit-backup.ts';
import { backupSourceOf } from '../../domain/steps/backup-source.ts';
import { pauseMinutes } from '../../domain/kubeadm/stop-control-plane.ts';
import { toRestorable } from '../../domain/recovery/checked-backup.ts';
import { apiAnswers, decideOverwrite, whyIncomplete } from '../../domain/recovery/safety-backup.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { joinedControlPlanes } from '../../domain/state/machine.ts';
import { isRecovering } from '../../domain/state/recovery.ts';
import { backupForRecovery } from '../backup/backup-cluster.ts';
import { persistent, quick, remote, transferOnce } from '../contracts/activity-options.ts';
import type { RecoverManagedInput, RecoveryBegun } from '../contracts/backup-contracts.ts';
import { hostTaskQueue } from '../contracts/contracts.ts';
import { toEvidence } from '../details/evidence.ts';
import { refusal } from '../contracts/refusal.ts';
import { surveyRecovery } from './survey-recovery.ts';

type Commands = ReturnType<typeof createCommandActivities>;
const { lookUpCluster } = proxyActivities<ReturnType<typeof createPlanActivities>>(persistent);
const { checkBackup, settleKeys } = proxyActivities<ReturnType<typeof createRecoveryRequestActivities>>(transferOnce);
const sending = { ...quick, summary: 'send the recovery' };

/**
 * Begins a recovery that the user has confirmed, for a cluster whose workflow runs. Ends when that workflow has accepted it.
 * @throws ApplicationFailure with the type of the refusal; the cluster then runs as before
 */
export async function recoverManagedCluster(input: RecoverManagedInput): Promise<RecoveryBegun> {
  const { cluster, backup, survivor, skipBackup, request } = input;
  const { state } = await lookUpCluster({ name: cluster.name });
  if (state?.identity.uid !== cluster.uid) throw refusal('NotFound', [`cluster ${cluster.name} was deleted meanwhile`]);
  if (backup === undefined) return move(state, input);

  const answers = apiAnswers(request.survey);
  const hasTried = !answers && (survivor?.backup !== undefined || survivor?.isBeyondSaving === true);
  const present = hasTried ? survivor : skipBackup ? {} : await backupForRecovery({ ...backupOf(input), of: 'present' });
  const { action, reasons } = decideOverwrite(present, request.survey);
  if (action === 'refuse') throw refusal('Conflict', reasons);
  // Reads the volumes again, because the question and the backup can take minutes.
  const { data } = answers ? await surveyRecovery({ ...state, backup, members: 0 }) : {};
  const keys = backup.keys && (await settleKeys({ cluster, id: backup.id }));
  const { operationId } = await proxyActivities<Commands>(sending).sendCommand({
    cluster: cluster.name,
    command: 'recover',
    request: { ...request, backup: { ...backup, ...defined({ keys }) }, survey: { ...request.survey, ...defined({ data }) } },
  });
  return { operationId, ...(!hasTried && { present }) };
}

function backupOf({ cluster, request: { actor, reason } }: RecoverManagedInput) {
  return { cluster: cluster.name, uid: cluster.uid, actor, ...defined({ reason }) };
}

/** Stops the control planes, backs them up, and has that backup restored. Starts them again after any failure. */
async function move(state: ClusterState, input: RecoverManagedInput): Promise<RecoveryBegun> {
  const refused = findBackupRefusal(state);
  if (refused !== undefined) throw refusal('Conflict', [refused]);
  const source = backupSourceOf(state);
  const { identity: cluster, host, machines } = source;
  const pause = (isPaused: boolean): Promise<void> =>
    proxyActivities<HostActivities>({
      ...remote,
      retry: { ...remote.retry, maximumAttempts: 3 },
      taskQueue: hostTaskQueue(host),
      summary: isPaused ? 'stop the control planes' : 'start the control planes',
    }).pauseControlPlanes({ cluster, machines, isPaused });
  // A timer on each Machine ends the pause, in case no worker runs. Writes after that would be missing from the backup.
  const deadline = Date.now() + (pauseMinutes - 2) * 60_000;
  try {
    await pause(true);
    const { backup: taken, problem, ...rest } = await backupForRecovery({ ...backupOf(input), of: 'paused' });
    if (taken === undefined) throw refusal('Conflict', [`the move needs a backup of the present state: ${problem}`]);
    const checked = await checkBackup({ cluster: cluster.name, uid: cluster.uid, id: taken.id });
    const lack =
      Date.now() < deadline
        ? whyIncomplete({ removed: [], ...rest, backup: taken }, joinedControlPlanes(machines).length)
        : 'it took so long that the control planes may have started again';
    if (lack !== undefined) throw refusal('Conflict', [`backup ${taken.id} may lack writes: ${lack}`]);
    const { operationId } = await proxyActivities<Commands>({ ...sending, scheduleToCloseTimeout: '90 seconds' }).sendCommand({
      cluster: cluster.name,
      command: 'recover',
      request: { ...input.request, backup: toRestorable(checked), isComplete: true },
    });
    return { operationId };
  } catch (error) {
    const outcome = await CancellationScope.nonCancellable(() => startAgain(cluster.name, () => pause(false)));
    if (isCancellation(error)) throw error;
    throw refusal('Conflict', [toEvidence(error, 'move').message, outcome]);
  }
}

/** Returns what has become of the stopped control planes. */
async function startAgain(name: string, start: () => Promise<void>): Promise<string> {
  // The cluster may have accepted a recovery although its answer was lost. An old control plane must not run beside the restored one.
  const { state } = await lookUpCluster({ name });
  if (state !== undefined && isRecovering(state)) return 'A recovery has begun all the same, and starts the control planes';
  try {
    await start();
    return 'The control planes were started again';
  } catch (error) {
    return `The control planes start again by themselves within ${pauseMinutes} minutes: ${toEvidence(error, 'start').message}`;
  }
}
