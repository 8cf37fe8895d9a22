import { ClassIndex } from './class-index.ts';
import { DomainCounter } from './domain-counter.ts';
import type { AutoscalerInput } from '../input.ts';
import { CLUSTER, HOSTNAME, isPinned, type NodeLike, type NodeOfKind } from './node-kinds.ts';
import type { PodAffinityTerm, PodClass, SpreadConstraint } from '../pod-class.ts';
import { findPortConflict } from './predicates/host-ports.ts';
import { refuseNodeAffinity } from './predicates/node-affinity.ts';
import { refuseTaints } from './predicates/taints.ts';
import { volumesByDriver } from './predicates/volumes.ts';
import type { DomainRule, Shape } from './shape.ts';

export type ShapeSources = {
  readonly classes: readonly PodClass[];
  /** Classes of Pods that are being deleted. They still use resources, but do not count for spread rules. */
  readonly leaving: ReadonlySet<number>;
  readonly input: Pick<AutoscalerInput, 'claims' | 'namespaces'>;
  readonly topologyKeys: readonly string[];
  readonly numberOfResource: (name: string) => number;
};

/** Prepares each class of equal Pods for simulated scheduling, including the affinity and spread rules between classes. */
export function makeShapes(sources: ShapeSources): readonly Shape[] {
  const { classes, input, numberOfResource } = sources;
  const shapes = classes.map((podClass): Shape => {
    const volumes = [...volumesByDriver(podClass, input.claims)].map(([driver, count]) => [`volumes of ${driver}`, count] as const);
    const needs = [...Object.entries(podClass.requests), ['pods', 1] as const, ...volumes].filter(([, amount]) => amount > 0);
    return {
      podClass,
      resources: needs.map(([name]) => numberOfResource(name)),
      amounts: needs.map(([, amount]) => amount),
      isPinned: isPinned(podClass, input.claims),
      fits: [],
      apart: new Set(),
      rules: [],
      nodeRules: [],
      countedBy: [],
    };
  });
  const linker = new Linker(sources, shapes);
  for (const [index, { antiAffinity, affinity, spread }] of classes.entries()) {
    for (const term of antiAffinity ?? []) linker.keepApart(index, term);
    if (affinity !== undefined) linker.keepTogether(index, affinity);
    for (const constraint of spread ?? []) linker.spread(index, constraint);
  }
  linker.shareVolumes();
  linkHostPorts(shapes);
  return shapes;
}

/**
 * Creates the Pod counters that affinity and spread rules need. Rules that count the same Pods share a counter, and each class of Pods gets
 * the list of counters that count it.
 */
class Linker {
  readonly #sources: ShapeSources;
  readonly #shapes: readonly Shape[];
  readonly #index: ClassIndex;
  readonly #counters = new Map<string, DomainCounter>();

  constructor(sources: ShapeSources, shapes: readonly Shape[]) {
    this.#sources = sources;
    this.#shapes = shapes;
    this.#index = new ClassIndex(sources.classes, sources.input.namespaces);
  }

  /**
   * Applies an anti-affinity term in both directions: the Pod avoids the Pods that the term selects, and they avoid
   * this Pod.
   */
  keepApart(index: number, term: PodAffinityTerm): void {
    const named = this.#index.find(term.pods);
    const own = this.#shapes[index];
    if (own === undefined || named.size === 0) return;
    if (term.topologyKey === HOSTNAME) {
      for (const other of named) {
        own.apart.add(other);
        this.#shapes[other]?.apart.add(index);
      }
      return;
    }
    const key = JSON.stringify(term);
    own.rules.push({ kind: 'apart', counter: this.#counter(`named ${key}`, term.topologyKey, named), self: named.has(index) });
    let owners = this.#counters.get(`owners ${key}`);
    if (owners === undefined) {
      owners = this.#counter(`owners ${key}`, term.topologyKey, new Set());
      for (const other of named) this.#shapes[other]?.rules.push({ kind: 'apart', counter: owners, self: false });
    }
    own.countedBy.push(owners);
  }

  /** Adds a Pod's required Pod affinity to the simulation. Other Pods satisfy the affinity only if they match all of its terms. */
  keepTogether(index: number, terms: readonly PodAffinityTerm[]): void {
    const sets = terms.map(({ pods }) => this.#index.find(pods));
    const named = sets.reduce((both, set) => new Set([...both].filter((other) => set.has(other))));
    const pods = JSON.stringify(terms.map((term) => term.pods));
    const all = terms.map(({ topologyKey }) => this.#counter(`together ${topologyKey} ${pods}`, topologyKey, named));
    for (const [place, counter] of all.entries()) {
      this.#add(index, terms[place]?.topologyKey, { kind: 'together', counter, self: named.has(index), all });
    }
  }

  spread(index: number, { topologyKey, maxSkew, minDomains = 0, labels, ignoresNodeAffinity, honorsTaints }: SpreadConstraint): void {
    const podClass = this.#sources.classes[index];
    if (podClass === undefined) return;
    const { namespace, nodeSelector, nodeAffinity, tolerations } = podClass;
    const selected = labels === undefined ? [] : [...this.#index.find({ labels, namespaces: [namespace] })];
    const named = new Set(selected.filter((other) => !this.#sources.leaving.has(other)));
    const topologyKeys = (podClass.spread ?? []).map((each) => each.topologyKey).filter((key) => key !== HOSTNAME);
    const counts = (like: NodeLike): boolean =>
      topologyKeys.every((key) => like.labels[key] !== undefined) &&
      (ignoresNodeAffinity === true || refuseNodeAffinity(podClass, like) === undefined) &&
      (honorsTaints !== true || refuseTaints(podClass, like.taints) === undefined);
    const known: boolean[] = [];
    const countsOn = ({ kind, like }: NodeOfKind): boolean =>
      this.#shapes[index]?.isPinned === true ? counts(like) : (known[kind] ??= counts(like));
    const key = JSON.stringify([
      'spread',
      namespace,
      labels,
      topologyKeys,
      ignoresNodeAffinity === true || [nodeSelector, nodeAffinity],
      honorsTaints === true && tolerations,
    ]);
    const counter = this.#counter(`${topologyKey} ${key}`, topologyKey, named, countsOn);
    this.#add(index, topologyKey, { kind: 'spread', counter, self: named.has(index), maxSkew, minDomains });
  }

  /**
   * Allows only one Pod for each ReadWriteOncePod volume. Ignores Pods that are being deleted, because they will
   * release the volume.
   */
  shareVolumes(): void {
    const { classes, input, leaving } = this.#sources;
    const users = new Map<string, Set<number>>();
    for (const [index, { namespace, claims = [] }] of classes.entries()) {
      for (const claim of claims) {
        const name = `${namespace}/${claim}`;
        if (input.claims[name]?.forOnePod !== true || leaving.has(index)) continue;
        users.set(name, (users.get(name) ?? new Set()).add(index));
      }
    }
    for (const [name, named] of users) {
      const counter = this.#counter(`mounts ${name}`, CLUSTER, named);
      for (const index of named) {
        this.#add(index, CLUSTER, { kind: 'apart', counter, self: true, claim: name.slice(name.indexOf('/') + 1) });
      }
    }
  }

  #add(index: number, topologyKey: string | undefined, rule: DomainRule): void {
    const shape = this.#shapes[index];
    if (topologyKey === HOSTNAME) shape?.nodeRules.push(rule);
    else shape?.rules.push(rule);
  }

  #counter(key: string, topologyKey: string, classes: ReadonlySet<number>, countsOn?: (node: NodeOfKind) => boolean): DomainCounter {
    const known = this.#counters.get(key);
    if (known !== undefined) return known;
    const counter = new DomainCounter(this.#sources.topologyKeys.indexOf(topologyKey), classes, countsOn);
    this.#counters.set(key, counter);
    for (const index of classes) this.#shapes[index]?.countedBy.push(counter);
    return counter;
  }
}

function linkHostPorts(shapes: readonly Shape[]): void {
  const byPort = new Map<string, number[]>();
  for (const [index, { podClass }] of shapes.entries()) {
    for (const { port, protocol } of podClass.hostPorts ?? []) {
      const key = `${port}/${protocol}`;
      byPort.set(key, [...(byPort.get(key) ?? []), index]);
    }
  }
  for (const indices of byPort.values()) {
    for (const a of indices) {
      for (const b of indices) {
        if (findPortConflict(shapes[a]?.podClass.hostPorts, shapes[b]?.podClass.hostPorts) !== undefined) shapes[a]?.apart.add(b);
      }
    }
  }
}
