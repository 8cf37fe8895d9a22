import { bytes, millicores, minus, plus, ratio, type Bytes, type Millicores } from '../../../api/quantity.ts';
import type { AutoscalerInput } from '../input.ts';
import type { NodeTemplate } from '../memory.ts';
import type { Resources } from '../pod-class.ts';
import type { LimitHit } from '../refusal.ts';

export type Totals = { readonly nodes: number; readonly cores: Millicores; readonly memory: Bytes };

/** Returns cores and memory of a Node, as the limits on the whole cluster count them. */
export function sizeOf({ cpu = 0, memory = 0 }: Resources): Omit<Totals, 'nodes'> {
  return { cores: millicores(cpu), memory: bytes(memory) };
}

/** Returns the cluster's total resources for the autoscaler's limits. Includes Nodes being created, and excludes Nodes being removed. */
export function totalsOf(
  { nodes }: AutoscalerInput,
  upcoming: readonly { readonly template: NodeTemplate; readonly count: number }[],
): Totals {
  const there = nodes.filter(({ deleting }) => deleting !== true).map(({ capacity }) => ({ capacity, count: 1 }));
  const all = [...there, ...upcoming.map(({ template, count }) => ({ capacity: template.capacity, count }))];
  return all.reduce<Totals>(
    (sum, { capacity: { cpu = 0, memory = 0 }, count }) => ({
      nodes: sum.nodes + count,
      cores: plus(sum.cores, millicores(cpu * count)),
      memory: plus(sum.memory, bytes(memory * count)),
    }),
    { nodes: 0, cores: millicores(0), memory: bytes(0) },
  );
}

/** Returns how many more cores, bytes or Nodes a cluster-wide autoscaling limit allows. A limit of 0 means unlimited. */
function unlessNone(limit: number, left: number): number {
  return limit === 0 ? Number.POSITIVE_INFINITY : left;
}

/** Returns how many more Nodes of this size the cluster-wide autoscaling limits allow, and which limit is the tightest. */
export function roomInCluster(
  { settings }: AutoscalerInput,
  totals: Totals,
  { capacity }: Pick<NodeTemplate, 'capacity'>,
): { readonly nodes: number; readonly hit: LimitHit } {
  const { maxNodesTotal, maxNodesPerScaleup, coresTotal, memoryTotal } = settings;
  const each = sizeOf(capacity);
  const rooms: readonly { readonly nodes: number; readonly hit: LimitHit }[] = [
    { nodes: unlessNone(maxNodesPerScaleup, maxNodesPerScaleup), hit: { limit: 'max-nodes-per-scaleup', max: maxNodesPerScaleup } },
    { nodes: unlessNone(maxNodesTotal, maxNodesTotal - totals.nodes), hit: { limit: 'max-nodes-total', max: maxNodesTotal } },
    { nodes: Math.floor(ratio(minus(coresTotal.max, totals.cores), each.cores)), hit: { limit: 'cores-total', max: coresTotal.max } },
    { nodes: Math.floor(ratio(minus(memoryTotal.max, totals.memory), each.memory)), hit: { limit: 'memory-total', max: memoryTotal.max } },
  ];
  const least = rooms.reduce((lowest, room) => (room.nodes < lowest.nodes ? room : lowest));
  return { ...least, nodes: Math.max(0, least.nodes) };
}
