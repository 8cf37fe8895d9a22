import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import { defined } from '../../api/defined.ts';
import { currentActor } from '../../client/actor.ts';
import { fetchBackupPhases, startBackup, untilBackedUp } from '../../client/backup/backup-workflow.ts';
import { fetchKeys } from '../../client/backup/request.ts';
import { TimeoutError } from '../../client/errors.ts';
import { fetchCluster } from '../../client/temporal/clusters.ts';
import { translateFailure } from '../../client/temporal/failures.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import { makeBackupId } from '../../domain/backup/backup-id.ts';
import { survivorWarnings } from '../../domain/backup/survivor.ts';
import type { BackupInput } from '../../workflows/contracts/backup-contracts.ts';
import { clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import type { FollowFlags } from '../flags.ts';
import { formatDuration } from '../render/age.ts';
import { formatBytes } from '../render/bytes.ts';
import { renderNext } from '../render/next.ts';
import { untilDetached } from '../signals.ts';
import { writeData, writeStory, writeSuccess, writeWarning } from '../terminal.ts';
import { withTemporal } from '../with-temporal.ts';

const POLL_MS = 300;

/** Makes a backup and follows its progress. Ctrl-C only stops following. Prints the backup's ID to standard output. */
export async function createBackup(cluster: string, flags: FollowFlags & { readonly reason?: string }): Promise<void> {
  await withTemporal(async (session) => {
    await fetchCluster(session, cluster);
    const id = makeBackupId({ at: Date.now(), random: randomUUID() });
    const workflowId = `${clusterWorkflowId(cluster)}/backup/${id}`;
    const input: BackupInput = {
      cluster,
      id,
      origin: 'manual',
      withoutMajority: 'also',
      actor: currentActor(),
      ...defined({ reason: flags.reason }),
    };
    const startedAt = Date.now();
    await startBackup(session, workflowId, input);
    if (flags.detach === true) {
      writeStory(`backup ${id} of cluster ${cluster} is under way`);
      return writeData(id);
    }
    const { backup, skipped = [] } = await waitForBackup(session, { workflowId, id, cluster, timeoutMs: flags.timeout }, (signal) => {
      void tellPhases(session, workflowId, signal);
      return untilBackedUp(session, workflowId);
    });
    writeSuccess(
      `backup ${id} of cluster ${cluster}: ${formatBytes(backup.bytes)} in ${formatDuration(Date.now() - startedAt)}, etcd revision ${backup.etcd.revision} from Machine ${backup.etcd.machine}`,
    );
    for (const text of [...survivorWarnings(backup), ...skipped]) writeWarning(text);
    writeData(id);
    await remindOfKey(session, backup.keyId);
  });
}

/** Waits for a backup's result until the timeout or Ctrl-C. `note` is added to what these errors say is unchanged. */
export async function waitForBackup<Result>(
  session: TemporalSession,
  target: {
    readonly workflowId: string;
    readonly id: string;
    readonly cluster: string;
    readonly timeoutMs: number | undefined;
    readonly note?: string;
  },
  untilEnded: (signal: AbortSignal) => Promise<Result>,
): Promise<Result> {
  const { workflowId, id, cluster, timeoutMs, note = '' } = target;
  const next = [`slipway backup list cluster/${cluster}`];
  const detached = { what: `detached from backup ${id}`, unchanged: `the backup continues in the background${note}`, next };
  const abort = new AbortController();
  const timeOut = async (ms: number): Promise<never> => {
    await delay(ms, undefined, { signal: abort.signal });
    throw new TimeoutError({
      what: `backup ${id} was not complete within ${formatDuration(ms)}`,
      unchanged: `the backup continues${note}`,
      next,
    });
  };
  try {
    const waits = [untilEnded(abort.signal), ...(timeoutMs === undefined ? [] : [timeOut(timeoutMs)])];
    return await untilDetached(detached, (signal) =>
      Promise.race([...waits, once(signal, 'abort').then(() => Promise.reject(signal.reason))]),
    );
  } catch (error) {
    throw translateFailure(error, {
      session,
      where: workflowId,
      unchanged: `earlier backups are unharmed${note}`,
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
      const phases = await fetchBackupPhases(session, workflowId);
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
