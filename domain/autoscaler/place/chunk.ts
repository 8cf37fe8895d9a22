import type { Shape } from './shape.ts';

const size = 32;

type Room = { readonly free: readonly number[]; readonly isOpen: boolean };

/**
 * Caches the free resources of a run of consecutive Nodes in flat arrays. The scheduling simulation scans the arrays to skip full Nodes
 * quickly, because most Nodes have no room for a given Pod.
 */
export class Chunk {
  /** End index (exclusive) of the range of Nodes that this cache covers. */
  end = 0;
  readonly #nodes: Room[] = [];
  /** Cached free resources, indexed by resource and then by Node. */
  readonly #free: Float64Array[] = [];
  #isStale = true;

  get isFull(): boolean {
    return this.#nodes.length === size;
  }

  add(node: Room, end: number): void {
    this.#nodes.push(node);
    this.end = end;
    this.#isStale = true;
  }

  /** Marks this chunk's cache of free resources as outdated. Called when the free resources of one of its Nodes change. */
  touch(): void {
    this.#isStale = true;
  }

  /** Returns the index of the first Node at or after `from` that has enough resources for a Pod; `end` if there is none. */
  findRoom({ resources, amounts }: Shape, from: number): number {
    if (this.#isStale) this.#refresh();
    const start = this.end - this.#nodes.length;
    const [first, least = 0] = [this.#free[resources[0] ?? 0], amounts[0]];
    for (let node = from - start; node < this.#nodes.length; node += 1) {
      if ((first?.[node] ?? 0) < least) continue;
      let place = 1;
      while (place < resources.length && (this.#free[resources[place] ?? 0]?.[node] ?? 0) >= (amounts[place] ?? 0)) place += 1;
      if (place >= resources.length) return start + node;
    }
    return this.end;
  }

  #refresh(): void {
    for (const [node, { free, isOpen }] of this.#nodes.entries()) {
      for (let resource = 0; resource < free.length; resource += 1) {
        (this.#free[resource] ??= new Float64Array(size))[node] = isOpen ? (free[resource] ?? 0) : -1;
      }
    }
    this.#isStale = false;
  }
}
