import type { KnownTemplate } from '../place/node-template.ts';
import type { Resources } from '../pod-class.ts';

/** Labels that only say where a Node is. They are ignored when groups are compared. */
const placeLabels: readonly string[] = [
  'kubernetes.io/hostname',
  'topology.kubernetes.io/zone',
  'topology.kubernetes.io/region',
  'failure-domain.beta.kubernetes.io/zone',
  'failure-domain.beta.kubernetes.io/region',
];

/** Returns whether the Nodes of two groups have the same labels and nearly the same resources. */
export function areSimilar(a: KnownTemplate, b: KnownTemplate, ignoredLabels: readonly string[]): boolean {
  const ignored = [...placeLabels, ...ignoredLabels];
  return (
    areClose(a.capacity, b.capacity, (name) => (name === 'memory' ? 0.015 : 0)) &&
    areClose(a.allocatable, b.allocatable, () => 0.05) &&
    areClose(freeOf(a), freeOf(b), () => 0.05) &&
    Object.keys({ ...a.labels, ...b.labels }).every((key) => ignored.includes(key) || a.labels[key] === b.labels[key])
  );
}

function areClose(a: Resources, b: Resources, tolerance: (resource: string) => number): boolean {
  return !Object.keys({ ...a, ...b }).some((name) => {
    const [one = 0, other = 0] = [a[name], b[name]];
    return Math.abs(one - other) > Math.max(one, other) * tolerance(name);
  });
}

function freeOf({ allocatable, overhead, daemonSets }: KnownTemplate): Resources {
  const taken = [overhead, ...daemonSets.map(({ requests }) => requests)];
  return Object.fromEntries(
    Object.entries(allocatable).map(([name, amount]) => [name, amount - taken.reduce((sum, each) => sum + (each[name] ?? 0), 0)]),
  );
}

type Sized = { readonly name: string; readonly size: number; readonly max: number };

/**
 * Distributes Nodes one by one, each to the smallest group that is below its maximum size.
 * @returns the number of Nodes for each group
 */
export function balance(groups: readonly Sized[], nodes: number): ReadonlyMap<string, number> {
  const sizes = new Map(groups.map(({ name, size }) => [name, size]));
  for (let left = nodes; left > 0; left -= 1) {
    const open = groups.filter(({ name, max }) => (sizes.get(name) ?? 0) < max);
    const [smallest] = open.toSorted((a, b) => (sizes.get(a.name) ?? 0) - (sizes.get(b.name) ?? 0) || (a.name < b.name ? -1 : 1));
    if (smallest === undefined) break;
    sizes.set(smallest.name, (sizes.get(smallest.name) ?? 0) + 1);
  }
  return new Map(groups.map(({ name, size }) => [name, (sizes.get(name) ?? 0) - size]));
}
