import { decideLeftWebhooks, recordWebhooksAside } from '../../domain/recovery/webhooks/put-back.ts';
import { servingHost } from '../../domain/state/serving-host.ts';
import { onHost } from '../contracts/host-activities.ts';
import type { ClusterInbox } from './cluster-inbox.ts';

/** Puts back the admission webhooks that a cancelled or superseded recovery has left aside. */
export async function putLeftWebhooksBack(inbox: ClusterInbox): Promise<void> {
  const state = inbox.current();
  const { identity: cluster, allocation } = state;
  if (decideLeftWebhooks(state).action === 'leave' || allocation === undefined) return;
  await onHost(servingHost(state), { summary: 'put admission webhooks back' }).brief.putWebhooksBack({ cluster, allocation, waitMs: 0 });
  // Decides again, because a command may have continued the recovery meanwhile.
  inbox.update((now) => (decideLeftWebhooks(now).action === 'leave' ? now : recordWebhooksAside(now, false)));
}
