import type { ClusterState } from '../state/cluster-state.ts';
import { condition, type Condition } from '../state/conditions.ts';
import type { Evidence } from '../state/evidence.ts';
import type { Chore, Failure } from '../state/failure.ts';

const patience = { firstMs: 2_000, longestMs: 60_000 } as const;

/** Returns the backoff in milliseconds before a background task is retried after this many failures in a row. */
export function failurePauseMs(failures: number): number {
  return Math.min(patience.longestMs, patience.firstMs * 2 ** Math.max(0, failures - 1));
}

/** Records that a background task of the cluster workflow has failed. */
export function recordFailure(
  state: ClusterState,
  { chore, evidence, now }: { readonly chore: Chore; readonly evidence: Evidence; readonly now: number },
): ClusterState {
  const { failures = [] } = state;
  const since = failures.find((known) => known.chore === chore)?.since ?? now;
  return { ...state, failures: [...failures.filter((known) => known.chore !== chore), { chore, since, evidence }] };
}

export function endFailure(state: ClusterState, chore: Chore): ClusterState {
  const { failures = [], ...rest } = state;
  const left = failures.filter((known) => known.chore !== chore);
  if (left.length === failures.length) return state;
  return left.length === 0 ? rest : { ...rest, failures: left };
}

const hinders: Readonly<Record<Chore, string>> = {
  plan: 'the next steps cannot be decided, and nothing new is started',
  'find steps': "the results of the cluster's steps cannot be read, and nothing new is started",
  'keep the backup schedule': 'its backups may not be scheduled as the manifest says',
  'keep the patch schedule': 'its hosts may not be patched at the scheduled times',
  'put webhooks back': 'admission webhooks may still be set aside for the recovery',
};

/** Describes each failed background task of the cluster workflow in one line: its effect and its error. */
export function describeFailures(failures: readonly Failure[]): readonly string[] {
  return failures.map(
    ({ chore, evidence }) => `${hinders[chore]} (Slipway retries at least once a minute): ${evidence.error}: ${evidence.message}`,
  );
}

/** Returns the condition Managed, which is False while a background task of the cluster workflow fails. Empty if none fails. */
export function managedConditions({ failures = [] }: ClusterState): readonly Condition[] {
  const [first] = failures;
  if (first === undefined) return [];
  const message = describeFailures(failures).join('; ');
  return [condition('Managed', 'False', { reason: first.evidence.error, message, since: Math.min(...failures.map(({ since }) => since)) })];
}
