import { DEFAULT_FLEET } from '../../api/fleet.ts';
import type { FleetView } from './view-fleet.ts';

/** A fleet, with those of its clusters that an apply would change. */
export type OwningFleet = Pick<FleetView, 'name' | 'phase'> & { readonly clusters: readonly string[] };

/**
 * Decides about an apply that changes clusters of other fleets. A fleet may take clusters from one that rests; from one that is paused or
 * has waves left, only by force. The apply of a single cluster is the way to change it outside the waves.
 * @param fleet name of the fleet that is applied; undefined for a single cluster
 */
export function decideBesideFleets(
  owners: readonly OwningFleet[],
  { fleet, force }: { readonly fleet?: string; readonly force?: boolean | undefined },
): { readonly action: 'go' | 'refuse'; readonly reasons: readonly string[] } {
  const others = owners.filter(({ name, phase }) => name !== fleet && (phase !== 'Succeeded' || fleet === DEFAULT_FLEET));
  const isRefused = fleet !== undefined && force !== true && others.some(({ phase }) => phase !== 'Succeeded');
  return { action: isRefused ? 'refuse' : 'go', reasons: others.map(describe) };
}

function describe({ name, phase, clusters: [first, ...more] }: OwningFleet): string {
  const subject = more.length === 0 ? `cluster ${first} belongs` : `cluster ${first} and ${more.length} more belong`;
  return `${subject} to fleet ${name}${phase === 'Succeeded' ? '' : ` (${phase})`}, whose waves and pauses this apply does not follow`;
}
