import { defined } from '../../api/defined.ts';
import { applyReport } from '../../domain/progress/apply-report.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import type { StepReport } from '../../domain/state/step.ts';

type Change = (state: ClusterState) => ClusterState;
/** An entry in the cluster workflow's signal queue. `change` is undefined while the entry is a placeholder for a step's result. */
type Place = { change?: Change; /** The step's report, if the signal came from a step. */ report?: StepReport };
type Holder = { readonly hasState: () => boolean; readonly update: (change: Change) => void };

/** Every so many passes of the main loop take a signal in any case, so that a state that never settles cannot starve them. */
const mostPassesWithout = 10;

/**
 * Queues the cluster workflow's signals, so that its main loop handles them strictly one at a time. This keeps replays deterministic:
 * Temporal may batch the same signals differently in a replay, so nothing may depend on which signals arrive together.
 */
export class ClusterSignals {
  readonly #holder: Holder;
  #waiting: readonly Place[] = [];
  #passesWithout = 0;

  constructor(holder: Holder) {
    this.#holder = holder;
  }

  /**
   * Reserves a position in the signal queue for a finished step's result, so that later signals cannot overtake it.
   * @returns a function that fills in the result
   */
  reserve(): (report: StepReport) => void {
    const place: Place = {};
    const now = Date.now();
    this.#waiting = [...this.#waiting, place];
    return (report) => {
      place.change = (state) => applyReport(state, report, now);
      place.report = report;
    };
  }

  /** Queues a step's report: its result, or a milestone such as the join of its Machine. */
  report(report: StepReport): void {
    this.#hear((state, now) => applyReport(state, report, now), report);
  }

  /** Returns a signal handler that queues the signal. When the main loop takes it, `record` applies its content to the cluster's state. */
  handler<Content>(record: (state: ClusterState, content: Content, now: number) => ClusterState): (content: Content) => void {
    return (content) => this.#hear((state, now) => record(state, content, now));
  }

  isWaiting(): boolean {
    return this.#waiting[0]?.change !== undefined;
  }

  /**
   * Applies the next queued signal to the cluster's state. Returns the signal's content if it was a step's report.
   *
   * Takes none if the state `isChanged` since the last pass began. Such a pass has not waited for a signal, so a replay could find one that
   * the first run did not (ADR 12).
   */
  takeNext({ isChanged }: { readonly isChanged: boolean }): StepReport | undefined {
    this.#passesWithout = isChanged ? (this.#passesWithout + 1) % mostPassesWithout : 0;
    if (this.#passesWithout > 0) return undefined;
    const [next, ...later] = this.#waiting;
    if (next?.change === undefined) return undefined;
    this.#waiting = later;
    this.#holder.update(next.change);
    return next.report;
  }

  /** Applies all queued signals, which a continue-as-new would lose. */
  takeAll(): void {
    for (const { change } of this.#waiting) if (change !== undefined) this.#holder.update(change);
    this.#waiting = [];
  }

  /**
   * Adds a signal to the queue. Ignores it if there is no cluster, because a step may outlive a cluster that was
   * refused or deleted.
   */
  #hear(change: (state: ClusterState, now: number) => ClusterState, report?: StepReport): void {
    const now = Date.now();
    if (this.#holder.hasState()) this.#waiting = [...this.#waiting, { change: (state) => change(state, now), ...defined({ report }) }];
  }
}
