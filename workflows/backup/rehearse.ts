import { CancellationScope, log, proxyActivities } from '@temporalio/workflow';
import type { createRehearsalActivities } from '../../activities/entry/rehearsal-activities.ts';
import type { createBackupRequestActivities } from '../../activities/entry/backup-request-activities.ts';
import type { createPlanActivities } from '../../activities/entry/plan-activities.ts';
import { quick, transfer } from '../contracts/activity-options.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { type Rehearsal, versionToRehearse } from '../../domain/rollout/rehearsal.ts';
import { backupCluster } from './backup-cluster.ts';
import { providerOf } from '../../api/provider-name.ts';
import { servingHost } from '../../domain/state/serving-host.ts';
import { waitingTaskQueue } from '../contracts/contracts.ts';
import { settleSafeguards } from '../../domain/commands/settle-safeguards.ts';

type Activities = ReturnType<typeof createRehearsalActivities>;

const { lookUpCluster, deleteBackup } = proxyActivities<
  ReturnType<typeof createPlanActivities> & ReturnType<typeof createBackupRequestActivities>
>(quick);

export function rehearseOn(host: string, task: Parameters<Activities['rehearseUpgrade']>[0]): Promise<Rehearsal> {
  const summary = `${task.desired.name}: rehearsal of ${task.version}`;
  return proxyActivities<Activities>({ ...transfer, taskQueue: waitingTaskQueue(host), summary }).rehearseUpgrade(task);
}

/** Rehearses a manifest without applying it. The backup that it takes is deleted again, because no retention would. */
export async function rehearseManifest({
  desired,
  actor,
}: {
  readonly desired: DesiredCluster;
  readonly actor: string;
}): Promise<Rehearsal> {
  const { name: cluster, controlPlane } = desired;
  const { state } = await lookUpCluster({ name: cluster });
  if (state === undefined) return { version: controlPlane.version, notPossible: 'the cluster does not exist yet' };
  const version = versionToRehearse({ ...state, desired }) ?? controlPlane.version;
  if (providerOf(controlPlane.infrastructure) === 'simulator') return { version, notPossible: 'the cluster is simulated' };
  const { backup } = await backupCluster({ cluster, origin: 'manual', actor, reason: 'for a rehearsal' });
  try {
    return await rehearseOn(servingHost(state), { backup: backup.id, version, desired: settleSafeguards(desired, state.desired) });
  } finally {
    await CancellationScope.nonCancellable(() => deleteBackup({ cluster, id: backup.id })).catch((error: unknown) => {
      log.warn('the backup of a rehearsal could not be deleted', { cluster, id: backup.id, error: String(error) });
    });
  }
}
