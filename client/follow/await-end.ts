import { setTimeout as delay } from 'node:timers/promises';
import { operationsAtWorkKey } from '../../workflows/contracts/cluster-summary.ts';
import { clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import { withDeadline, type TemporalSession } from '../temporal/session.ts';

const LOOK_EVERY_MS = 100;

/**
 * Waits for `ms`, or until an operation is no longer at work. It asks only Temporal, which costs far less than a query of the cluster's
 * state. Never rejects, because the next query reports what is wrong.
 */
export async function awaitEnd(
  session: TemporalSession,
  { cluster, operationId }: { readonly cluster: string; readonly operationId: string },
  { ms, signal }: { readonly ms: number; readonly signal: AbortSignal },
): Promise<void> {
  const hasEnded = async (): Promise<boolean> => {
    const { status, memo } = await withDeadline(session, () => session.client.getHandle(clusterWorkflowId(cluster)).describe(), ms);
    // A missing key means that no operation runs, because Temporal drops an empty list from the memo.
    const atWork: unknown = memo?.[operationsAtWorkKey] ?? [];
    return status.name === 'COMPLETED' || (Array.isArray(atWork) && !atWork.includes(operationId));
  };
  const end = Date.now() + ms;
  while (await delay(LOOK_EVERY_MS, true, { signal }).catch(() => false)) {
    if (Date.now() >= end || (await hasEnded().catch(() => false))) return;
  }
}
