import { renderTable } from '../cli/render/table.ts';
import type { CreateResults, Round, SizeResults } from './results.ts';
import { formatSeconds, formatShare, median } from './statistics.ts';

/** Returns the results of a run as text for a terminal. */
export function renderReport(results: CreateResults): string {
  const summary = results.sizes.map((size) => {
    const { byHand, slipway, removal, ratio, outside } = mediansOf(size);
    return [
      size.size,
      formatSeconds(byHand),
      formatSeconds(slipway),
      ratio.toFixed(2),
      formatSeconds(removal),
      formatShare(outside),
      String(size.rounds.length),
    ];
  });
  const { workerMemory, idleTasksPerMinute } = results;
  const beside = results.sizes.flatMap((size) => renderPeer(size));
  return [
    renderTable({ header: ['SIZE', 'BY HAND', 'SLIPWAY', 'RATIO', 'DELETE', 'OUTSIDE ACTIVITIES', 'ROUNDS'], rows: summary }),
    ...(beside.length === 0 ? [] : [renderTable({ header: ['SIZE', 'PEER', 'SLIPWAY', 'RATIO'], rows: beside })]),
    ...results.sizes.flatMap((size) => [renderPath(size), ...renderLimit(size, results.machine.cores)]),
    `Worker: ${workerMemory.empty.toFixed(0)} MiB before the first cluster, at most ${workerMemory.most.toFixed(0)} MiB with one.`,
    ...(idleTasksPerMinute === undefined ? [] : [`Idle cluster: ${idleTasksPerMinute.toFixed(1)} workflow tasks a minute.`]),
    '',
  ].join('\n\n');
}

export type Medians = {
  readonly byHand: number;
  readonly slipway: number;
  readonly removal: number;
  /** Median duration of a create by Slipway, divided by that of a create by hand. */
  readonly ratio: number;
  /** Share of the critical path outside of activities. */
  readonly outside: number;
};

export function mediansOf({ rounds }: SizeResults): Medians {
  const byHand = median(rounds.map((round) => round.byHand));
  const slipway = median(rounds.map((round) => round.slipway));
  const outside = median(rounds.map(({ path }) => path.outsideMs / path.totalMs));
  return { byHand, slipway, removal: median(rounds.map((round) => round.delete)), ratio: slipway / byHand, outside };
}

function renderPeer(results: SizeResults): readonly string[][] {
  const measured = results.rounds.flatMap(({ peer }) => peer ?? []);
  if (measured.length === 0) return [];
  const { slipway } = mediansOf(results);
  return [[results.size, formatSeconds(median(measured)), formatSeconds(slipway), (slipway / median(measured)).toFixed(2)]];
}

/** Returns the round in which Slipway took the median time; for an even number of rounds, the slower of the two in the middle. */
export function middleRound({ rounds }: SizeResults): Round | undefined {
  return rounds.toSorted((a, b) => a.slipway - b.slipway)[Math.floor(rounds.length / 2)];
}

/** Lists the phases on the critical path of the median round with their durations. */
function renderPath(results: SizeResults): string {
  const middle = middleRound(results);
  if (middle === undefined) return '';
  const { path, slipway } = middle;
  const share = (ms: number) => [formatSeconds(ms / 1000), formatShare(ms / path.totalMs)];
  const rows = [
    ...path.phases.map(({ phase, ms }) => [phase, ...share(ms)]),
    ['outside activities', ...share(path.outsideMs)],
    ['all of it', ...share(path.totalMs)],
    ['and the command line before and after', formatSeconds(slipway - path.totalMs / 1000), ''],
  ];
  return `Critical path of ${results.size} (the round of ${formatSeconds(slipway)}):\n\n${renderTable({ header: ['PHASE', 'TOOK', 'SHARE'], rows })}`;
}

/** Returns a line with the Machines' CPU time divided by the cores, which is a lower bound for the duration of the create. */
function renderLimit(results: SizeResults, cores: number): readonly string[] {
  const cpu = middleRound(results)?.machinesCpu;
  return cpu === undefined ? [] : [`The Machines used ${cpu.toFixed(0)} CPU seconds: ${formatSeconds(cpu / cores)} of ${cores} cores.`];
}
