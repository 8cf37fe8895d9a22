import type { BenchRun } from './run-bench.ts';
import { formatSeconds, median } from './statistics.ts';

/** Results of `npm run bench:scale`, stored as bench/results/scale.json. */
export type ScaleResults = BenchRun & {
  readonly rounds: readonly ScaleRound[];
  readonly growth: GrowthResults;
};

/** Seconds that each `slipway scale` command of a benchmark round took until all Nodes were Ready, in the order of the commands. */
export type ScaleRound = {
  readonly oneToThree: number;
  readonly threeToFive: number;
  readonly fiveToThree: number;
  readonly threeToOne: number;
  readonly workerJoin: number;
  /** Longest time in seconds without an acknowledged write while the control plane scales from 3 to 1. */
  readonly writeGap: number;
  /** The host's load average at the start of the round. */
  readonly load: number;
};

/** Time to add one worker Machine, measured in an installation with few Machines and in one with many. */
export type GrowthResults = { readonly few: Growth; readonly many: Growth };
/** Seconds to add one worker Machine. `cluster` is the number of Machines in the scaled cluster, `machines` that in all clusters. */
export type Growth = { readonly cluster: number; readonly machines: number; readonly seconds: readonly number[] };

export type Aim = { readonly what: string; readonly aim: string; readonly value: string; readonly met: boolean };

/** Compares the median durations of scaling with their targets. */
export function compareWithAims({ rounds, growth }: ScaleResults): readonly Aim[] {
  const limits: readonly (readonly [string, number, (round: ScaleRound) => number])[] = [
    ['control planes 1 → 3', 40, ({ oneToThree }) => oneToThree],
    ['control planes 3 → 5', 50, ({ threeToFive }) => threeToFive],
    ['control planes 5 → 3 → 1', 45, ({ fiveToThree, threeToOne }) => fiveToThree + threeToOne],
    ['one worker more', 12, ({ workerJoin }) => workerJoin],
    ['longest write gap, 3 → 1', 3, ({ writeGap }) => writeGap],
  ];
  const { few, many } = growth;
  const ratio = median(many.seconds) / median(few.seconds);
  return [
    ...limits.map(([what, limit, of]) => {
      const value = median(rounds.map(of));
      return { what, aim: `at most ${limit} s`, value: formatSeconds(value), met: value <= limit };
    }),
    {
      what: `one simulated worker more, with ${many.machines} machines instead of ${few.machines}`,
      aim: 'the same, ± 10 %',
      value: `${median(many.seconds).toFixed(2)} s instead of ${median(few.seconds).toFixed(2)} s (${ratio.toFixed(2)})`,
      met: Math.abs(ratio - 1) <= 0.1,
    },
  ];
}
