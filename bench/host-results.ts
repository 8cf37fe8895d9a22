import { median } from './statistics.ts';

/** A measurement in which `count` hosts join at the same time. */
export type HostRound = {
  readonly count: number;
  /** Seconds from the start of the command to its end, when all Nodes are Ready. */
  readonly seconds: number;
  /** CPU seconds of Slipway's worker during the joins. */
  readonly workerCpu: number;
  /** CPU seconds on all joining hosts. */
  readonly hostCpu: number;
  /** Load average of the machine at the start of the round. */
  readonly load: number;
};

/** Median time and CPU cost per host when `count` hosts join at the same time. */
export type PerHost = {
  readonly count: number;
  readonly seconds: number;
  readonly workerCpu: number;
  readonly hostCpu: number;
  readonly cpu: number;
};

/** Returns the cost for each number of hosts, smallest number first. */
export function perHost(rounds: readonly HostRound[]): readonly PerHost[] {
  return [...Map.groupBy(rounds, ({ count }) => count)]
    .toSorted(([a], [b]) => a - b)
    .map(([count, own]) => {
      const middle = (of: (round: HostRound) => number): number => median(own.map((round) => of(round) / count));
      return {
        count,
        seconds: middle(({ seconds }) => seconds),
        workerCpu: middle(({ workerCpu }) => workerCpu),
        hostCpu: middle(({ hostCpu }) => hostCpu),
        cpu: middle(({ workerCpu, hostCpu }) => workerCpu + hostCpu),
      };
    });
}

/**
 * Compares the CPU time per host when many hosts join a cluster at once with the time when few join. Wall time would mislead, because all
 * hosts are containers that share this machine's cores.
 */
export function compareHosts(rounds: readonly HostRound[]): { readonly ratio: number; readonly met: boolean } {
  const all = perHost(rounds);
  const ratio = (all.at(-1)?.cpu ?? Number.NaN) / (all[0]?.cpu ?? Number.NaN);
  return { ratio, met: ratio <= 1.2 };
}
