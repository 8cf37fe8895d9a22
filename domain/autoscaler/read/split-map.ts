const size = 1000;

/**
 * A map made of small maps with a thousand entries each. It fills faster than one large map of all Pods, which would not fit into the CPU
 * cache. A lookup searches every small map, which is fast enough for single Pods.
 */
export class SplitMap<Value> {
  readonly #parts: Map<string, Value>[] = [];
  #open = new Map<string, Value>();

  /** Adds an entry. The key must not exist yet, because this method does not check for duplicates. */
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
