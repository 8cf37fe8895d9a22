import type { Waiting } from '../decision.ts';
import type { AutoscalerInput, PodRow } from '../input.ts';
import type { PlacedPods } from '../place/placed-pods.ts';
import { isMovable, isOfDaemonSet } from '../pod-class.ts';
import type { NoScaleUp } from '../refusal.ts';
import { isGpu } from '../place/node-readiness.ts';

/** Pending Pods with equal scheduling needs. `oldest`: creation time of the oldest; `first`: the alphabetically first Pod name. */
export type PendingClass = { readonly index: number; readonly pods: number; readonly oldest: number; readonly first: string };

export type PendingPods = {
  /** Pods for which Nodes may be added, in the order in which they are placed. */
  readonly pending: readonly PendingClass[];
  readonly waiting: readonly Waiting[];
};

/** Milliseconds by which a scale-up is delayed after the first Pod becomes pending, so that it also covers Pods created just after. */
const settles = 2000;
/** Milliseconds by which a scale-up is delayed for pending Pods that request GPUs, because GPUs appear some time after their Node. */
const settlesWithDevices = 30_000;

/** Returns the Pods for which Nodes may be added now, and why the other Pods must wait. */
export function findPending({ classes, nodes, now, settings }: AutoscalerInput, { onNone, onNodes }: PlacedPods): PendingPods {
  const moving = onNodes.flatMap((rows, node) => (nodes[node]?.deleting === true ? rows.filter((row) => isMoving(row, classes)) : []));
  const rows = moving.length === 0 ? onNone : [...onNone, ...moving];
  const found: PendingClass[] = [];
  const waiting: Waiting[] = [];
  for (const [index, own] of Map.groupBy(rows, (row) => row[1])) {
    const podClass = classes[index];
    if (podClass === undefined) continue;
    const { priority = 0, scaleUpDelay = 0 } = podClass;
    const wait = (reason: NoScaleUp, count: number) => waiting.push({ podClass: index, pods: count, reason, groups: {} });
    if (priority < settings.expendablePodsPriorityCutoff) {
      wait({ code: 'Expendable', priority, cutoff: settings.expendablePodsPriorityCutoff }, own.length);
    } else if (isOfDaemonSet(podClass)) wait({ code: 'DaemonSet' }, own.length);
    else {
      const delay = Math.max(settings.newPodScaleUpDelay, scaleUpDelay);
      const young = own.filter((row) => row[3] + delay > now);
      if (young.length > 0) wait({ code: 'TooYoung', until: firstOf(young, '').oldest + delay }, young.length);
      const old = young.length === 0 ? own : own.filter((row) => row[3] + delay <= now);
      if (old.length > 0) found.push({ index, pods: old.length, ...firstOf(old, podClass.namespace) });
    }
  }
  const until = settledAt(found, classes);
  if (until > now) {
    const young = found.map(({ index, pods }): Waiting => ({ podClass: index, pods, reason: { code: 'TooYoung', until }, groups: {} }));
    return { pending: [], waiting: [...waiting, ...young] };
  }
  return { pending: inOrder(found, classes), waiting };
}

/** Sorts classes of pending Pods by priority, then by size: large Pods first, because small ones fit into the remaining room. */
export function inOrder<Each extends Pick<PendingClass, 'index' | 'first'>>(
  found: readonly Each[],
  classes: AutoscalerInput['classes'],
): readonly Each[] {
  const keyed = found.map((each) => {
    const { priority = 0, requests } = classes[each.index] ?? {};
    return { each, priority, cpu: requests?.['cpu'] ?? 0, memory: requests?.['memory'] ?? 0 };
  });
  keyed.sort((a, b) => b.priority - a.priority || b.cpu - a.cpu || b.memory - a.memory || (a.each.first < b.each.first ? -1 : 1));
  return keyed.map(({ each }) => each);
}

/** Returns whether a Pod on a Node that is being removed will be created again and need a new place. */
function isMoving([, index, , , deletionAt]: PodRow, classes: AutoscalerInput['classes']): boolean {
  return deletionAt === undefined && classes[index]?.owner !== undefined && isMovable(classes[index]);
}

function firstOf(rows: readonly PodRow[], namespace: string): { readonly oldest: number; readonly first: string } {
  let [oldest, first] = [Number.POSITIVE_INFINITY, ''];
  for (const row of rows) {
    if (row[3] < oldest) oldest = row[3];
    if (first === '' || row[0] < first) first = row[0];
  }
  return { oldest, first: `${namespace}/${first}` };
}

/** Returns when the delay ends during which the autoscaler collects new pending Pods for one scale-up, in epoch milliseconds. */
function settledAt(found: readonly PendingClass[], classes: AutoscalerInput['classes']): number {
  const oldest = (among: readonly PendingClass[]) => Math.min(...among.map((each) => each.oldest));
  const withDevices = found.filter(({ index }) => Object.keys(classes[index]?.requests ?? {}).some(isGpu));
  return Math.max(
    found.length === 0 ? 0 : oldest(found) + settles,
    withDevices.length === 0 ? 0 : oldest(withDevices) + settlesWithDevices,
  );
}
