import type { BenchRun } from './run-bench.ts';
import { median } from './statistics.ts';

/** Results of `npm run bench:rollout`, stored as bench/results/DATE-rollout.json. */
export type RolloutResults = BenchRun & {
  /** Rounds with Docker containers, in the order of their measurement. */
  readonly rounds: readonly RolloutRound[];
  /** An upgrade by one minor version of simulated Machines that start as slowly as containers. */
  readonly upgrade: Replaced;
  /** A rollout of a hundred simulated Machines without startup times. */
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
  /**
   * Milliseconds of `outsideMs` in which no step was running either, because the operation waited for the next check
   * of a condition.
   */
  readonly heldMs: number;
};

export type SimulatedRollout = { readonly controlPlane: Replaced; readonly workers: Replaced; readonly maxSurge: string };

const aimedOverhead = 0.05;
const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;
const percent = (share: number): string => `${(share * 100).toFixed(1)} %`;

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
      plain(`${what} replaced`, seconds(median(all.map(({ ms, machines }) => ms / machines)))),
      plain('  of it waits that the rules ask for', seconds(median(all.map(({ heldMs, machines }) => heldMs / machines)))),
      {
        what: '  other time outside activities, over them',
        aim: `at most ${percent(aimedOverhead)}`,
        value: percent(overhead),
        met: overhead <= aimedOverhead ? 'yes' : 'no',
      },
    ];
  });
  const { controlPlane, workers, maxSurge } = simulated;
  return [
    ...docker,
    plain(`${upgrade.machines} simulated Machines upgraded, each as slow as a container`, seconds(upgrade.ms)),
    plain(`${controlPlane.machines} simulated control-plane Machines replaced`, seconds(controlPlane.ms)),
    plain(`${workers.machines} simulated workers replaced, maxSurge ${maxSurge}`, seconds(workers.ms)),
  ];
}

/** Returns an operation's overhead: its time outside of activities, without required waits, divided by its time in activities. */
export function overheadOf({ ms, outsideMs, heldMs }: Replaced): number {
  return (outsideMs - heldMs) / (ms - outsideMs);
}
