import { randomBytes } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import type { WorkflowHandle } from '@temporalio/client';
import { createSealingKeyPair, unseal } from '../../api/secrets/sealed-box.ts';
import type { BackupLook, BackupLookRequest, LookReport } from '../../domain/backup/look.ts';
import { OperationCancelledError } from '../errors.ts';
import { type TemporalSession, withDeadline } from '../temporal/session.ts';
import { type WorkflowType, hasWorker, requestMetadata } from '../temporal/run-workflow.ts';
import { closeSignal, clusterWorkflowId, pageQuery } from '../../workflows/contracts/messages.ts';
import { controlTaskQueue } from '../../workflows/contracts/contracts.ts';
import { currentCaller } from '../actor.ts';
import { noWorker } from '../temporal/no-answer.ts';
import { translateFailure, isNamed } from '../temporal/failures.ts';

const workflowType: WorkflowType = 'lookIntoBackup';
const unchanged = 'the cluster was not touched';

/** The answer as the parts of a gzip stream. A backup that stays open has no report. */
type Answer = { readonly pages: readonly Uint8Array[]; readonly report?: LookReport };

export async function lookIntoBackup(
  session: TemporalSession,
  request: Pick<BackupLookRequest, 'cluster' | 'id' | 'at' | 'key' | 'look'>,
  signal: AbortSignal,
): Promise<Answer> {
  const { cluster, id, look } = request;
  const [{ publicKey: recipient, privateKey }, ended] = [createSealingKeyPair(), new AbortController()];
  const name = `${clusterWorkflowId(cluster)}/${look.verb}-backup/${id}`;
  const handle = session.client.getHandle(`${name}/${randomBytes(4).toString('hex')}`);
  const input: BackupLookRequest = { ...request, ...currentCaller(), recipient };
  const attempt = {
    session,
    where: `${request.at === undefined && look.verb !== 'changes' ? `backup ${id}` : 'backups'} of cluster ${cluster}`,
    unchanged,
  };
  if (!(await hasWorker(session))) throw noWorker(attempt);
  let staysOpen = false;
  try {
    const options = { taskQueue: controlTaskQueue, workflowId: handle.workflowId, memo: currentCaller(), ...requestMetadata(name) };
    await withDeadline(session, () => session.client.start(workflowType, { ...options, args: [input] }));
    const closed = session.connection.withAbortSignal(ended.signal, async () => {
      await handle.result();
      throw new OperationCancelledError({ what: `backup ${id} was closed before it was read`, unchanged });
    });
    const { pages, ...rest } = await Promise.race([closed, fetchPages(session, { handle, look }, AbortSignal.any([signal, ended.signal]))]);
    staysOpen = look.verb === 'open';
    return { pages: pages.map((page) => unseal(privateKey, page, 'backup-look')), ...rest };
  } catch (error) {
    throw translateFailure(error, attempt);
  } finally {
    ended.abort();
    // The workflow also ends by itself.
    if (!staysOpen) await withDeadline(session, () => handle.signal(closeSignal)).catch(() => undefined);
  }
}

async function fetchPages(
  session: TemporalSession,
  { handle, look }: { readonly handle: WorkflowHandle; readonly look: BackupLook },
  signal: AbortSignal,
) {
  const [pages, startedAt]: [string[], number] = [[], Date.now()];
  while (look.verb !== 'open' || pages.length === 0) {
    signal.throwIfAborted();
    const { page, report } = await withDeadline(session, () => handle.query(pageQuery, pages.length), 60_000);
    if (page !== undefined) pages.push(page);
    else if (report !== undefined) return { pages, report };
    else await delay(Math.min(2000, 150 + (Date.now() - startedAt) / 50));
  }
  return { pages };
}

/** Closes the open backups of a cluster, or only one, and waits until their data is gone. Returns their IDs. */
export async function closeBackups(session: TemporalSession, cluster: string, only: string | undefined): Promise<readonly string[]> {
  const [prefix, closed]: [string, string[]] = [`${clusterWorkflowId(cluster)}/open-backup/`, []];
  const closeAll = async (): Promise<void> => {
    for await (const { workflowId } of session.client.list({ query: `WorkflowType='${workflowType}' AND ExecutionStatus='Running'` })) {
      const [id = ''] = workflowId.slice(prefix.length).split('/');
      if (!workflowId.startsWith(prefix) || (only ?? id) !== id) continue;
      const handle = session.client.getHandle(workflowId);
      try {
        await handle.signal(closeSignal);
        await handle.result();
      } catch (error) {
        // The workflow has just ended, or fails because its worker was killed. Either has closed the backup too.
        if (!isNamed(error, 'WorkflowNotFoundError') && !isNamed(error, 'WorkflowFailedError')) throw error;
      }
      closed.push(id);
    }
  };
  await withDeadline(session, closeAll, 60_000).catch((error: unknown) => Promise.reject(translateFailure(error, { session, unchanged })));
  return closed;
}
