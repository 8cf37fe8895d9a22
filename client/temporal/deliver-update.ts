import { randomUUID } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import type { CommandAccepted } from '../../domain/commands/command.ts';
import { clusterSummaryKey } from '../../workflows/contracts/cluster-summary.ts';
import { clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import { isStuck, explainFailedCommand } from './cluster-failures.ts';
import { whyUpdateFailed } from './failures.ts';
import { hasWorker as anyWorker } from './run-workflow.ts';
import { withDeadline, type TemporalSession } from './session.ts';

export const UPDATE_TIMEOUT_MS = 60_000;

/**
 * How long to retry a Temporal update that reached a closing workflow run. The next run usually starts at once, but can be delayed if the
 * worker is busy.
 */
const RESEND_MAX_MS = 30_000;
/** How long to retry a Temporal update that times out even though a worker is running. */
const SILENT_MAX_MS = 180_000;
/** Milliseconds to wait for Temporal's workflow list to show a change. SQL visibility takes milliseconds, Elasticsearch up to 2 s. */
const LISTED_MAX_MS = 3_000;
const PAUSE_MS = 200;
const PAUSE_MAX_MS = 2_000;

export type Delivery<Answer> = {
  /** Sends the Temporal update with the given ID. The workflow runs an update ID only once, so resending is safe. */
  readonly send: (updateId: string) => Promise<Answer>;
  /** Returns whether the receiving workflow is open, according to Temporal. */
  readonly isOpen: () => Promise<boolean>;
  /** Returns whether any worker polls Temporal. */
  readonly hasWorker: () => Promise<boolean>;
};

/**
 * Sends a Temporal update, and retries until it is answered. Retries are needed because an update can be rejected or lost during
 * continue-as-new.
 * @throws the workflow's rejection, or the last error if the retries time out
 */
export async function deliverUpdate<Answer>(delivery: Delivery<Answer>): Promise<Answer> {
  const updateId = randomUUID();
  const startedAt = Date.now();
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await delivery.send(updateId);
    } catch (error) {
      if (!(await shouldResend(error, delivery, Date.now() - startedAt))) throw error;
    }
    await pause(Math.min(PAUSE_MAX_MS, PAUSE_MS * 2 ** (attempt - 1)));
  }
}

/** Returns whether to send a failed update again; false if Temporal cannot say whether the workflow is open or a worker polls. */
async function shouldResend(failure: unknown, { isOpen, hasWorker }: Delivery<unknown>, elapsedMs: number): Promise<boolean> {
  const why = whyUpdateFailed(failure);
  if (why === 'closingRun') return elapsedMs < RESEND_MAX_MS && isOpen().catch(() => false);
  return why === 'silence' && elapsedMs < SILENT_MAX_MS && hasWorker().catch(() => false);
}

const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

/**
 * Sends a command to a cluster's workflow.
 * @throws CliError if the command is refused
 */
export async function deliverToCluster(
  session: TemporalSession,
  cluster: string,
  send: Delivery<CommandAccepted>['send'],
): Promise<CommandAccepted> {
  const handle = session.client.getHandle(clusterWorkflowId(cluster));
  try {
    const accepted = await deliverUpdate({
      send: (updateId) => withDeadline(session, () => send(updateId), UPDATE_TIMEOUT_MS),
      // A worker continues a terminated workflow within seconds.
      isOpen: async () => ['RUNNING', 'TERMINATED'].includes((await withDeadline(session, () => handle.describe())).status.name),
      hasWorker: async () => (await anyWorker(session)) && !(await isStuck(session, cluster)),
    });
    await untilListed(session, cluster);
    return accepted;
  } catch (error) {
    throw await explainFailedCommand(session, cluster, error);
  }
}

/**
 * Waits until Temporal's eventually consistent workflow list shows the cluster's current state, so that the user's next command does not
 * print stale data. Gives up silently after a timeout.
 */
export async function untilListed(session: TemporalSession, cluster: string): Promise<void> {
  const { client } = session;
  const workflowId = clusterWorkflowId(cluster);
  const isListed = async (): Promise<boolean> => {
    const { status, memo } = await client.getHandle(workflowId).describe();
    if (status.name !== 'RUNNING') return true;
    for await (const listed of client.list({ query: `WorkflowId = '${workflowId}' AND ExecutionStatus = 'Running'` })) {
      return isDeepStrictEqual(listed.memo?.[clusterSummaryKey], memo?.[clusterSummaryKey]);
    }
    return false;
  };
  const end = Date.now() + LISTED_MAX_MS;
  try {
    while (!(await withDeadline(session, isListed, LISTED_MAX_MS)) && Date.now() < end) await delay(25);
  } catch {
    // The command was already accepted, so a failure to read Temporal's workflow list is ignored.
  }
}
