import { isCancellation, ParentClosePolicy, proxyActivities, startChild } from '@temporalio/workflow';
import { WorkflowExecutionAlreadyStartedError } from '@temporalio/common';
import type { createDrillActivities } from '../../activities/entry/drill-activities.ts';
import type { createBackupRequestActivities } from '../../activities/entry/backup-request-activities.ts';
import { quick, remote, transfer } from '../contracts/activity-options.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import { type Drill, judgeDrill } from '../../domain/backup/drill.ts';
import { type NoticeInput, waitingTaskQueue } from '../contracts/contracts.ts';
import { clusterNameKey } from '../contracts/search-attributes.ts';
import { clusterWorkflowId } from '../contracts/messages.ts';
import { toEvidence } from '../details/evidence.ts';

type Activities = ReturnType<typeof createDrillActivities>;

const { findBackupSource, findDrill, saveDrill } = proxyActivities<Activities & ReturnType<typeof createBackupRequestActivities>>(quick);

/** Reads every object of a cluster's newest backup, and compares its etcd members. The first of several failures in a row sends a notice. */
export async function drillBackup(request: { readonly cluster: string; readonly uid?: string }): Promise<Drill> {
  const at = Date.now();
  const { identity: cluster, host, machines } = await findBackupSource(request);
  const taskQueue = waitingTaskQueue(host);
  const [read, hashes] = await Promise.all([
    tried(proxyActivities<Activities>({ ...transfer, taskQueue }).readNewestBackup({ cluster })),
    tried(proxyActivities<Activities>({ ...remote, taskQueue }).hashMembers({ cluster, machines })),
  ]);
  const drill = { at, ...judgeDrill(read, hashes) };
  const { record: before } = await findDrill(cluster);
  await saveDrill({ cluster, drill });
  if (drill.action === 'fail' && before?.last.action !== 'fail') {
    const next = [`slipway backup drill ${cluster.name}   (tries again)`];
    const input: NoticeInput = { cluster, notice: { kind: 'DrillFailed', subject: cluster.name, since: at, reasons: drill.reasons, next } };
    await startChild('tellPeople', { ...asChild(cluster, `notice/DrillFailed-${at}`), args: [input] });
  }
  return drill;
}

/** Starts a drill, unless one runs. It is a workflow of its own, because a schedule skips backups while the last one runs. */
export async function startDrill(cluster: ClusterIdentity): Promise<void> {
  try {
    await startChild(drillBackup, { ...asChild(cluster, 'backup-drill'), args: [{ cluster: cluster.name, uid: cluster.uid }] });
  } catch (error) {
    if (!(error instanceof WorkflowExecutionAlreadyStartedError)) throw error;
  }
}

function asChild({ name }: ClusterIdentity, what: string) {
  return {
    workflowId: `${clusterWorkflowId(name)}/${what}`,
    parentClosePolicy: ParentClosePolicy.ABANDON,
    typedSearchAttributes: [{ key: clusterNameKey, value: name }],
  };
}

async function tried<T>(work: Promise<T>): Promise<{ readonly value: T } | { readonly problem: string }> {
  try {
    return { value: await work };
  } catch (error) {
    if (isCancellation(error)) throw error;
    return { problem: toEvidence(error, 'drill').message };
  }
}
