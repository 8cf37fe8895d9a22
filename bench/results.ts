import type { PathSummary } from './critical-path.ts';
import type { BenchRun } from './run-bench.ts';

/** Results of `npm run bench:create`, stored as bench/results/DATE-create.json. */
export type CreateResults = BenchRun & {
  readonly sizes: readonly SizeResults[];
  /** Memory of the worker process in MiB: before the first cluster, and the maximum with one. */
  readonly workerMemory: { readonly empty: number; readonly most: number };
  /** Workflow tasks per minute of one idle cluster. */
  readonly idleTasksPerMinute?: number;
};

export type SizeResults = { readonly size: string; readonly rounds: readonly Round[] };

/** Durations in seconds, in the order of their measurement. `load` is the host's load average at the start of the round. */
export type Round = {
  readonly byHand: number;
  /** Seconds of the program given with --peer. */
  readonly peer?: number;
  readonly slipway: number;
  readonly delete: number;
  readonly path: PathSummary;
  readonly load: number;
};
