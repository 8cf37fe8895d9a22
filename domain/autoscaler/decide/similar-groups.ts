import type { KnownTemplate } from '../place/node-template.ts';
import type { Labels, Resources } from '../pod-class.ts';

/** Labels that only say where a Node is. They are ignored when groups are compared. */
const placeLabels: readonly string[] = [
  'kubernetes.io/hostname',
  'topology.kubernetes.io/zone',
  'topology.kubernetes.io/region',
  'failure-domain.beta.kubernetes.io/zone',
  'failure-domain.beta.kubernetes.io/region',
];

/**
 * Returns the first difference between the Nodes of two groups, for example `label disk`; undefined if the groups are
 * similar.
 */
export function findUnlikeness(a: KnownTemplate, b: KnownTemplate, ignoredLabels: readonly string[]): string | undefined {
  const resource = findUnequal(a.capacity, b.capacity, (name) => (name === 'memory' ? 0.015 : 0));
  if (resource !== undefined) return `capacity ${resource}`;
  const allocatable = findUnequal(a.allocatable, b.allocatable, () => 0.05);
  if (allocatable !== undefined) return `allocatable ${allocatable}`;
  const free = findUnequal(freeOf(a), freeOf(b), () => 0.05);
  if (free !== undefined) return `free ${free}`;
  const label = findOtherLabel(a.labels, b.labels, [...placeLabels, ...ignoredLabels]);
  return label === undefined ? undefined : `label ${label}`;
}

function findUnequal(a: Resources, b: Resources, tolerance: (resource: string) => number): string | undefined {
  const names = [...new Set([...Object.keys(a), ...Object.keys(b)])].sort();
  return names.find((name) => {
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

function findOtherLabel(a: Labels, b: Labels, ignored: readonly string[]): string | undefined {
  const keys = [...new Set([...Object.keys(a), ...Object.keys(b)])].filter((key) => !ignored.includes(key)).sort();
  return keys.find((key) => a[key] !== b[key]);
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
