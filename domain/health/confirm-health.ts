import { defined } from '../../api/defined.ts';
import type { HealthReport } from '../state/control-plane-health.ts';

/**
 * Combines two successive checks of the health watch into a report. A finding appears or disappears only if both checks agree on it.
 * Otherwise it stays as it was last reported.
 */
export function confirmHealth(
  told: HealthReport,
  { before, seen }: { readonly before: HealthReport; readonly seen: HealthReport },
): HealthReport {
  const agree = <T>(of: (report: HealthReport) => readonly T[] | undefined, keyOf: (finding: T) => string): readonly T[] => {
    const keys = (report: HealthReport): ReadonlySet<string> => new Set((of(report) ?? []).map(keyOf));
    const [inTold, inBefore, inSeen] = [keys(told), keys(before), keys(seen)];
    const there = (of(seen) ?? []).filter((finding) => inTold.has(keyOf(finding)) || inBefore.has(keyOf(finding)));
    return [...there, ...(of(told) ?? []).filter((finding) => !inSeen.has(keyOf(finding)) && inBefore.has(keyOf(finding)))];
  };
  const [quorumLost] = agree(
    ({ quorumLost: message }) => (message === undefined ? [] : [message]),
    () => 'lost',
  );
  const [unseen] = agree(
    ({ unseen: reason }) => (reason === undefined ? [] : [reason]),
    () => 'unseen',
  );
  return {
    uid: seen.uid,
    lost: agree(
      ({ lost }) => lost,
      ({ name, state }) => `${name} ${state}`,
    ),
    ...defined({
      quorumLost,
      unseen,
      // Keeps the list of Machines whose kubelets have not reported yet, until a second check confirms that the API server is back.
      returning: unseen === undefined ? undefined : (seen.returning ?? told.returning),
      expiring: unlessEmpty(
        agree(
          ({ expiring }) => expiring,
          ({ kind, name, endsAt }) => `${kind} ${name} ${endsAt}`,
        ),
      ),
      drift: unlessEmpty(
        agree(
          ({ drift }) => drift,
          ({ part, reason }) => `${part} ${reason}`,
        ),
      ),
      nodes: unlessEmpty(
        agree(
          ({ nodes }) => nodes,
          ({ machine, signal }) => `${machine} ${signal}`,
        ),
      ),
    }),
  };
}

/** Returns undefined for an empty list, because health reports leave out empty fields. */
export function unlessEmpty<T>(list: readonly T[]): readonly T[] | undefined {
  return list.length === 0 ? undefined : list;
}
