import type { NodeCondition } from '../state/observation.ts';
import type { WatchedNode } from './judge-nodes.ts';

const windowMs = 15 * 60_000;
const atMost = 5;
const cordonTaint = 'node.kubernetes.io/unschedulable';

/** Times at which a Node's Ready condition has changed (epoch milliseconds, oldest first), and its newest status. */
export type ReadyChanges = { readonly changedAt: readonly number[]; readonly isReady?: boolean };

/**
 * Adds the newest change of a Node's Ready condition, and returns the condition Flapping if there were too many. A
 * change from Unknown to False does not count, because it is part of every boot. Neither does a change while the Node is
 * cordoned or its Machine skips remediation, because Slipway or a user then reboots it on purpose.
 */
export function judgeFlapping(
  before: ReadyChanges,
  { conditions, taints, isHeldBack }: Pick<WatchedNode, 'conditions' | 'taints'> & { readonly isHeldBack: boolean },
  now: number,
): ReadyChanges & { readonly condition?: NodeCondition } {
  const { status, changedAt: changed } = conditions.find(({ type }) => type === 'Ready') ?? {};
  const isReady = status === 'True';
  const isNew = changed !== undefined && !before.changedAt.includes(changed) && (isReady || before.isReady === true);
  const isPlanned = isHeldBack || taints.some(({ key }) => key === cordonTaint);
  const known = isNew && !isPlanned ? [...before.changedAt, changed] : before.changedAt;
  const changedAt = known.filter((at) => at > now - windowMs);
  if (changedAt.length <= atMost) return { isReady, changedAt };
  const message = `Ready has changed ${changedAt.length} times within ${windowMs / 60_000} minutes`;
  return { isReady, changedAt, condition: { type: 'Flapping', status: 'True', reason: 'ChangesTooOften', message } };
}
