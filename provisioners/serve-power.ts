import { setTimeout as delay } from 'node:timers/promises';
import type { ProvisionerAnswer, ProvisionerRequest } from '../api/provisioner-protocol.ts';

export type PowerRequest = Extract<ProvisionerRequest, { kind: 'PowerRequest' }>;

/** One look at a machine. `on` and `off` switch it, and are left out while the cloud would refuse that. */
export type PowerReading = {
  readonly state: ProvisionerAnswer<'PowerRequest'>['state'];
  /** The cloud's own word for the state. */
  readonly status?: string;
  readonly on?: () => Promise<unknown>;
  readonly off?: () => Promise<unknown>;
};

const POLL_MS = 2_000;

/** Answers a PowerRequest. Switches the machine at most once, and only after `read` has found that it is the order's. */
export async function servePower({ action }: PowerRequest, read: () => Promise<PowerReading>): Promise<object> {
  for (let isSent = false; ;) {
    const { state, status = state, ...switches } = await read();
    if (action === 'read' || state === action || state === 'gone') return { kind: 'PowerAnswer', state };
    const send: PowerReading['on'] = isSent ? undefined : switches[action];
    isSent ||= send !== undefined;
    // Slipway shows this line if the request exceeds its timeout.
    if (send === undefined) process.stderr.write(`the machine is ${status}\n`);
    await (send === undefined ? delay(POLL_MS) : send());
  }
}

export const hasTags = (found: Readonly<Record<string, string>> | null | undefined, tags: PowerRequest['tags']): boolean =>
  Object.entries(tags).every(([name, value]) => found?.[name] === value);

/** Returns the tags that the pool's other machines have too. */
export function tagsOfPool({ tags: { 'slipway-order': _order, 'slipway-cluster': _cluster, ...tags } }: PowerRequest) {
  return tags;
}

export function notOfOrder({ id, order }: PowerRequest): Error {
  return new Error(`machine ${id} lacks the tags of order ${order}. Nothing was changed. Restore its tags, or delete it`);
}

/** Returns the error for a machine that the cloud does not show, although it may exist. */
export function notProvenGone({ id }: PowerRequest, why: string): Error {
  return new Error(`machine ${id} is not found, but may still run: ${why}. Nothing was changed`);
}
