import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import { defined } from '../../api/defined.ts';
import { makeBackupId } from '../../domain/backup/backup-id.ts';
import type { BackupResult } from '../../domain/backup/backup-view.ts';
import type { BackupInput } from '../../workflows/contracts/backup-contracts.ts';
import { controlTaskQueue, workflowTypes } from '../../workflows/contracts/contracts.ts';
import { backupQuery, clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import { currentActor } from '../actor.ts';
import { TimeoutError } from '../errors.ts';
import type { FollowFlags } from '../flags.ts';
import { formatDuration } from '../render/age.ts';
import { formatBytes } from '../render/bytes.ts';
import { renderNext } from '../render/next.ts';
import { untilDetached } from '../signals.ts';
import { fetchCluster } from '../temporal/clusters.ts';
import { translateFailure } from '../temporal/failures.ts';
import { requestMetadata } from '../temporal/run-workflow.ts';
import { withDeadline, withTemporal, type TemporalSession } from '../temporal/session.ts';
import { writeData, writeStory, writeSuccess, writeWarning } from '../terminal.ts';
import { fetchKeys } from './request.ts';

const POLL_MS = 300;

/** Makes a backup and follows its progress. Ctrl-C only stops following. Prints the backup's ID to standard output. */
export async function createBackup(cluster: string, flags: FollowFlags & { readonly reason?: string }): Promise<void> {
  await withTemporal(async (session) => {
    await fetchCluster(session, cluster);
    const id = makeBackupId({ at: Date.now(), random: randomUUID() });
    const workflowId = `${clusterWorkflowId(cluster)}/backup/${id}`;
    const input: BackupInput = { cluster, id, origin: 'manual', actor: currentActor(), ...defined({ reason: flags.reason }) };
    const startedAt = Date.now();
    await start(session, workflowId, input);
    if (flags.detach === true) {
      writeStory(`backup ${id} of cluster ${cluster} is under way`);
      return writeData(id);
    }
    const { backup } = await follow(session, { workflowId, id, cluster, timeoutMs: flags.timeout });
    writeSuccess(
      `backup ${id} of cluster ${cluster}: ${formatBytes(backup.bytes)} in ${formatDuration(Date.now() - startedAt)}, etcd revision ${backup.etcd.revision} from Machine ${backup.etcd.machine}`,
    );
    writeData(id);
    await remindOfKey(session, backup.keyId);
  });
}

async function start(session: TemporalSession, workflowId: string, input: BackupInput): Promise<void> {
  try {
    await withDeadline(session, () =>
      session.client.start<(input: BackupInput) => Promise<BackupResult>>(workflowTypes.backup, {
        taskQueue: controlTaskQueue,
        workflowId,
        args: [input],
        ...requestMetadata(workflowId),
      }),
    );
  } catch (error) {
    throw translateFailure(error, { session, unchanged: 'no backup was started' });
  }
}

async function follow(
  session: TemporalSession,
  target: { readonly workflowId: string; readonly id: string; readonly cluster: string; readonly timeoutMs: number | undefined },
): Promise<BackupResult> {
  const { workflowId, id, cluster, timeoutMs } = target;
  const handle = session.client.getHandle<(input: BackupInput) => Promise<BackupResult>>(workflowId);
  const next = [`slipway backup list cluster/${cluster}`];
  const detached = { what: `detached from backup ${id}`, unchanged: 'the backup continues in the background', next };
  const abort = new AbortController();
  const timeOut = async (ms: number): Promise<never> => {
    await delay(ms, undefined, { signal: abort.signal });
    throw new TimeoutError({ what: `backup ${id} was not complete within ${formatDuration(ms)}`, unchanged: 'the backup continues', next });
  };
  try {
    void tellPhases(session, workflowId, abort.signal);
    const waits = [handle.result(), ...(timeoutMs === undefined ? [] : [timeOut(timeoutMs)])];
    return await untilDetached(detached, (signal) =>
      Promise.race([...waits, once(signal, 'abort').then(() => Promise.reject(signal.reason))]),
    );
  } catch (error) {
    throw translateFailure(error, {
      session,
      where: workflowId,
      unchanged: 'earlier backups are unharmed',
      next: [`slipway describe cluster ${cluster}`],
    });
  } finally {
    abort.abort();
  }
}

/** Prints the name of each phase of a backup once, when it begins. */
async function tellPhases(session: TemporalSession, workflowId: string, signal: AbortSignal): Promise<void> {
  const told = new Set<string>();
  try {
    for (;;) {
      const { phases } = await session.client.getHandle(workflowId).query(backupQuery);
      signal.throwIfAborted();
      for (const { name } of phases.filter((phase) => !told.has(phase.name))) {
        told.add(name);
        writeStory(` • ${name}`);
      }
      await delay(POLL_MS, undefined, { signal });
    }
  } catch {
    // A failed query of the backup's progress is ignored, because the function that waits for the result reports errors.
  }
}

async function remindOfKey(session: TemporalSession, keyId: string): Promise<void> {
  const key = (await fetchKeys(session)).find((known) => known.keyId === keyId);
  if (key === undefined || key.exported !== undefined) return;
  writeWarning(`the backup key ${keyId} was never exported: if this installation is lost, the backup cannot be decrypted`);
  writeStory(renderNext(['slipway backup key export -f FILE']));
}
