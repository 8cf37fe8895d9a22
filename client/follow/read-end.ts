import type { ClusterWorkflowResult } from '../../workflows/contracts/contracts.ts';
import { clusterQuery, clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import { translateFailure } from '../temporal/failures.ts';
import { withDeadline, type TemporalSession } from '../temporal/session.ts';
import type { Progress } from './progress.ts';

/** How the cluster's workflow ended, and its last state if that can still be read. */
export type Closed = { readonly outcome: ClusterWorkflowResult['outcome']; readonly last: Progress | undefined };

/**
 * Returns how the cluster's workflow ended, and its final state. Falls back to the last polled state if the closed workflow answers no
 * query.
 */
export async function readEnd(session: TemporalSession, cluster: string, last: Progress | undefined): Promise<Closed> {
  const handle = session.client.getHandle<() => Promise<ClusterWorkflowResult>>(clusterWorkflowId(cluster));
  try {
    const { outcome } = await withDeadline(session, () => handle.result());
    const state = await withDeadline(session, () => handle.query(clusterQuery)).catch(() => undefined);
    const isSame = state !== undefined && state.identity.uid === (last?.state ?? state).identity.uid;
    return { outcome, last: isSame ? { state, steps: {}, at: Date.now() } : last };
  } catch (error) {
    throw translateFailure(error, { session, where: clusterWorkflowId(cluster) });
  }
}
