import type { View } from './find-views.ts';
import { nameOfView } from './find-views.ts';

/**
 * Compares two polls of `get --watch`. Returns new and changed objects in the order of the list, then removed ones in their last state,
 * with the phase "Deleted".
 */
export function describeViewChanges(before: readonly View[], after: readonly View[]): readonly View[] {
  const [known, present] = [byIdentity(before), byIdentity(after)];
  const changed = after.filter((view) => JSON.stringify(known.get(identityOf(view))) !== JSON.stringify(view));
  const gone = before.filter((view) => !present.has(identityOf(view)));
  return [...changed, ...gone.map((view): View => ({ ...view, phase: 'Deleted' }))];
}

function byIdentity(views: readonly View[]): ReadonlyMap<string, View> {
  return new Map(views.map((view) => [identityOf(view), view]));
}

/** Returns a key that identifies an object. It contains the UID, because a new cluster can have the name of a deleted one. */
function identityOf(view: View): string {
  return view.kind === 'Operation' ? `${view.cluster}/${view.id}` : `${nameOfView(view)}/${view.uid}`;
}
