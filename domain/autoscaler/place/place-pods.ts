import type { DomainCounter } from './domain-counter.ts';
import type { DomainRule, Shape } from './shape.ts';
import type { Pool, Slot, Snapshot } from './snapshot.ts';

/** Number of new Nodes that the simulated placement of Pods may still add. */
type NewNodes = { left: number };

/**
 * Simulates scheduling identical Pods, each on the first Node that can take it. Adds a Node only for a Pod that no other Node
 * can take.
 * @returns the number of placed Pods
 */
export function placePods(snapshot: Snapshot, pools: readonly Pool[], index: number, pods: number): number {
  const shape = snapshot.shapes[index];
  if (shape === undefined) return 0;
  const place = shape.rules.length === 0 && shape.nodeRules.length === 0 ? placeAnywhere : placeByRules;
  return place(snapshot, pools, { shape, index }, pods);
}

/**
 * Places identical Pods without affinity or spread rules. The search never revisits a Node, because a Node that refused one of these Pods
 * would refuse the rest too.
 */
function placeAnywhere(snapshot: Snapshot, pools: readonly Pool[], { shape, index }: PodOfClass, pods: number): number {
  const floor = Number.POSITIVE_INFINITY;
  if (pools !== snapshot.pools) {
    let left = pods;
    for (const newNodes of [{ left: 0 }, { left: Number.POSITIVE_INFINITY }]) {
      for (const pool of pools) {
        if (left > 0) left -= fill(snapshot, { pool, shape, index, from: 0, floor, newNodes }, left).placed;
      }
    }
    return pods - left;
  }
  let { pool: at, place: from } = snapshot.startFor(index);
  let left = pods;
  for (; left > 0 && at < pools.length; at += 1) {
    const pool = pools[at];
    if (pool === undefined) break;
    const { placed, next } = fill(snapshot, { pool, shape, index, from, floor, newNodes: { left: 0 } }, left);
    left -= placed;
    from = left === 0 ? next : 0;
    if (left === 0) break;
  }
  snapshot.startLater(index, { pool: at, place: from });
  return pods - left;
}

/**
 * Places identical Pods with affinity or spread rules. Adds new Nodes only if no existing Node can take a Pod. Then retries the existing
 * Nodes, because the rules may now allow more Pods there.
 */
function placeByRules(snapshot: Snapshot, pools: readonly Pool[], pod: PodOfClass, pods: number): number {
  const { shape } = pod;
  const isSpread = shape.rules.some(({ kind }) => kind === 'spread');
  const starts = pools.map(() => 0);
  let left = pods;
  while (left > 0) {
    const { floor, missing } = levelOfNodes(snapshot, pools, shape);
    for (const [place, { slots }] of pools.entries()) starts[place] = skipFull(slots, shape, starts[place] ?? 0);
    // Limits how many new Nodes one pass adds, because each added Node can let spread constraints allow more Pods on existing Nodes.
    const atOnce = isSpread ? 1 : missing > 0 ? missing : Number.POSITIVE_INFINITY;
    const placed =
      placeOnce(snapshot, pools, { ...pod, floor, starts, newNodes: { left: 0 } }, left) ||
      placeOnce(snapshot, pools, { ...pod, floor, starts, newNodes: { left: atOnce } }, left);
    if (placed === 0) break;
    left -= placed;
  }
  return pods - left;
}

/**
 * Places as many Pods in each topology domain, such as a zone, as their rules allow. Repeats until no more Pods fit, because a Pod in one
 * zone may let a spread constraint allow more in another.
 */
function placeOnce(
  snapshot: Snapshot,
  pools: readonly Pool[],
  { starts, ...how }: Omit<Filling, 'pool' | 'from'> & { readonly starts: readonly number[] },
  pods: number,
): number {
  const from = [...starts];
  let left = pods;
  for (let progress = true; progress && left > 0;) {
    progress = false;
    for (const [place, pool] of pools.entries()) {
      const room = Math.min(left, roomInDomain(how.shape, pool.domains));
      if (room <= 0 || from[place] === pool.slots.length) continue;
      const { placed, next } = fill(snapshot, { ...how, pool, from: from[place] ?? 0 }, room);
      from[place] = next;
      left -= placed;
      progress ||= placed > 0;
    }
  }
  return pods - left;
}

/** Returns the index of the first Node at or after `from` that is not too full for a Pod. */
function skipFull(slots: readonly Slot[], { resources, amounts }: Shape, from: number): number {
  const isFull = ({ isUsed, free }: Slot): boolean =>
    isUsed && resources.some((resource, place) => (free[resource] ?? 0) < (amounts[place] ?? 0));
  let place = from;
  for (let slot = slots[place]; slot !== undefined && isFull(slot); slot = slots[place]) place += 1;
  return place;
}

type PodOfClass = { readonly shape: Shape; readonly index: number };

/** Parameters for placing equal Pods in the scheduling simulation. `floor`: lowest count of matching Pods on any Node. */
type Filling = PodOfClass & { readonly pool: Pool; readonly from: number; readonly floor: number; readonly newNodes: NewNodes };

function fill(
  snapshot: Snapshot,
  { pool, shape, index, from, floor, newNodes }: Filling,
  pods: number,
): { readonly placed: number; readonly next: number } {
  let left = pods;
  let place = findOpen(pool, shape, from);
  for (; place < pool.slots.length; place = findOpen(pool, shape, place + 1)) {
    const slot = pool.slots[place];
    if (slot === undefined) break;
    const { isUsed } = slot;
    if (!isUsed && newNodes.left < 1) continue;
    const each = Math.min(left, roomOnNode(snapshot, shape, slot, index, floor));
    if (each <= 0) continue;
    const most = isUsed ? slot.count : Math.min(slot.count, newNodes.left);
    const nodes = isForOneNode(shape) ? 1 : Math.min(most, Math.floor(left / each));
    const filled = split(pool, place, nodes);
    if (!isUsed) newNodes.left -= nodes;
    filled.isUsed = true;
    snapshot.place(pool, filled, index, each);
    left -= each * nodes;
    // Stops without advancing the search position, because the Nodes just used may have room for more Pods.
    if (left === 0) break;
  }
  return { placed: pods - left, next: place };
}

/** Returns the index of the next Node that the simulation may place a Pod on. Skips existing Nodes without enough free resources. */
function findOpen({ slots }: Pool, shape: Shape, from: number): number {
  let place = from;
  for (let slot = slots[place]; slot !== undefined; slot = slots[place]) {
    const found = slot.chunk?.findRoom(shape, place) ?? place;
    if (slot.chunk === undefined ? slot.isOpen : found < slot.chunk.end) return found;
    place = slot.chunk?.end ?? place + 1;
  }
  return place;
}

/** Splits a set of identical simulated Nodes in two, so that each part can get different Pods. Returns the part with `nodes` Nodes. */
function split(pool: Pool, place: number, nodes: number): Slot {
  const slot = pool.slots[place];
  if (slot === undefined) throw new RangeError(`no slot ${place}`);
  if (slot.count === nodes) return slot;
  const part = { ...slot, count: nodes, free: [...slot.free], pods: new Map(slot.pods) };
  slot.count -= nodes;
  pool.slots.splice(place, 0, part);
  return part;
}

/** Returns whether Pod affinity forces all Pods of a class onto one Node: the Node on which the first of them is placed. */
function isForOneNode({ nodeRules }: Shape): boolean {
  return nodeRules.some(({ kind }) => kind === 'together');
}

/** Returns how many more Pods of one class fit on a single simulated Node. */
function roomOnNode(snapshot: Snapshot, shape: Shape, slot: Slot, index: number, floor: number): number {
  let room = Number.POSITIVE_INFINITY;
  for (let place = 0; place < shape.resources.length; place += 1) {
    const fits = Math.floor((slot.free[shape.resources[place] ?? 0] ?? 0) / (shape.amounts[place] ?? 1));
    if (fits < 1) return 0;
    if (fits < room) room = fits;
  }
  if (!snapshot.fits(shape, slot)) return 0;
  if (shape.apart.size > 0) {
    if (shares(shape.apart, slot.pods)) return 0;
    if (shape.apart.has(index)) room = 1;
  }
  for (const rule of shape.nodeRules) room = Math.min(room, roomByNodeRule(rule, slot, floor));
  return room;
}

/** Returns how many more Pods a per-Node affinity or spread rule allows on a Node. `floor`: lowest count of matching Pods on any Node. */
export function roomByNodeRule(rule: DomainRule, slot: Slot, floor: number): number {
  const here = countOn(rule.counter, slot);
  if (rule.kind === 'spread') {
    return rule.self ? floor + rule.maxSkew - here : here - Math.min(floor, here) <= rule.maxSkew ? Number.POSITIVE_INFINITY : 0;
  }
  if (rule.kind === 'apart') return here === 0 ? Number.POSITIVE_INFINITY : 0;
  return here > 0 || (rule.self && rule.all.every(({ total }) => total === 0)) ? Number.POSITIVE_INFINITY : 0;
}

/** Returns how many more Pods of a class their affinity and spread rules allow in these topology domains, such as a zone. */
function roomInDomain({ rules }: Shape, domains: readonly number[]): number {
  let room = Number.POSITIVE_INFINITY;
  for (const rule of rules) room = Math.min(room, roomByRule(rule, domains[rule.counter.key] ?? -1));
  return room;
}

export function roomByRule(rule: DomainRule, domain: number): number {
  const { counter } = rule;
  const here = counter.in(domain);
  if (rule.kind === 'apart') return domain < 0 ? Number.POSITIVE_INFINITY : here > 0 ? 0 : rule.self ? 1 : Number.POSITIVE_INFINITY;
  if (domain < 0) return 0;
  if (rule.kind === 'together') return here > 0 || (rule.self && rule.all.every(({ total }) => total === 0)) ? Number.POSITIVE_INFINITY : 0;
  const lowest = counter.domainsWith(domain) < rule.minDomains ? 0 : counter.lowestBut(domain);
  if (rule.self) return lowest + rule.maxSkew - here;
  return here - Math.min(lowest, here) <= rule.maxSkew ? Number.POSITIVE_INFINITY : 0;
}

/**
 * Returns the inputs for a constraint that spreads Pods over Nodes. `floor`: lowest count of matching Pods on any Node (Infinity without
 * Nodes). `missing`: number of Nodes still needed to reach minDomains; until then `floor` is 0.
 */
export function levelOfNodes(
  snapshot: Snapshot,
  pools: readonly Pool[],
  { nodeRules }: Shape,
): { readonly floor: number; readonly missing: number } {
  const rule = nodeRules.find(({ kind }) => kind === 'spread');
  if (rule?.kind !== 'spread') return { floor: Number.POSITIVE_INFINITY, missing: 0 };
  let [lowest, nodes] = [Number.POSITIVE_INFINITY, 0];
  const all = pools === snapshot.pools ? pools : new Set([...snapshot.pools, ...pools]);
  for (const { slots } of all) {
    for (const slot of slots) {
      if (!slot.isUsed || rule.counter.countsOn?.(slot) === false) continue;
      nodes += slot.count;
      lowest = Math.min(lowest, countOn(rule.counter, slot));
    }
  }
  return nodes < rule.minDomains ? { floor: 0, missing: rule.minDomains - nodes } : { floor: lowest, missing: 0 };
}

function countOn({ classes }: DomainCounter, { pods }: Slot): number {
  let count = 0;
  if (classes.size < pods.size) for (const index of classes) count += pods.get(index) ?? 0;
  else for (const [index, here] of pods) if (classes.has(index)) count += here;
  return count;
}

function shares(classes: ReadonlySet<number>, pods: ReadonlyMap<number, number>): boolean {
  if (classes.size < pods.size) {
    for (const index of classes) if (pods.has(index)) return true;
    return false;
  }
  for (const index of pods.keys()) if (classes.has(index)) return true;
  return false;
}
