import { createHash } from 'node:crypto';
import { z } from 'zod';

/**
 * Schema of the messages that Alertmanager sends to webhooks (version 4), with the fields that Slipway uses. A message
 * can contain both firing and resolved alerts.
 */
const alertMessage = z.object({
  groupKey: z.string().default(''),
  receiver: z.string().default(''),
  externalURL: z.string().default(''),
  /** Number of alerts that Alertmanager left out of the message because of its setting `max_alerts`. */
  truncatedAlerts: z.number().default(0),
  alerts: z.array(
    z.object({
      status: z.enum(['firing', 'resolved']),
      labels: z.record(z.string(), z.string()),
      annotations: z.record(z.string(), z.string()).default({}),
      startsAt: z.iso.datetime({ offset: true }).transform((text) => Date.parse(text)),
      fingerprint: z.string().default(''),
    }),
  ),
});

export type SentAlert = z.output<typeof alertMessage>['alerts'][number];

/** A parsed Alertmanager message. `group` is the ID of its alert group, and is undefined if Alertmanager may have left out alerts. */
export type AlertMessage = { readonly alerts: readonly SentAlert[]; readonly group?: string };

/** Parses a message of Alertmanager. `wrong` explains why it is invalid. */
export function readAlertMessage(bytes: Uint8Array): AlertMessage | { readonly wrong: string } {
  try {
    const parsed = alertMessage.safeParse(JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes)));
    if (!parsed.success) return { wrong: z.prettifyError(parsed.error) };
    const { alerts, groupKey, receiver, externalURL, truncatedAlerts } = parsed.data;
    // The ID of an alert group includes the sender's URL, because several Alertmanagers may use the same group key.
    const group = createHash('sha256')
      .update(JSON.stringify([externalURL, receiver, groupKey]))
      .digest('base64url')
      .slice(0, 16);
    return groupKey === '' || truncatedAlerts > 0 ? { alerts } : { alerts, group };
  } catch {
    return { wrong: 'it is not JSON' };
  }
}
