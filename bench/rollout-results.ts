import type { BenchRun } from './run-bench.ts';
import { formatSeconds, formatShare, median } from './statistics.ts';

/** Results of `npm run bench:rollout`, stored as bench/results/rollout.json. */
export type RolloutResults = BenchRun & {
  /** Results of the benchmark's rounds with Docker containers, in the order in which they ran. */
  readonly rounds: readonly RolloutRound[];
  /** Timings of an upgrade by one minor version, on simulated Machines with the startup times of containers. */
  readonly upgrade: Replaced;
  /** Timings of a rollout of a hundred simulated Machines that start instantly. */
  readonly simulated: SimulatedRollout;
};

export type RolloutRound = {
  readonly controlPlane: Replaced;
  readonly workers: Replaced;
  /** The host's load average at the start of the round. */
  readonly load: number;
};

/** Duration of an operation that has replaced `machines` Machines. */
export type Replaced = {
  readonly machines: number;
  readonly ms: number;
  /** Milliseconds of the operation in which no activity was running. */
  readonly outsideMs: number;
  /** Milliseconds in which the operation ran nothing because it was waiting to recheck a condition. Part of `outsideMs`. */
  readonly heldMs: number;
};

export type SimulatedRollout = { readonly controlPlane: Replaced; readonly workers: Replaced; readonly maxSurge: string };

const aimedOverhead = 0.05;
const inSeconds = (ms: number): string => formatSeconds(ms / 1000);

export type RolloutRow = { readonly what: string; readonly aim: string; readonly value: string; readonly met: string };

const plain = (what: string, value: string): RolloutRow => ({ what, aim: '', value, met: '' });

/** Returns the median durations of the rollouts, with their targets if they have one. */
export function summarizeRollouts({ rounds, upgrade, simulated }: RolloutResults): readonly RolloutRow[] {
  const docker = (['controlPlane', 'workers'] as const).flatMap((owner) => {
    if (rounds.length === 0) return [];
    const what = owner === 'controlPlane' ? 'a control-plane Machine' : 'a worker';
    const all = rounds.map((round) => round[owner]);
    const overhead = median(all.map(overheadOf));
    return [
      plain(`${what} replaced`, inSeconds(median(all.map(({ ms, machines }) => ms / machines)))),
      plain('  of that, required waits', inSeconds(median(all.map(({ heldMs, machines }) => heldMs / machines)))),
      {
        what: '  other time outside activities, per time in them',
        aim: `at most ${formatShare(aimedOverhead)}`,
        value: formatShare(overhead),
        met: overhead <= aimedOverhead ? 'yes' : 'no',
      },
    ];
  });
  const { controlPlane, workers, maxSurge } = simulated;
  return [
    ...docker,
    plain(`${upgrade.machines} simulated Machines upgraded, each as slow as a container`, inSeconds(upgrade.ms)),
    plain(`${controlPlane.machines} simulated control-plane Machines replaced`, inSeconds(controlPlane.ms)),
    plain(`${workers.machines} simulated workers replaced, maxSurge ${maxSurge}`, inSeconds(workers.ms)),
  ];
}

/** Returns an operation's overhead: the time between its activities, minus deliberate waits, divided by the time in activities. */
export function overheadOf({ ms, outsideMs, heldMs }: Replaced): number {
  return (outsideMs - heldMs) / (ms - outsideMs);
}
