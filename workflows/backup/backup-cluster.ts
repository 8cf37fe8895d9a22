import {
  ApplicationFailure,
  CancellationScope,
  getExternalWorkflowHandle,
  isCancellation,
  log,
  proxyActivities,
  setCurrentDetails,
  setHandler,
  uuid4,
} from '@temporalio/workflow';
import { defined } from '../../api/defined.ts';
import type { SnapshotTask, UploadTask } from '../../activities/entry/backup-activities.ts';
import type { createBackupRequestActivities } from '../../activities/entry/backup-request-activities.ts';
import { isBackupId, makeBackupId } from '../../domain/backup/backup-id.ts';
import type { BackupSource } from '../../domain/steps/backup-source.ts';
import type { BackupResult } from '../../domain/backup/backup-view.ts';
import type { RecoveryBackupResult } from '../../domain/recovery/safety-backup.ts';
import type { PhaseRecord } from '../../domain/state/step.ts';
import { once, quick, remote, transfer } from '../contracts/activity-options.ts';
import type { BackupInput, RecoveryBackupInput } from '../contracts/backup-contracts.ts';
import { controlTaskQueue, hostTaskQueue } from '../contracts/contracts.ts';
import { renderStepDetails } from '../details/step-details.ts';
import { toEvidence } from '../details/evidence.ts';
import { backupQuery, backupStaleSignal, clusterWorkflowId } from '../contracts/messages.ts';
import { backupCondition } from '../../domain/backup/backup-health.ts';
import { staleOf } from '../../domain/state/backup-stale.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import { isDrillDue } from '../../domain/backup/drill.ts';
import { startDrill } from './drill-backup.ts';
import type { HostActivities } from '../../activities/all.ts';
import { paragraphs, plain } from '../details/markdown.ts';

type Requests = ReturnType<typeof createBackupRequestActivities>;

/**
 * Takes one backup of a cluster. It does not wait for changes of the control plane, because it only reads from an etcd member that no step
 * is removing. Older backups are removed only after the new one is complete.
 */
export async function backupCluster(input: BackupInput): Promise<BackupResult> {
  const result = await backUp(input);
  if (result !== undefined) return result;
  throw ApplicationFailure.nonRetryable(`no Machine of cluster ${input.cluster} was chosen for the etcd snapshot`, 'MalformedStep');
}

/**
 * Takes a backup before a recovery. Returns a failure instead of throwing it, because the recovery may go on without the backup.
 * @param source set for a cluster that has no workflow
 */
export async function backupForRecovery({ of, ...input }: RecoveryBackupInput, source?: BackupSource): Promise<RecoveryBackupResult> {
  try {
    return (await backUp({ ...input, origin: 'manual', withoutMajority: 'also' }, of, source)) ?? {};
  } catch (error) {
    if (isCancellation(error)) throw error;
    const { error: type, message: problem } = toEvidence(error, 'backup');
    return { problem, ...((type === noMember || type === 'AdmissionRefusedError') && { isBeyondSaving: true }) };
  }
}

const noMember = 'NoSnapshotMemberError';

/** Retries while a recovery waits: enough for a killed worker or a lost connection, and none if the data cannot be had. */
const hurried = { maximumAttempts: 3, nonRetryableErrorTypes: [noMember, 'SnapshotFailedError'] };

/** @returns undefined if only a survivor's backup is wanted, and etcd has a majority */
async function backUp(
  input: BackupInput,
  forRecovery?: RecoveryBackupInput['of'],
  given?: BackupSource,
): Promise<BackupResult | undefined> {
  const id = input.id ?? makeBackupId({ at: Date.now(), random: uuid4() });
  if (!isBackupId(id)) {
    throw ApplicationFailure.nonRetryable('the backup ID is not valid: an ID looks like 20260131-120000-3fa9c1', 'Invalid');
  }
  let phases: readonly PhaseRecord<string>[] = [];
  setHandler(backupQuery, () => ({ id, phases }));
  const show = (how: string): void =>
    setCurrentDetails(paragraphs(`## Backup ${id} of cluster ${plain(input.cluster)} ${how}`, renderStepDetails({ phases })));
  const phase = async <T>(name: string, work: (summary: string) => Promise<T>): Promise<T> => {
    const started: PhaseRecord<string> = { name, startedAt: Date.now() };
    const tell = (record: PhaseRecord<string>): void => {
      phases = [...phases.filter(({ name: other }) => other !== name), record];
      show('is being taken');
    };
    tell(started);
    try {
      const result = await work(`${input.cluster}: ${name}`);
      tell({ ...started, endedAt: Date.now() });
      return result;
    } catch (error) {
      tell({ ...started, endedAt: Date.now(), failed: true });
      show('has failed');
      throw error;
    }
  };

  const source =
    given ??
    (await phase('look at the cluster', (summary) =>
      proxyActivities<Requests>({ ...quick, taskQueue: controlTaskQueue, summary }).findBackupSource({
        cluster: input.cluster,
        ...defined({ uid: input.uid, isLast: input.isLast }),
      }),
    ));
  const { identity: cluster, machines, leaving, lost, files, recoveredAt } = source;
  const withoutMajority = forRecovery === 'survivor' ? 'only' : input.withoutMajority;
  const retry = forRecovery && hurried;
  const attempt = async (): Promise<BackupResult | undefined> => {
    const taskQueue = hostTaskQueue(source.host);
    const chosen = await phase('choose a member', (summary) =>
      proxyActivities<HostActivities>({
        ...quick,
        retry: { ...quick.retry, maximumAttempts: 5, ...retry },
        taskQueue,
        summary,
      }).chooseSnapshotMember({ cluster, machines, leaving, lost, ...defined({ withoutMajority } as const) }),
    );
    const tasks = machines.flatMap((machine) => {
      const survivor = chosen.survivors?.find((candidate) => candidate.machine === machine.name);
      return survivor !== undefined || machine.name === chosen.machine ? [{ ...survivor, cluster, machine, id }] : [];
    });
    if (tasks.length === 0) return undefined;
    try {
      // The backup's time is taken before the etcd snapshot, so the backup contains everything that was written until then.
      const createdAt = Date.now();
      const { newest, ...rest } = await takeNewest(tasks, (task) =>
        phase(`etcd snapshot on ${task.machine.name}`, (summary) =>
          proxyActivities<HostActivities>({
            ...remote,
            retry: { ...remote.retry, ...retry },
            startToCloseTimeout: '1 hour',
            taskQueue,
            summary,
          }).takeSnapshot({ ...task, files }),
        ),
      ).catch((error: unknown) => {
        if (forRecovery === undefined || chosen.survivors === undefined || isCancellation(error)) throw error;
        throw ApplicationFailure.nonRetryable(toEvidence(error, 'snapshot').message, noMember);
      });
      const backup = await phase('stream to the destination', (summary) =>
        proxyActivities<HostActivities>({ ...transfer, taskQueue, summary }).uploadBackup({
          ...newest,
          createdAt,
          origin: input.origin,
          ...(forRecovery === 'present' && { beforeRecovery: true }),
          ...(chosen.survivors && { survivor: defined({ recoveredAt }) }),
        }),
      );
      if (source.isOnOwnHost) {
        await phase('copy to other hosts', (summary) =>
          proxyActivities<HostActivities>({ ...transfer, taskQueue, summary }).copyNewestBackup({ cluster }),
        ).catch((error: unknown) => {
          if (isCancellation(error)) throw error;
          // The backup itself is complete, and `status` fails while it has no copy.
          log.warn('the backup could not be copied to other hosts', { cluster: cluster.name, error: String(error) });
        });
      }
      const { keep } = input;
      if (keep === undefined) return { backup, removed: [], ...rest };
      try {
        const removed = await phase('remove expired backups', (summary) =>
          proxyActivities<Requests>({ ...quick, taskQueue: controlTaskQueue, summary }).pruneBackups({ cluster, keep }),
        );
        return { backup, removed };
      } catch (error) {
        if (isCancellation(error)) throw error;
        // Failing to delete old backups does not fail the new one, which is complete. `slipway describe` shows that they still exist.
        return { backup, removed: [], notRemoved: toEvidence(error, 'retention').message };
      }
    } finally {
      await CancellationScope.nonCancellable(() => Promise.all(tasks.map((task) => discard(taskQueue, task))));
    }
  };
  try {
    const result = await attempt();
    show(result === undefined ? 'was not needed' : 'is complete');
    return result;
  } finally {
    if (input.origin === 'scheduled') await CancellationScope.nonCancellable(() => checkBackups(cluster));
  }
}

/**
 * Takes all snapshots and returns the one with the highest revision, which for a stopped member is only known once its log is applied.
 * Fails only if all fail.
 */
async function takeNewest(tasks: readonly SnapshotTask[], take: (task: SnapshotTask) => Promise<UploadTask['taken']>) {
  const results = await Promise.allSettled(tasks.map(async (task) => ({ ...task, taken: await take(task) })));
  const errors = results.flatMap((result): unknown[] => (result.status === 'rejected' ? [result.reason] : []));
  const [newest] = results
    .flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []))
    .toSorted((a, b) => b.taken.etcd.revision - a.taken.etcd.revision);
  if (newest === undefined) throw errors[0];
  const skipped = errors.map((error) => `another survivor may have newer data: ${toEvidence(error, 'snapshot').message}`);
  return { newest, ...(skipped.length > 0 && { skipped }) };
}

/** Removes the temporary etcd snapshot from the Machine. An error does not fail the backup, because a later backup removes the file too. */
async function discard(taskQueue: string, task: SnapshotTask): Promise<void> {
  try {
    const summary = `${task.cluster.name}: remove the temporary snapshot from ${task.machine.name}`;
    await proxyActivities<HostActivities>({ ...quick, retry: { maximumAttempts: 2 }, taskQueue, summary }).discardSnapshot(task);
  } catch (error) {
    log.warn('the temporary snapshot could not be removed from its Machine', {
      machine: task.machine.name,
      id: task.id,
      error: String(error),
    });
  }
}

const { observeBackups } = proxyActivities<Requests>({
  ...once,
  summary: 'check the age of the newest backup',
});

/**
 * Tells the cluster workflow after each scheduled backup whether the newest backup is too old. The workflow then
 * notifies people. Starts a drill if one is due. An error here does not change the result of the backup.
 */
async function checkBackups(identity: ClusterIdentity): Promise<void> {
  const { name: cluster, uid } = identity;
  try {
    const facts = await observeBackups({ cluster, uid });
    const everyMs = facts.newest && facts.schedule?.drillEveryMs;
    if (everyMs !== undefined && isDrillDue(facts.drill, everyMs, Date.now())) await startDrill(identity);
    const health = backupCondition(cluster, facts, Date.now());
    await getExternalWorkflowHandle(clusterWorkflowId(cluster)).signal(backupStaleSignal, staleOf(health, Date.now()));
  } catch (error) {
    if (isCancellation(error)) throw error;
    log.warn('the age of the newest backup could not be reported to the cluster', { cluster, error: String(error) });
  }
}
