import type { Condition } from '../state/conditions.ts';

/** Sets `since` of each preflight check to when it got its current status (epoch milliseconds). An unchanged status keeps its date. */
export function dateChecks(
  checks: readonly Condition[],
  facts: { readonly before: readonly Condition[]; readonly now: number },
): readonly Condition[] {
  const { before, now } = facts;
  return checks.map((check) => {
    const earlier = before.find(({ type, status }) => type === check.type && status === check.status);
    return { ...check, since: earlier?.since ?? now };
  });
}
