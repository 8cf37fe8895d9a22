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

/** The keys appear in a plan's JSON. */
export type LeftClusters = {
  /** Clusters that were last applied together with a folder's clusters, and have left the folder since. */
  readonly removedClusters: readonly string[];
  /** Further clusters outside the folder. Those of another Fleet are left out. */
  readonly otherClusters: readonly string[];
};

/** Sorts the `others`, which run beside the clusters of a folder. Folders without a Fleet share the default one. */
export function findLeftClusters(
  { fleet, names, others }: { readonly fleet: string; readonly names: readonly string[]; readonly others: readonly string[] },
  fleets: readonly OwningFleet[],
): LeftClusters {
  const own = fleets.find(
    ({ name, clusters }) => name === fleet && (fleet !== DEFAULT_FLEET || clusters.some((each) => names.includes(each))),
  );
  const [removed, foreign] = [
    new Set(own?.clusters),
    new Set(fleets.flatMap(({ name, clusters }) => ([fleet, DEFAULT_FLEET].includes(name) ? [] : clusters))),
  ];
  return {
    removedClusters: others.filter((name) => removed.has(name) && !foreign.has(name)),
    otherClusters: others.filter((name) => !removed.has(name) && !foreign.has(name)),
  };
}
