import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { collectSecrets } from '../../api/secrets/map-secrets.ts';

/** Characters of charts and ClusterResourceSets in a backup. A backup whose secrets have more than 64 MiB cannot be read. */
const mostDelivered = 48 * 1024 * 1024;

/**
 * Chooses the revisions of a backup, and the add-ons' texts that they and the current manifest refer to. Every new chart adds to these, so the
 * oldest revisions are left out once the texts no longer fit.
 */
export function keepWhatFits<Revision extends { readonly revision: number; readonly desired: DesiredCluster }>(
  current: DesiredCluster,
  revisions: readonly Revision[],
  texts: Readonly<Record<string, string>>,
): { readonly revisions: readonly Revision[]; readonly delivered: Readonly<Record<string, string>> } {
  const textsOf = (desired: DesiredCluster) =>
    collectSecrets(desired).flatMap(({ value }) =>
      'ref' in value && texts[value.ref] !== undefined ? [[value.ref, texts[value.ref] ?? ''] as const] : [],
    );
  let kept = new Map(textsOf(current));
  for (const { revision, desired } of revisions.toSorted((a, b) => b.revision - a.revision)) {
    const more = new Map([...kept, ...textsOf(desired)]);
    if ([...more.values()].reduce((sum, { length }) => sum + length, 0) > mostDelivered) {
      return { revisions: revisions.filter((each) => each.revision > revision), delivered: Object.fromEntries(kept) };
    }
    kept = more;
  }
  return { revisions, delivered: Object.fromEntries(kept) };
}
