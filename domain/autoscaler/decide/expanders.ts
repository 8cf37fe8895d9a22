import { hash } from '../../network/allocation.ts';
import type { Resources } from '../pod-class.ts';
import type { Expander } from '../../../api/autoscaler.ts';
import { matchesGoPattern } from '../../../api/validation/go-patterns.ts';
import type { AutoscalerSettings } from '../settings.ts';
import { findGpu } from '../place/node-readiness.ts';

/** A scale-up option with only the fields that the expanders need to score it. */
export type Candidate = {
  readonly namespace: string;
  readonly group: string;
  /** Number of Nodes that this scale-up option adds. */
  readonly nodes: number;
  readonly pods: number;
  /** Resources of one Node of the group. */
  readonly capacity: Resources;
  /** Total resource requests of the Pods that this scale-up option places. */
  readonly requests: Resources;
};

type Settings = Pick<AutoscalerSettings, 'expander' | 'prices' | 'priorities'>;
/** An expander's score for a scale-up option; lower is better. Options without a score are dropped, unless none has one. */
type Score = (
  candidate: Candidate,
  context: { readonly settings: Settings; readonly clusterNodes: number; readonly unitPrice: number },
) => number | undefined;

const GiB = 2 ** 30;

const scores: Readonly<Record<Exclude<Expander, 'random'>, Score>> = {
  'most-pods': ({ pods }) => -pods,
  'least-nodes': ({ nodes }) => nodes,
  'least-waste': ({ nodes, capacity, requests }) => wasted(capacity, requests, nodes, 'cpu') + wasted(capacity, requests, nodes, 'memory'),
  price: priceOf,
  priority: ({ namespace, group }, { settings }) => {
    const name = `MachineDeployment/${namespace}/${group}`;
    const matching = Object.entries(settings.priorities).filter(([, patterns]) =>
      patterns.some((pattern) => matchesGoPattern(pattern, name) === true),
    );
    const highest = Math.max(...matching.map(([priority]) => Number(priority)));
    return highest < -1 || matching.length === 0 ? undefined : -highest;
  },
};

export type Choice = { readonly chosen: string; readonly scores: ReadonlyMap<string, Partial<Record<Expander, number>>> };

/** Chooses a scale-up option. The expanders run in order, each keeping the best of the remaining options. The seed breaks ties. */
export function chooseCandidate(
  candidates: readonly Candidate[],
  { settings, clusterNodes, seed }: { readonly settings: Settings; readonly clusterNodes: number; readonly seed: string },
): Choice | undefined {
  const table = new Map<string, Partial<Record<Expander, number>>>(candidates.map(({ group }) => [group, {}]));
  const context = { settings, clusterNodes, unitPrice: lowestUnitPrice(candidates, settings) };
  let left = candidates;
  for (const expander of settings.expander) {
    if (left.length <= 1) break;
    if (expander === 'random') {
      left = draw(left, seed);
      continue;
    }
    const scored = left.map((candidate) => ({ candidate, score: scores[expander](candidate, context) }));
    for (const { candidate, score } of scored) {
      if (score !== undefined) Object.assign(table.get(candidate.group) ?? {}, { [expander]: Math.abs(score) });
    }
    const best = Math.min(...scored.map(({ score = Number.POSITIVE_INFINITY }) => score));
    if (best !== Number.POSITIVE_INFINITY) left = scored.filter(({ score }) => score === best).map(({ candidate }) => candidate);
  }
  const [chosen] = draw(left, seed);
  return chosen && { chosen: chosen.group, scores: table };
}

function draw(candidates: readonly Candidate[], seed: string): readonly Candidate[] {
  const drawn = candidates.map((candidate) => ({ candidate, at: mix(hash(`${candidate.group}\n${seed}`)) }));
  return drawn
    .sort((a, b) => a.at - b.at || (a.candidate.group < b.candidate.group ? -1 : 1))
    .slice(0, 1)
    .map(({ candidate }) => candidate);
}

/** Scrambles a hash with murmur3's finalizer, so that node groups whose names end alike are still drawn in random order. */
function mix(value: number): number {
  const half = Math.imul(value ^ (value >>> 16), 0x85ebca6b);
  const mixed = Math.imul(half ^ (half >>> 13), 0xc2b2ae35);
  return (mixed ^ (mixed >>> 16)) >>> 0;
}

function wasted(capacity: Resources, requests: Resources, nodes: number, resource: string): number {
  const all = (capacity[resource] ?? 0) * nodes;
  return all === 0 ? 0 : (all - (requests[resource] ?? 0)) / all;
}

/**
 * Scores a scale-up option for the expander `price`: the cost of the new Nodes divided by the value of the Pods' requests. Applies a
 * penalty if the Nodes are too large or too small for a cluster of this size.
 */
function priceOf(
  { group, nodes, capacity, requests }: Candidate,
  { settings, clusterNodes, unitPrice }: Parameters<Score>[1],
): number | undefined {
  const price = settings.prices[group];
  if (price === undefined) return undefined;
  const small = unitPrice * worth({ cpu: 500, memory: 500 * 2 ** 20 });
  return (unfitness(capacity, clusterNodes, nodes) * (nodes * price + small)) / (unitPrice * worth(requests) + small);
}

/** Size of the Nodes that the expander `price` prefers, by the size of the cluster. */
const preferredCores = [
  { upToNodes: 2, cores: 1 },
  { upToNodes: 6, cores: 2 },
  { upToNodes: 20, cores: 4 },
  { upToNodes: 60, cores: 8 },
  { upToNodes: 200, cores: 16 },
];

function unfitness(capacity: Resources, clusterNodes: number, nodes: number): number {
  if (findGpu(capacity) !== undefined) return 1000;
  const preferred = preferredCores.find(({ upToNodes }) => clusterNodes <= upToNodes)?.cores ?? 32;
  const cores = (capacity['cpu'] ?? 0) / 1000;
  const ratio = Math.max(cores / preferred, preferred / cores);
  return 1 + (ratio - 1) * (1 - Math.tanh((nodes - 1) / 15));
}

/**
 * Converts cpu and memory to one number of cores, to compare prices. 7.5 GiB count as one core, because they cost about the same in clouds.
 */
function worth({ cpu = 0, memory = 0 }: Resources): number {
  return cpu / 1000 + memory / GiB / 7.5;
}

/** Returns the lowest price of a core in any group. */
function lowestUnitPrice(candidates: readonly Candidate[], { prices }: Settings): number {
  const units = candidates.flatMap(({ group, capacity }) =>
    prices[group] === undefined ? [] : (prices[group] ?? 0) / Math.max(worth(capacity), 0.001),
  );
  return units.length === 0 ? 1 : Math.min(...units);
}
