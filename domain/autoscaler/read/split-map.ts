const size = 1000;

/**
 * A map that stores its entries in parts of a thousand. One large map for all Pods of a big cluster does not fit into
 * the processor's cache, which makes filling it slow. Looking up an entry searches all parts, which is fast enough for
 * single Pods.
 */
export class SplitMap<Value> {
  readonly #parts: Map<string, Value>[] = [];
  #open = new Map<string, Value>();

  /** Adds an entry to the map. The key must not exist yet, because the other parts of the map are not searched for it. */
  add(key: string, value: Value): void {
    if (this.#parts.length === 0 || this.#open.size >= size) this.#open = this.#parts.find((part) => part.size < size) ?? this.#grow();
    this.#open.set(key, value);
  }

  /** Removes an entry from the map and returns its value; undefined if the key does not exist. */
  take(key: string): Value | undefined {
    for (const part of this.#parts) {
      const value = part.get(key);
      if (value === undefined) continue;
      part.delete(key);
      return value;
    }
    return undefined;
  }

  keys(): readonly string[] {
    return this.#parts.flatMap((part) => [...part.keys()]);
  }

  *values(): Iterable<Value> {
    for (const part of this.#parts) yield* part.values();
  }

  #grow(): Map<string, Value> {
    const part = new Map<string, Value>();
    this.#parts.push(part);
    return part;
  }
}
