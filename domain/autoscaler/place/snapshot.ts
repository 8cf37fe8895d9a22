import { Chunk } from './chunk.ts';
import type { DomainCounter } from './domain-counter.ts';
import type { AutoscalerInput, PodRow } from '../input.ts';
import { makeShapes } from './make-shapes.ts';
import type { NodeTemplate } from '../memory.ts';
import type { KnownTemplate } from './node-template.ts';
import { readinessOf } from './node-readiness.ts';
import { CLUSTER, HOSTNAME, NodeKinds, type NodeLike } from './node-kinds.ts';
import type { PlacedPods } from './placed-pods.ts';
import type { PodClass } from '../pod-class.ts';
import { refuseNodeAffinity } from './predicates/node-affinity.ts';
import { refuseTaints } from './predicates/taints.ts';
import { refuseVolumes } from './predicates/volumes.ts';
import type { Refusal } from '../refusal.ts';
import type { Shape } from './shape.ts';
import { compareNames } from '../../scale/failure-domains.ts';

/**
 * One or more Nodes in exactly the same state, which the scheduling simulation handles together. Each existing Node is a slot of its own.
 */
export type Slot = {
  readonly like: NodeLike;
  readonly kind: number;
  count: number;
  /** Free resources per Node, indexed by resource. */
  readonly free: number[];
  /** Number of Pods per Node, by class of equal Pods. */
  readonly pods: Map<number, number>;
  /** Whether the simulation may place Pods on these Nodes. For existing Nodes only `setOpen` may change it. */
  isOpen: boolean;
  /** False for new Nodes on which the scale-up simulation has placed no Pod. Such Nodes need not be created. */
  isUsed: boolean;
  /** Cache of the free resources of this Node and its neighbours in the list. Undefined for Nodes that do not exist yet. */
  chunk?: Chunk;
};

/** Nodes that share all topology domains that Pods refer to, such as zone and region. The host name is not considered. */
export type Pool = { readonly domains: readonly number[]; readonly slots: Slot[] };

/** An undo log entry of the scheduling simulation: `pods` Pods were placed on each of `nodes` identical Nodes. */
type Placed = { readonly pool: Pool; readonly slot: Slot; readonly index: number; readonly pods: number; readonly nodes: number };

/** Position in the simulated cluster's lists of Nodes at which the search for a Node with room starts. */
export type Start = { readonly pool: number; readonly place: number };
const beginning: Start = { pool: 0, place: 0 };

/** A model of the cluster's Nodes and Pods on which the autoscaler simulates scheduling. Placements can be undone. */
export class Snapshot {
  readonly shapes: readonly Shape[];
  readonly pools: Pool[] = [];
  /** Simulated state of each existing Node, in the order of the autoscaler's input. */
  readonly slots: readonly Slot[];
  readonly resources: string[] = [];
  readonly #input: AutoscalerInput;
  readonly #places: ReadonlyMap<PodClass, number>;
  readonly #spreads: ReadonlySet<DomainCounter>;
  readonly #pools = new Map<Slot, Pool>();
  readonly #numbers = new Map<string, number>();
  readonly #kinds: NodeKinds;
  readonly #topologyKeys: readonly string[];
  /** For each topology key, maps the name of each domain, such as a zone, to its number. */
  readonly #domains: readonly Map<string, number>[];
  readonly #log: Placed[] = [];
  readonly #starts = new Map<number, Start>();
  /** Earlier start positions of the search for a Node with room, kept so that undoing placements can restore them. */
  readonly #earlierStarts: { readonly at: number; readonly index: number; readonly start: Start }[] = [];

  /** @param others Pod classes in addition to `input.classes`, such as those of DaemonSets; their indexes follow those of the input */
  constructor(input: AutoscalerInput, { onNodes }: PlacedPods, others: readonly PodClass[] = []) {
    this.#input = input;
    const classes = [...input.classes, ...others];
    this.#places = new Map(classes.map((podClass, index) => [podClass, index]));
    const twins = separateLeaving(input, onNodes, classes);
    const keys = classes.flatMap(({ affinity = [], antiAffinity = [], spread = [] }) =>
      [...affinity, ...antiAffinity, ...spread].map(({ topologyKey }) => topologyKey),
    );
    this.#topologyKeys = [
      ...new Set([...keys, ...(Object.values(input.claims).some(({ forOnePod }) => forOnePod) ? [CLUSTER] : [])]),
    ].filter((key) => key !== HOSTNAME);
    this.#domains = this.#topologyKeys.map(() => new Map());
    this.#kinds = new NodeKinds(classes, input.claims, this.#topologyKeys);
    this.shapes = makeShapes({
      classes,
      leaving: new Set(twins.values()),
      input,
      topologyKeys: this.#topologyKeys,
      numberOfResource: (name) => this.#numberOf(name),
    });
    this.#spreads = new Set(
      this.shapes.flatMap(({ rules }) => rules.filter(({ kind }) => kind === 'spread').map(({ counter }) => counter)),
    );
    this.slots = input.nodes.map((node) => this.#makeSlot(node, node, 1));
    // Sorted by name, so that decisions do not depend on the order in which the API lists Nodes.
    for (const [index, node] of [...input.nodes.entries()].sort(([, a], [, b]) => compareNames(a, b))) {
      const slot = this.slots[index];
      if (slot === undefined) continue;
      slot.isOpen = node.cordoned !== true && node.deleting !== true && readinessOf(node, input) === 'ready';
      this.#pools.set(slot, this.addSlot(this.pools, slot));
    }
    this.knowDomains(this.pools);
    for (const [place, rows] of onNodes.entries()) {
      const slot = this.slots[place];
      for (const row of slot === undefined ? [] : rows) {
        const index = isLeaving(row, input) ? (twins.get(row[1]) ?? row[1]) : row[1];
        const { priority = 0 } = classes[index] ?? {};
        if (priority >= input.settings.expendablePodsPriorityCutoff) slot?.pods.set(index, (slot.pods.get(index) ?? 0) + 1);
      }
    }
    for (const [slot, pool] of this.#pools) for (const [index, pods] of slot.pods) this.#take(pool, slot, index, pods, 1);
  }

  #makeSlot(like: NodeLike, { allocatable, volumeLimits = {} }: Pick<NodeTemplate, 'allocatable' | 'volumeLimits'>, count: number): Slot {
    // Defaults for limits that a Node does not report: any number of volumes for a CSI driver, and 0 of every other resource.
    const free = this.resources.map((name) => (name.startsWith('volumes of ') ? Number.POSITIVE_INFINITY : 0));
    for (const name in allocatable) free[this.#numberOf(name)] = allocatable[name] ?? 0;
    for (const driver in volumeLimits) free[this.#numberOf(`volumes of ${driver}`)] = volumeLimits[driver] ?? 0;
    return { like, kind: this.#kinds.numberOf(like), count, free, pods: new Map(), isOpen: true, isUsed: like.name !== undefined };
  }

  /** Returns the set of Nodes that are in the same topology domains, such as zone and region, as an existing Node. */
  poolOf(slot: Slot): Pool | undefined {
    return this.#pools.get(slot);
  }

  /** Adds identical Nodes to the simulation, grouped with the Nodes in the same topology domains, such as zone and region. */
  addSlot(pools: Pool[], slot: Slot): Pool {
    const domains = this.#topologyKeys.map((key, place) => this.#domainOf(place, key === CLUSTER ? CLUSTER : slot.like.labels[key]));
    let pool = pools.find((each) => each.domains.every((domain, place) => domain === domains[place]));
    if (pool === undefined) {
      pool = { domains, slots: [] };
      pools.push(pool);
    }
    const before = pool.slots.at(-1)?.chunk;
    pool.slots.push(slot);
    if (pools === this.pools) this.#starts.clear();
    if (slot.like.name === undefined) return pool;
    slot.chunk = before === undefined || before.isFull ? new Chunk() : before;
    slot.chunk.add(slot, pool.slots.length);
    return pool;
  }

  /** Creates `count` identical simulated Nodes from a node group's template, each with its DaemonSet Pods. */
  makeNew(template: KnownTemplate, count: number): Slot {
    const slot = this.#makeSlot({ labels: template.labels, taints: template.taints }, template, count);
    for (const name in template.overhead) {
      const number = this.#numberOf(name);
      slot.free[number] = (slot.free[number] ?? 0) - (template.overhead[name] ?? 0);
    }
    for (const podClass of template.daemonSets) {
      const index = this.#places.get(podClass);
      if (index === undefined) continue;
      slot.pods.set(index, 1);
      this.#fillUp(slot, index, 1);
    }
    return slot;
  }

  /** Simulates adding `pods` Pods to each Node in a set of identical Nodes. If `pods` is negative, removes that many Pods. */
  place(pool: Pool, slot: Slot, index: number, pods: number): void {
    const placed = { pool, slot, index, pods, nodes: slot.count };
    this.#move(placed, pods);
    this.#log.push(placed);
  }

  /**
   * Returns where to start searching for a Node with room for a class of Pods. Earlier Nodes have already refused such a Pod, and only
   * undoing placements can free room on them.
   */
  startFor(index: number): Start {
    return this.#starts.get(index) ?? beginning;
  }

  startLater(index: number, start: Start): void {
    this.#earlierStarts.push({ at: this.#log.length, index, start: this.startFor(index) });
    this.#starts.set(index, start);
  }

  /** Returns a checkpoint of the scheduling simulation, so that later Pod placements can be undone. */
  mark(): number {
    return this.#log.length;
  }

  undo(mark: number): void {
    while ((this.#earlierStarts.at(-1)?.at ?? -1) >= mark) {
      const { index = 0, start = beginning } = this.#earlierStarts.pop() ?? {};
      this.#starts.set(index, start);
    }
    while (this.#log.length > mark) {
      const placed = this.#log.pop();
      if (placed !== undefined) this.#move(placed, -placed.pods);
    }
  }

  #move({ pool, slot, index, nodes }: Placed, pods: number): void {
    const after = (slot.pods.get(index) ?? 0) + pods;
    if (after === 0) slot.pods.delete(index);
    else slot.pods.set(index, after);
    this.#take(pool, slot, index, pods, nodes);
  }

  #take(pool: Pool, slot: Slot, index: number, pods: number, nodes: number): void {
    const shape = this.shapes[index];
    if (shape === undefined) return;
    this.#fillUp(slot, index, pods);
    for (const counter of shape.countedBy) {
      if (counter.countsOn?.(slot) === false) continue;
      const domain = counter.key < 0 ? 0 : (pool.domains[counter.key] ?? -1);
      if (domain >= 0) counter.add(domain, pods * nodes);
    }
  }

  #fillUp({ free, chunk }: Slot, index: number, pods: number): void {
    chunk?.touch();
    const { resources = [], amounts = [] } = this.shapes[index] ?? {};
    for (let place = 0; place < resources.length; place += 1) {
      const resource = resources[place] ?? 0;
      free[resource] = (free[resource] ?? 0) - (amounts[place] ?? 0) * pods;
    }
  }

  /**
   * Registers the topology domains of the given Nodes, because a spread constraint counts a zone even if no matching Pod runs there.
   * @returns a function that unregisters the newly added domains
   */
  knowDomains(pools: readonly Pool[]): () => void {
    const news: (() => void)[] = [];
    for (const { domains, slots } of this.#spreads.size === 0 ? [] : pools) {
      for (const counter of this.#spreads) {
        const domain = domains[counter.key] ?? -1;
        if (slots.some((slot) => counter.countsOn?.(slot) !== false) && counter.know(domain)) news.push(() => counter.forget(domain));
      }
    }
    return () => {
      for (const forget of news) forget();
    };
  }

  /** Returns whether a Pod can run on a Node, ignoring free resources and other Pods. */
  fits(shape: Shape, slot: Slot): boolean {
    if (shape.isPinned) return this.refuseAlways(shape, slot) === undefined;
    return (shape.fits[slot.kind] ??= this.refuseAlways(shape, slot) === undefined);
  }

  refuseAlways({ podClass }: Shape, { like }: Slot): Refusal | undefined {
    if (podClass.dynamicResources === true) return { code: 'DynamicResources' };
    return refuseNodeAffinity(podClass, like) ?? refuseTaints(podClass, like.taints) ?? refuseVolumes(podClass, like, this.#input.claims);
  }

  /** Returns the names of a topology key and a domain from their indexes, for example "topology.kubernetes.io/zone" and "zone-a". */
  nameDomain(key: number, domain: number): { readonly topologyKey: string; readonly domain?: string } {
    const topologyKey = this.#topologyKeys[key] ?? HOSTNAME;
    const name = [...(this.#domains[key]?.keys() ?? [])][domain];
    return { topologyKey, ...(name !== undefined && { domain: name }) };
  }

  #domainOf(place: number, value: string | undefined): number {
    const names = this.#domains[place];
    if (value === undefined || names === undefined) return -1;
    const known = names.get(value) ?? names.size;
    names.set(value, known);
    return known;
  }

  #numberOf(name: string): number {
    const known = this.#numbers.get(name);
    if (known !== undefined) return known;
    this.#numbers.set(name, this.resources.length);
    return this.resources.push(name) - 1;
  }
}

/**
 * Creates separate Pod classes for Pods that are terminating or whose Node is being removed, so that spread constraints can ignore them.
 * @returns a map from the index of each original class to the index of its copy
 */
function separateLeaving(input: AutoscalerInput, onNodes: PlacedPods['onNodes'], classes: PodClass[]): ReadonlyMap<number, number> {
  const twins = new Map<number, number>();
  for (const rows of onNodes) {
    for (const row of rows) {
      const podClass = isLeaving(row, input) ? classes[row[1]] : undefined;
      if (podClass !== undefined && !twins.has(row[1])) twins.set(row[1], classes.push(podClass) - 1);
    }
  }
  return twins;
}

function isLeaving(row: PodRow, { nodes }: AutoscalerInput): boolean {
  return row[4] !== undefined || nodes[row[2]]?.deleting === true;
}

export function setOpen(slot: Slot, isOpen: boolean): void {
  slot.isOpen = isOpen;
  slot.chunk?.touch();
}
