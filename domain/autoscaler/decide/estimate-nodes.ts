import type { KnownTemplate } from '../place/node-template.ts';
import { placePods } from '../place/place-pods.ts';
import type { Pool, Slot, Snapshot } from '../place/snapshot.ts';
import type { Shape } from '../place/shape.ts';

/** Number of waiting Pods of one class. */
export type Pending = { readonly index: number; readonly pods: number };

/** A node group, and the number of Nodes that it may still get. */
export type Room = { readonly name: string; readonly template: KnownTemplate; readonly room: number };

export type Estimate = {
  /** Number of new Nodes that the Pods need, by node group. */
  readonly nodes: ReadonlyMap<string, number>;
  /** Number of Pods that would run thanks to the new Nodes, by class. */
  readonly placed: ReadonlyMap<number, number>;
  /** For each node group, the number of new Nodes that no other group could provide, because their Pods need this group's zone. */
  readonly bound: ReadonlyMap<string, number>;
};

/**
 * Returns how many new Nodes the pending Pods need in the given node groups. Simulates placing the largest Pods first, each on the first
 * Node with room. Identical Nodes are handled together, so their number does not affect the running time. Leaves the snapshot of the
 * cluster unchanged.
 */
export function estimateNodes(snapshot: Snapshot, groups: readonly Room[], pending: readonly Pending[]): Estimate {
  const mark = snapshot.mark();
  const estimate = packPods(snapshot, groups, pending);
  snapshot.undo(mark);
  return estimate;
}

/** Places pending Pods on simulated new Nodes and returns how many Nodes they need. The caller must undo the placements. */
export function packPods(snapshot: Snapshot, groups: readonly Room[], pending: readonly Pending[]): Estimate {
  const pools: Pool[] = [];
  const owners = new Map<Slot['like'], string>();
  const news: Slot[] = [];
  for (const { name, template, room } of groups) {
    const slot = snapshot.makeNew(template, room);
    news.push(slot);
    owners.set(slot.like, name);
    snapshot.addSlot(pools, slot);
  }
  // Tells the spread constraints about the zones of all growing node groups, so that Pods also spread to zones that have no Node yet.
  const forget = groups.length > 1 ? snapshot.knowDomains(pools) : undefined;
  const [first] = groups;
  const sizes = new Map(pending.map(({ index }) => [index, sizeOn(snapshot, first?.template, index)]));
  const placed = new Map<number, number>();
  for (const { index, pods } of pending.toSorted((a, b) => (sizes.get(b.index) ?? 0) - (sizes.get(a.index) ?? 0))) {
    // With minDomains, a spread constraint may allow more Pods on existing Nodes once enough Nodes are added, so those are tried too.
    const hasMinDomains = snapshot.shapes[index]?.nodeRules.some((rule) => rule.kind === 'spread' && rule.minDomains > 1) === true;
    const count = placePods(snapshot, hasMinDomains ? [...snapshot.pools, ...pools] : pools, index, pods);
    if (count > 0) placed.set(index, count);
  }
  forget?.();
  const used = pools.flatMap(({ slots }) => slots).filter(({ isUsed }) => isUsed);
  const count = (slots: readonly Slot[]): ReadonlyMap<string, number> => {
    const counts = new Map<string, number>();
    for (const { like, count: nodes } of slots) {
      const owner = owners.get(like);
      if (owner !== undefined) counts.set(owner, (counts.get(owner) ?? 0) + nodes);
    }
    return counts;
  };
  const isBound = (shape: Shape | undefined) => shape !== undefined && !news.every((slot) => snapshot.fits(shape, slot));
  const boundClasses = groups.length < 2 ? [] : [...placed.keys()].filter((index) => isBound(snapshot.shapes[index]));
  const bound = used.filter(({ pods }) => boundClasses.some((index) => pods.has(index)));
  return { nodes: count(used), placed, bound: count(bound) };
}

function sizeOn(snapshot: Snapshot, template: KnownTemplate | undefined, index: number): number {
  const { cpu = 0, memory = 0 } = snapshot.shapes[index]?.podClass.requests ?? {};
  return cpu / (template?.allocatable['cpu'] ?? 1) + memory / (template?.allocatable['memory'] ?? 1);
}
