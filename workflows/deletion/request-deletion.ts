import { ActivityFailure, isCancellation, proxyActivities } from '@temporalio/workflow';
import type { HostActivities } from '../../activities/all.ts';
import type { createCommandActivities } from '../../activities/entry/command-activities.ts';
import type { createObserveActivities } from '../../activities/entry/observe-activities.ts';
import type { createPlanActivities } from '../../activities/entry/plan-activities.ts';
import { defined } from '../../api/defined.ts';
import { abilitiesOf } from '../../api/provider-abilities.ts';
import { auditLogPaths } from '../../domain/backup/audit-log.ts';
import type { Caller, CommandAccepted } from '../../domain/commands/command.ts';
import { type BackupFailure, type DeletionAgreement, decideDeletion, decideWithoutBackup } from '../../domain/loss/decide-deletion.ts';
import { type ClusterDeletion, describeLeftBehind } from '../../domain/loss/with-cluster.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { joinedControlPlanes } from '../../domain/state/machine.ts';
import { servingHost } from '../../domain/state/serving-host.ts';
import { unknownObservation } from '../../domain/state/observation.ts';
import { backupCluster } from '../backup/backup-cluster.ts';
import { refusal } from '../contracts/refusal.ts';
import { interactive, quick, remote } from '../contracts/activity-options.ts';
import { controlTaskQueue as taskQueue, hostTaskQueue } from '../contracts/contracts.ts';
import { toEvidence } from '../details/evidence.ts';

const { sendCommand } = proxyActivities<ReturnType<typeof createCommandActivities>>({ ...quick, summary: 'send the deletion' });
const { lookUpCluster } = proxyActivities<ReturnType<typeof createPlanActivities>>({ ...quick, taskQueue });
const { observeCluster } = proxyActivities<ReturnType<typeof createObserveActivities>>({ ...interactive, taskQueue });

type Target = Pick<ClusterIdentity, 'name' | 'uid'>;

/** What a deletion leaves: the ID of the last backup or why there is none, and the volumes that a cloud keeps. */
type Remains = { readonly backup?: string; readonly noBackup?: string; readonly left: readonly string[] };

/**
 * Deletes a cluster once its data is given up and its last backup is complete. Ends when the cluster's workflow has accepted the deletion.
 * @throws ApplicationFailure with the type of the refusal; the cluster and its operations are then unchanged
 */
export async function requestDeletion(
  input: Caller & DeletionAgreement & { readonly cluster: Target },
): Promise<CommandAccepted & Remains> {
  const { cluster, skipBackup: _skipBackup, ...caller } = input;
  const remains = await prepareDeletion(cluster, input);
  const notes = [...(remains.backup === undefined ? [] : [`its last backup is ${remains.backup}`]), ...remains.left.slice(0, 100)];
  return { ...(await sendCommand({ cluster: cluster.name, command: 'delete', request: { ...caller, prepared: notes } })), ...remains };
}

/**
 * Checks what the deletion of a cluster would destroy, and takes its last backup.
 * @throws ApplicationFailure if the cluster must stay
 */
export async function prepareDeletion(cluster: Target, agreement: Pick<Caller, 'actor'> & DeletionAgreement): Promise<Remains> {
  const check = async () => {
    const deletion = await observeDeletion(cluster);
    const { action, reasons, next } = decideDeletion(deletion, agreement);
    if (action === 'refuse') throw refusal('Conflict', reasons, next);
    return { deletion, action, left: describeLeftBehind(deletion) };
  };
  const before = await check();
  if (before.action === 'delete') return { left: before.left };
  const [taken, unsaved] = await Promise.all([takeLastBackup(cluster, agreement.actor), saveAuditLogs(before.deletion.state)]);
  // A backup can take minutes, in which somebody may bind a volume or protect the cluster.
  const { deletion, left } = await check();
  const failure = typeof taken === 'string' ? unsaved : taken;
  if (failure === undefined) return { left, ...(typeof taken === 'string' && { backup: taken }) };
  const { action, reasons, next } = decideWithoutBackup(deletion, failure);
  if (action === 'refuse') throw refusal('Conflict', reasons, next);
  return { left, ...defined({ noBackup: reasons[0] }) };
}

async function observeDeletion({ name, uid }: Target): Promise<ClusterDeletion> {
  const { state } = await lookUpCluster({ name });
  if (state?.identity.uid !== uid) throw refusal('NotFound', [`cluster ${name} was deleted meanwhile`]);
  const { identity, allocation, phase } = state;
  if (allocation === undefined || phase === 'Deleting') return { state, observation: unknownObservation('it is not running', Date.now()) };
  const observation = await observeCluster({ cluster: { identity, allocation }, data: true, volumes: true }).catch((error: unknown) => {
    if (isCancellation(error)) throw error;
    return unknownObservation(toEvidence(error, 'observation').message, Date.now());
  });
  return { state, observation };
}

/** Returns the failure if the log of a control plane that answers could not be saved. */
async function saveAuditLogs(state: ClusterState): Promise<BackupFailure | undefined> {
  const { identity: cluster, desired, machines } = state;
  if (!abilitiesOf(desired.controlPlane.infrastructure).hasShell) return undefined;
  const retry = { ...remote.retry, maximumAttempts: 3 };
  const { saveAuditLog } = proxyActivities<HostActivities>({ ...remote, retry, taskQueue: hostTaskQueue(servingHost(state)) });
  try {
    await Promise.all(joinedControlPlanes(machines).map((machine) => saveAuditLog({ cluster, machine, paths: auditLogPaths(desired) })));
    return undefined;
  } catch (error) {
    if (isCancellation(error)) throw error;
    return { message: toEvidence(error, 'audit log').message, hadSnapshot: true };
  }
}

/** Returns the backup's ID, or why it has failed. */
async function takeLastBackup({ name: cluster, uid }: Target, actor: string): Promise<string | BackupFailure> {
  const reason = 'before the cluster is deleted';
  try {
    return (await backupCluster({ cluster, uid, origin: 'manual', withoutMajority: 'also', isLast: true, actor, reason })).backup.id;
  } catch (error) {
    if (isCancellation(error)) throw error;
    const hadSnapshot = error instanceof ActivityFailure && error.activityType === 'uploadBackup';
    return { message: toEvidence(error, 'backup').message, hadSnapshot };
  }
}
