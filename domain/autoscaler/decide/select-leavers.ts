import { minus } from '../../../api/quantity.ts';
import type { Leaver } from './empty-node.ts';
import type { GroupView } from './group-views.ts';
import type { AutoscalerInput, NodeFacts, PodRow } from '../input.ts';
import { sizeOf, totalsOf } from './limits.ts';
import { lacksGpus, readinessOf } from '../place/node-readiness.ts';
import type { PlacedPods } from '../place/placed-pods.ts';
import { isMovable } from '../pod-class.ts';
import type { Stay } from '../refusal.ts';

/** A Node whose Pods fit on other Nodes. */
export type Unneeded = {
  readonly node: NodeFacts;
  readonly view: GroupView;
  readonly leaver: Leaver;
  /** Number of Pods to evict before the Node is removed, for each class of Pods with equal scheduling needs. */
  readonly moving: ReadonlyMap<number, number>;
  /** True if a PodDisruptionBudget allows evicting the Node's Pods only one by one. Such Nodes are removed last. */
  readonly isSlow: boolean;
  readonly since: number;
};

type Selection = { readonly leaving: readonly Unneeded[]; readonly held: ReadonlyMap<string, Stay> };

/** Chooses the unneeded Nodes to remove now, respecting scale-down delays, the limit on parallel removals, and minimum group sizes. */
export function selectLeavers(
  input: AutoscalerInput,
  unneeded: readonly Unneeded[],
  { placed, isGrowing }: { readonly placed: PlacedPods; readonly isGrowing: boolean },
): Selection {
  const { settings, nodes } = input;
  const held = new Map<string, Stay>();
  const leaving: Unneeded[] = [];
  const sizes = new Map<string, number>();
  let { cores, memory } = totalsOf(input, []);
  let atOnce = settings.maxScaleDownParallelism - nodes.filter(({ deleting }) => deleting === true).length;
  let drains = settings.maxDrainParallelism - countDrained(input, placed);
  for (const each of unneeded.toSorted((a, b) => Number(a.isSlow) - Number(b.isSlow))) {
    const { node, view, moving } = each;
    const { name, minSize, target } = view.group;
    const own = sizeOf(node.capacity);
    const left = { cores: minus(cores, own.cores), memory: minus(memory, own.memory) };
    const size = sizes.get(name) ?? target;
    const hold = (stay: Stay) => held.set(node.name, stay);
    const waits = findWait(input, each, isGrowing);
    if (waits !== undefined) hold(waits);
    else if (size <= minSize) hold({ code: 'MinSize', min: minSize });
    else if (left.cores < settings.coresTotal.min) hold({ code: 'Limit', limit: 'cores-total', min: settings.coresTotal.min });
    else if (left.memory < settings.memoryTotal.min) hold({ code: 'Limit', limit: 'memory-total', min: settings.memoryTotal.min });
    else if (atOnce < 1) hold({ code: 'NextTurn', atOnce: settings.maxScaleDownParallelism });
    else if (moving.size > 0 && drains < 1) hold({ code: 'NextTurn', atOnce: settings.maxDrainParallelism });
    else {
      leaving.push(each);
      sizes.set(name, size - 1);
      ({ cores, memory } = left);
      atOnce -= 1;
      if (moving.size > 0) drains -= 1;
    }
  }
  return { leaving, held };
}

/** Returns the number of Nodes being removed that still have Pods to move. */
function countDrained({ nodes, classes }: AutoscalerInput, { onNodes }: PlacedPods): number {
  const isMoving = ([, index]: PodRow): boolean => isMovable(classes[index]);
  return nodes.filter(({ deleting }, index) => deleting === true && onNodes[index]?.some(isMoving) === true).length;
}

function findWait(input: AutoscalerInput, { node, view, since }: Unneeded, isGrowing: boolean): Stay | undefined {
  const { now, settings, memory } = input;
  const options = { ...settings, ...view.group.options };
  const last = (times: Readonly<Record<string, number>>) =>
    settings.scaleDownDelayTypeLocal ? (times[view.group.name] ?? Number.NEGATIVE_INFINITY) : Math.max(...Object.values(times));
  const delays = [
    { after: 'scale-up', until: (isGrowing ? now : last(memory.lastScaleUp)) + settings.scaleDownDelayAfterAdd },
    { after: 'scale-down', until: last(memory.lastScaleDown) + settings.scaleDownDelayAfterDelete },
    { after: 'failed scale-down', until: last(memory.lastScaleDownFailure) + settings.scaleDownDelayAfterFailure },
  ] as const;
  const isUnready = readinessOf(node, input) === 'unready' || lacksGpus(node, input);
  const until = since + (isUnready ? options.scaleDownUnreadyTime : options.scaleDownUnneededTime);
  if (until > now) return { code: 'Unneeded', until };
  const delay = delays.find((each) => each.until > now) ?? (isGrowing ? delays[0] : undefined);
  return delay && { code: 'Delay', ...delay };
}
