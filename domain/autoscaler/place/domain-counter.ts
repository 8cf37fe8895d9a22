import type { NodeOfKind } from './node-kinds.ts';

/**
 * Counts matching Pods in each topology domain, such as each zone, for an affinity or spread rule. Domains are identified by number, and
 * are registered once they contain a Node or a Pod.
 */
export class DomainCounter {
  /** Index of the topology key, such as the zone label, by which Pods are counted; −1 if they are counted per Node. */
  readonly key: number;
  readonly classes: ReadonlySet<number>;
  /** Selects the Nodes whose Pods are counted; undefined selects all Nodes. */
  readonly countsOn: ((node: NodeOfKind) => boolean) | undefined;
  total = 0;
  readonly #pods: number[] = [];
  readonly #knownBy: ('Node' | 'Pod' | undefined)[] = [];
  #known = 0;
  /** Caches the topology domain with the fewest Pods, and the second-lowest Pod count. Any change of a count invalidates the cache. */
  #lowest: { readonly domain: number; readonly pods: number; readonly next: number } | undefined;

  constructor(key: number, classes: ReadonlySet<number>, countsOn?: (node: NodeOfKind) => boolean) {
    this.key = key;
    this.countsOn = countsOn;
    this.classes = classes;
  }

  /**
   * Registers a topology domain, such as a zone, that contains a Node.
   * @returns whether the domain was unknown before
   */
  know(domain: number): boolean {
    if (domain < 0 || this.#knownBy[domain] !== undefined) return false;
    this.#knownBy[domain] = 'Node';
    this.#known += 1;
    this.#lowest = undefined;
    return true;
  }

  /** Unregisters a topology domain, such as a zone, that only had a simulated new Node. A domain with Pods stays registered. */
  forget(domain: number): void {
    if (this.#knownBy[domain] !== 'Node') return;
    this.#knownBy[domain] = 'Pod';
    this.add(domain, 0);
  }

  /** Adds `pods` to the Pod count of a topology domain, such as a zone. A negative number subtracts. */
  add(domain: number, pods: number): void {
    if (this.#knownBy[domain] === undefined) {
      this.#knownBy[domain] = 'Pod';
      this.#known += 1;
    }
    this.#pods[domain] = this.in(domain) + pods;
    this.total += pods;
    this.#lowest = undefined;
    if (this.#pods[domain] > 0 || this.#knownBy[domain] === 'Node') return;
    this.#knownBy[domain] = undefined;
    this.#known -= 1;
  }

  in(domain: number): number {
    return this.#pods[domain] ?? 0;
  }

  /** Returns the number of topology domains, counting `domain` even if it has no Node or Pod yet. */
  domainsWith(domain: number): number {
    return this.#known + (this.#knownBy[domain] === undefined ? 1 : 0);
  }

  /** Returns the lowest Pod count among the topology domains other than `domain`; Infinity if there is no other. */
  lowestBut(domain: number): number {
    this.#lowest ??= this.#findLowest();
    return this.#lowest.domain === domain ? this.#lowest.next : this.#lowest.pods;
  }

  #findLowest() {
    let [lowest, pods, next] = [-1, Number.POSITIVE_INFINITY, Number.POSITIVE_INFINITY];
    for (let domain = 0; domain < this.#knownBy.length; domain += 1) {
      if (this.#knownBy[domain] === undefined) continue;
      const here = this.in(domain);
      if (here < pods) [lowest, pods, next] = [domain, here, pods];
      else if (here < next) next = here;
    }
    return { domain: lowest, pods, next };
  }
}
