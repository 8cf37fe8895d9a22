import { ownersInNeedOfHost } from '../rollout/spare-hosts.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Evidence } from '../state/evidence.ts';
import { automatic, type Operation, type OperationDecision } from '../state/operation.ts';
import { withOperation } from '../state/update-state.ts';

/** Names of the errors that mean that a Machine got no host. Adding, freeing, repairing or uncordoning a host resolves them. */
const refusals: readonly string[] = [
  'HostInUseError',
  'HostNotFoundError',
  'HostRefusedError',
  'NoHostError',
  'HostsOrderedError',
  'NotProvisionedError',
];

const askEveryMs = 10_000;
/** Interval for `ownersInNeedOfHost`. It is longer, because a Machine's removal may wait for days. */
const askForSpareEveryMs = 30_000;

/**
 * Returns whether an operation is Blocked because no host was found for a Machine. Such an operation continues automatically once a host is
 * free. False if the error came from a step: the Machine had a host then, so a user must retry or abort.
 */
export function lacksHost(evidence: Evidence | undefined): boolean {
  return evidence !== undefined && evidence.step === undefined && refusals.includes(evidence.error);
}

export function waitsForHost({ phase, evidence }: Pick<Operation, 'phase' | 'evidence'>): boolean {
  return phase === 'Blocked' && lacksHost(evidence);
}

/** Returns after how many milliseconds a cluster asks again for a host; undefined if no operation waits for one. */
export function askForHostAfterMs(state: ClusterState): number | undefined {
  if (state.operations.some(waitsForHost)) return askEveryMs;
  return ownersInNeedOfHost(state).length > 0 ? askForSpareEveryMs : undefined;
}

/** Returns the automatic decision to retry an operation that was blocked for lack of a host. It has the same form as a user's retry. */
export function goOnWithHost(now: number): OperationDecision {
  return { at: now, actor: automatic, how: 'retry', reason: 'a host is free for the Machine now' };
}

/** Updates the reason of an operation that waits for a host; returns the same state if the reason is unchanged. */
export function withReason(state: ClusterState, operation: Operation, evidence: Evidence): ClusterState {
  const isSame = operation.evidence?.error === evidence.error && operation.evidence.message === evidence.message;
  return isSame ? state : withOperation(state, { ...operation, evidence });
}
