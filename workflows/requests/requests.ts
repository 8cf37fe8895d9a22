import { proxyLocalActivities, proxyActivities, scheduleActivity } from '@temporalio/workflow';
import type { createClusterReleaseActivities } from '../../activities/entry/release-activities.ts';
import type { createAuditLogActivities } from '../../activities/entry/audit-log-activities.ts';
import type { createBackupRequestActivities } from '../../activities/entry/backup-request-activities.ts';
import type { createBackupReportActivities } from '../../activities/entry/backup-report-activities.ts';
import type { createBackupScheduleActivities } from '../../activities/entry/backup-schedule-activities.ts';
import type { createHistoryActivities } from '../../activities/entry/history-activities.ts';
import type { createInventoryActivities } from '../../activities/entry/inventory-activities.ts';
import type { createObserveActivities } from '../../activities/entry/observe-activities.ts';
import type { createPatchScheduleActivities } from '../../activities/entry/patch-schedule-activities.ts';
import type { createRecoverOntoActivities } from '../../activities/entry/recover-onto-activities.ts';
import type { createRecoveryRequestActivities } from '../../activities/entry/recovery-request-activities.ts';
import type { createRequestActivities } from '../../activities/entry/request-activities.ts';
import type { createSupportActivities } from '../../activities/entry/support-activities.ts';
import type { BackupFacts, RecoveryOutlook } from '../../domain/backup/backup-health.ts';
import type { VerifiedBackup } from '../../domain/backup/backup-view.ts';
import { judgeRecovery } from '../cluster/survey-recovery.ts';
import { admission, interactive, once, quick, survey, transfer, transferOnce } from '../contracts/activity-options.ts';
import { hostTaskQueue, waitingTaskQueue } from '../contracts/contracts.ts';
import { onHost } from '../contracts/host-activities.ts';
import type { HostActivities } from '../../activities/all.ts';
import type { createContinuationActivities } from '../../activities/entry/continuation-activities.ts';

/**
 * Short workflows through which the CLI reads or requests something, because it can talk only to Temporal. Most wrap a single activity and
 * have its name, input and result (ADR 26).
 */

type Requests = ReturnType<typeof createBackupRequestActivities> &
  Pick<ReturnType<typeof createAuditLogActivities>, 'listAuditLogs' | 'readAuditLogPage'> &
  ReturnType<typeof createBackupReportActivities> &
  ReturnType<typeof createBackupScheduleActivities> &
  Pick<ReturnType<typeof createClusterReleaseActivities>, 'planClusterRelease'> &
  ReturnType<typeof createContinuationActivities> &
  ReturnType<typeof createHistoryActivities> &
  ReturnType<typeof createInventoryActivities> &
  ReturnType<typeof createObserveActivities> &
  ReturnType<typeof createPatchScheduleActivities> &
  ReturnType<typeof createRecoverOntoActivities> &
  ReturnType<typeof createRecoveryRequestActivities> &
  ReturnType<typeof createRequestActivities> &
  ReturnType<typeof createSupportActivities>;

const answering = proxyActivities<Requests>(interactive);
/** For what `describe` asks. A local activity saves three of a request's five writes to Temporal's database. */
const looking = proxyLocalActivities<Requests>({ startToCloseTimeout: '20 seconds', retry: { maximumAttempts: 2 } });
const surveying = proxyActivities<Requests>(survey);
const reading = proxyActivities<Requests>(transferOnce);

export const { observeCluster } = looking;
export const { describeInstallation, planClusterRelease, readHistory, readRevisions, showPatchSchedule } = answering;
export const { listKubeconfigs, renderOidcKubeconfig, sealOidcKubeconfig, issueMachineAccess, readMachineLogs, readSoftware } = answering;
export const { listHistories, readSpecification, readStates, revealSecrets } = answering;
export const { admitCluster } = proxyActivities<Requests>(admission);
export const { collectSupport } = proxyActivities<Requests>(once);

export const { listBackups, describeBackup, locateBackup, listBackupKeys, exportBackupKeys, rotateBackupKey } = answering;
export const { deleteBackup, confirmBackupKeyExport } = proxyActivities<Requests>(quick);
export const { checkBackup } = reading;
export const { listAuditLogs, readAuditLogPage } = answering;
/** Changing a backup schedule gets a longer timeout than other requests, because it waits for the cluster workflow, which may be busy. */
export const { changeBackupSchedule } = proxyActivities<Requests>({ ...interactive, startToCloseTimeout: '60 seconds' });

export async function observeBackups(input: Parameters<Requests['observeBackups']>[0]): Promise<BackupFacts> {
  const facts = await looking.observeBackups(input);
  const { newest } = facts;
  if (newest?.kubernetesVersion === undefined) return facts;
  return { ...facts, ...(await judgeRecovery(input.cluster, { ...newest, kubernetesVersion: newest.kubernetesVersion })) };
}

export async function verifyBackup(input: Parameters<Requests['verifyBackup']>[0]): Promise<VerifiedBackup & RecoveryOutlook> {
  const verified = await reading.verifyBackup(input);
  if (verified.ofFormerCluster === true) return verified;
  const { backup } = await answering.describeBackup({ cluster: input.cluster, id: input.id });
  return { ...verified, ...(await judgeRecovery(input.cluster, backup)) };
}

export async function showBackupSchedule({ cluster }: { readonly cluster: string }) {
  return changeBackupSchedule({ cluster, change: { kind: 'show' }, actor: '' });
}

/** Checks a backup before a new cluster is created from it. `answers` is true if the backed-up cluster's API server still answers. */
export async function checkSource(input: Parameters<Requests['checkSource']>[0]) {
  const checked = await reading.checkSource(input);
  const answers = await onHost(checked.host, { summary: 'check whether the backed-up cluster still answers' }).quick.isSourceServing(
    checked,
  );
  return { checked, answers };
}

export const { listHosts, cordonHost, removeHost, listPools, savePools, removePool } = answering;
export const { saveProbes, forgetPoolMachines } = answering;
export { planPools } from './plan-pools.ts';
export const { checkHosts, freeHost, continueAll, reportBackups } = surveying;
export const { listUnmanaged } = answering;

/** Adds hosts in parallel. Returns one result for each, in the order of the request. */
export async function addHosts({ hosts }: { readonly hosts: readonly Parameters<Requests['addHost']>[0][] }) {
  return Promise.all(hosts.map((host) => surveying.addHost(host)));
}

/**
 * Removes what Kubernetes has left on hosts. Hosts that are not clean afterwards stay in quarantine. Returns the Nodes of other clusters
 * that are not in `mayLose`; their hosts are unchanged.
 */
export async function cleanHosts({ names, ...agreed }: { readonly names: readonly string[]; readonly mayLose?: readonly string[] }) {
  return (await Promise.all(names.map((name) => surveying.cleanHost({ name, ...agreed })))).flat();
}

/** Input of an activity, plus the name of the provider host on which the activity must run. */
type OnHost<Name extends keyof HostActivities> = Parameters<HostActivities[Name]>[0] & { readonly host: string };

export async function simulateAutoscaling({ host, ...request }: OnHost<'simulateAutoscaling'>) {
  return onHost(host, { summary: 'simulate' }).brief.simulateAutoscaling(request);
}

export async function readAutoscalerLedger({ host, cluster }: OnHost<'readAutoscalerLedger'>) {
  return onHost(host, { summary: 'read the ledger' }).brief.readAutoscalerLedger({ cluster });
}

/** Loads images into one Machine. Retries less often than a step does, because the user waits. */
export async function loadImages({ host, ...task }: OnHost<'loadImages'>) {
  return proxyActivities<HostActivities>({ ...transfer, taskQueue: hostTaskQueue(host) }).loadImages(task);
}

/** Runs an activity on another provider host's Temporal worker (ADR 29). The caller handles retries. */
export async function runOnHost(call: {
  readonly host: string;
  readonly activity: string;
  readonly input: unknown;
  readonly timeoutMs: number;
  /** Schedule-to-start timeout in milliseconds. After it, the provider host counts as having no worker. */
  readonly startWithinMs: number;
}): Promise<unknown> {
  const { host, activity, input, timeoutMs: startToCloseTimeout, startWithinMs: scheduleToStartTimeout } = call;
  // Uses the host's task queue for waiting activities: it always has free slots, so only a missing worker delays the start.
  return scheduleActivity(activity, [input], { ...once, taskQueue: waitingTaskQueue(host), startToCloseTimeout, scheduleToStartTimeout });
}
