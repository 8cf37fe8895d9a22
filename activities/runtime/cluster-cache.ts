/**
 * A map for cached data about clusters, which drops entries that are no longer read or written. A cluster's deletion cannot drop them,
 * because it runs on only one of the workers that may have cached something.
 */
export class ClusterCache<Value> {
  readonly #entries = new Map<string, { readonly value: Value; readonly timer: NodeJS.Timeout }>();
  readonly #idleMs: number;

  /** @param idleMs time after which an unused entry is dropped. The health check uses a living cluster's entries more often than the default. */
  constructor(idleMs = 60 * 60_000) {
    this.#idleMs = idleMs;
  }

  get(key: string): Value | undefined {
    const entry = this.#entries.get(key);
    entry?.timer.refresh();
    return entry?.value;
  }

  set(key: string, value: Value): void {
    this.delete(key);
    this.#entries.set(key, { value, timer: setTimeout(() => this.delete(key), this.#idleMs).unref() });
  }

  delete(key: string): void {
    clearTimeout(this.#entries.get(key)?.timer);
    this.#entries.delete(key);
  }
}
