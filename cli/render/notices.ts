import type { ToldNotice } from '../../domain/state/notice.ts';
import { formatAge } from './age.ts';
import { printableLine } from '../../domain/printable.ts';

/** Returns an empty line and then one line for each webhook notification of a cluster, with its delivery status. */
export function describeNotices(notices: readonly ToldNotice[], now: number): readonly string[] {
  if (notices.length === 0) return [];
  return ['', ...notices.map((notice) => `${notice.kind} for ${formatAge(now - notice.since)}: ${describeDelivery(notice)}`)];
}

function describeDelivery({ delivery, problem = '' }: ToldNotice): string {
  return {
    underWay: 'sending to the webhook',
    delivered: 'sent to the webhook',
    off: 'not sent: the worker has no SLIPWAY_WEBHOOK_URL',
    failed: `could not be sent: ${printableLine(problem)}`,
  }[delivery];
}
