import { CancellationScope, isCancellation } from '@temporalio/workflow';

/** Phases of one step that a person chose to skip. They are known at its start or arrive by signal while it runs. */
export class SkippedPhases {
  readonly #names: Set<string>;
  #running: { readonly name: string; readonly scope: CancellationScope } | undefined;

  constructor(names: readonly string[] = []) {
    this.#names = new Set(names);
  }

  add(name: string): void {
    this.#names.add(name);
    if (this.#running?.name === name) this.#running.scope.cancel();
  }

  /** Runs a phase of a step. Returns undefined if a user skips the phase, before or while it runs. */
  async unlessSkipped<T>(name: string, work: () => Promise<T>): Promise<T | undefined> {
    if (this.#names.has(name)) return undefined;
    const scope = new CancellationScope();
    this.#running = { name, scope };
    try {
      return await scope.run(work);
    } catch (error) {
      // Rethrows errors and the cancellation of the whole step. Only the cancellation of a skipped phase is swallowed.
      if (!isCancellation(error) || !this.#names.has(name)) throw error;
      return undefined;
    } finally {
      this.#running = undefined;
    }
  }
}
