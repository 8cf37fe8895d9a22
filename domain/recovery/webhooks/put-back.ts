import type { ClusterState } from '../../state/cluster-state.ts';
import { isOpen } from '../../state/operation.ts';
import type { WantedStep } from '../../state/plan-parts.ts';

/** The line in the plan of every recovery. Only the restored API server can say whether the snapshot has such webhooks. */
export const webhooksNote =
  'admission webhooks that fail closed, if there are any, are set aside for system Pods, their own Pods and the writes of the recovery, and then put back unchanged; other Pods still need their approval';

export function recordWebhooksAside(state: ClusterState, areAside: boolean): ClusterState {
  const { webhooksAside: _before, ...rest } = state;
  return areAside ? { ...rest, webhooksAside: true } : rest;
}

/** Plans the PutWebhooksBack step. Call it when all Machines have joined, because the webhooks' Pods need them. */
export function planPutWebhooksBack({ webhooksAside }: ClusterState): WantedStep | undefined {
  return webhooksAside && { kind: 'PutWebhooksBack', purpose: 'creation', reasons: ['the recovery has set admission webhooks aside'] };
}

/**
 * Decides whether the cluster workflow puts webhooks back outside an operation, because the recovery has ended before its PutWebhooksBack
 * step. An operation that supersedes a recovery joins the remaining Machines, so the webhooks stay aside until it ends.
 */
export function decideLeftWebhooks(state: ClusterState): { readonly action: 'put back' | 'leave'; readonly reasons: readonly string[] } {
  if (state.webhooksAside !== true) return { action: 'leave', reasons: ['no webhook is set aside'] };
  if (state.phase === 'Deleting') return { action: 'leave', reasons: ['the cluster is being deleted'] };
  if (state.recovery !== undefined && state.operations.some(isOpen)) return { action: 'leave', reasons: ['the recovery goes on'] };
  return { action: 'put back', reasons: ['the recovery has ended'] };
}
