import { defined } from '../../api/defined.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import type { Delivery, Notice, NoticeKind } from '../../domain/state/notice.ts';
import { webhookBody } from '../../domain/notices/webhook-body.ts';
import { cancellationSignal } from '../runtime/progress.ts';
import { postToWebhook, type Webhook } from '../webhook/webhook.ts';

/** Sends notices to the configured webhook. */
export function createNoticeActivities(deps: {
  readonly webhook?: Webhook;
  /** URL of Temporal's Web UI, for links in notices. */
  readonly webUi?: string;
  readonly namespace: string;
  /** Counts each attempt to send a notice, for the metrics. */
  readonly count: (kind: NoticeKind, outcome: Exclude<Delivery, 'underWay'>) => void;
}) {
  const { webhook, webUi, namespace, count } = deps;
  return {
    /** @throws WebhookFailedError, WebhookRefusedError */
    async sendNotice(request: {
      readonly cluster: ClusterIdentity;
      readonly notice: Notice;
    }): Promise<{ readonly delivery: 'delivered' | 'off' }> {
      const { cluster, notice } = request;
      if (webhook === undefined) {
        count(notice.kind, 'off');
        return { delivery: 'off' };
      }
      try {
        await postToWebhook(webhook, webhookBody({ notice, cluster, namespace, ...defined({ webUi }) }), cancellationSignal());
      } catch (error) {
        count(notice.kind, 'failed');
        throw error;
      }
      count(notice.kind, 'delivered');
      return { delivery: 'delivered' };
    },
  };
}
