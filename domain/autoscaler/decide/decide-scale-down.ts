import { defined } from '../../../api/defined.ts';
import type { ScaleDown, Staying } from '../decision.ts';
import type { AutoscalerInput, NodeFacts, PodRow } from '../input.ts';
import type { AutoscalerMemory } from '../memory.ts';
import type { PlacedPods } from '../place/placed-pods.ts';
import { setOpen, type Snapshot } from '../place/snapshot.ts';
import { isMovable, isOfDaemonSet } from '../pod-class.ts';
import type { Stay } from '../refusal.ts';
import { Budgets, findDrainRule, isLongTerminating } from './drain-rules.ts';
import { NodeDrainSimulator, type Leaver } from './empty-node.ts';
import type { GroupView } from './group-views.ts';
import { findGpu, isGpu, lacksGpus, readinessOf } from '../place/node-readiness.ts';
import { selectLeavers, type Unneeded } from './select-leavers.ts';
import { compareNames } from '../../scale/failure-domains.ts';

type Utilization = { readonly resource: string; readonly share: number };

type Shrinking = { readonly scaleDown?: ScaleDown; readonly staying: readonly Staying[] } & Pick<
  AutoscalerMemory,
  'unneededSince' | 'unremovable'
>;

/** Decides which Nodes are unneeded, which of them are removed now, and why each other Node stays. */
export function decideScaleDown(
  input: AutoscalerInput,
  snapshot: Snapshot,
  { views, placed, isGrowing }: { readonly views: readonly GroupView[]; readonly placed: PlacedPods; readonly isGrowing: boolean },
): Shrinking {
  const { onNodes } = placed;
  const { now, memory, settings } = input;
  const groups = new Map(views.map((view) => [view.group.name, view]));
  const budgets = new Budgets(input);
  const stays = new Map<string, Stay>();
  const unremovable: Record<string, AutoscalerMemory['unremovable'][string]> = {};
  const candidates: Omit<Unneeded, 'isSlow'>[] = [];
  for (const [index, node] of input.nodes.entries()) {
    const [pods = [], view] = [onNodes[index], groups.get(node.group ?? '')];
    const stay = findEarlyStay(node, pods, { input, view, budgets });
    const remembered = memory.unremovable[node.name];
    if (stay !== undefined) stays.set(node.name, stay);
    if (stay !== undefined && stay === remembered?.stay) unremovable[node.name] = remembered;
    const leaver = stay === undefined ? findLeaver(input, snapshot, index, pods) : undefined;
    if (leaver !== undefined && view !== undefined) {
      candidates.push({ node, view, leaver, moving: movingOf(input, pods), since: memory.unneededSince[node.name] ?? now });
    }
  }

  // The scale-down simulation must not move Pods onto Nodes that are still being created, so it marks those Nodes as unavailable.
  for (const { slots } of snapshot.pools) for (const slot of slots) if (slot.like.name === undefined) slot.isOpen = false;
  const emptier = new NodeDrainSimulator(input, snapshot);
  const mark = snapshot.mark();
  const unneeded = candidates.sort(byPrecedence).flatMap((candidate): readonly Unneeded[] => {
    const { node, leaver, moving } = candidate;
    const usedUp = budgets.findUsedUp(moving.keys());
    const stranded = usedUp === undefined ? emptier.empty([leaver]) : undefined;
    if (usedUp === undefined && stranded === undefined) return [{ ...candidate, isSlow: !budgets.take(moving) }];
    const nameOf = (index: number | undefined) => leaver.names.get(index ?? -1) ?? '';
    const stay: Stay =
      usedUp === undefined
        ? { code: 'NoPlace', pod: nameOf(stranded) }
        : { code: 'Pod', pod: nameOf(usedUp.podClass), rule: { code: 'Budget', budget: usedUp.budget } };
    stays.set(node.name, stay);
    unremovable[node.name] = { at: now, until: now + settings.unremovableNodeRecheckTimeout, stay };
    return [];
  });
  snapshot.undo(mark);
  for (const { leaver } of unneeded) setOpen(leaver.slot, true);

  const { leaving, held } = selectLeavers(input, unneeded, { placed, isGrowing });
  const going = keepPlaceable(new NodeDrainSimulator(input, snapshot), leaving);
  for (const { node } of leaving.slice(going.length)) stays.set(node.name, { code: 'NextTurn', atOnce: going.length });
  const since = new Map(unneeded.map(({ node, since: at }) => [node.name, at]));
  const staying = input.nodes.toSorted(compareNames).flatMap(({ name }): readonly Staying[] => {
    const reason = stays.get(name) ?? held.get(name);
    if (reason === undefined) return [];
    const at = unremovable[name]?.at;
    return [{ node: name, reason, ...defined({ unneededSince: since.get(name), lookedAt: at === now ? undefined : at }) }];
  });
  const nodes = going.map(({ node, view, moving }) => ({
    node: node.name,
    group: view.group.name,
    pods: [...moving.values()].reduce((sum, pods) => sum + pods, 0),
  }));
  return { staying, unneededSince: Object.fromEntries(since), unremovable, ...(nodes.length > 0 && { scaleDown: { nodes } }) };
}

/**
 * Returns the unneeded Nodes that can be removed together. Simulates moving the Pods of all these Nodes at once, because so far each Node's
 * removal was only simulated separately.
 */
function keepPlaceable(emptier: NodeDrainSimulator, leaving: readonly Unneeded[]): readonly Unneeded[] {
  let going = leaving;
  while (going.length > 0 && emptier.empty(going.map(({ leaver }) => leaver)) !== undefined) going = going.slice(0, -1);
  return going;
}

function findLeaver(input: AutoscalerInput, snapshot: Snapshot, index: number, pods: readonly PodRow[]): Leaver | undefined {
  const slot = snapshot.slots[index];
  const pool = slot && snapshot.poolOf(slot);
  const names = new Map<number, string>();
  for (const [name, podClass] of pods) {
    const full = `${input.classes[podClass]?.namespace ?? ''}/${name}`;
    if (full < (names.get(podClass) ?? '\uffff')) names.set(podClass, full);
  }
  return pool && { slot, pool, names };
}

/** Counts the Pods that must be evicted from a Node, by class of equal Pods. */
function movingOf({ classes, settings }: AutoscalerInput, pods: readonly PodRow[]): ReadonlyMap<number, number> {
  const moving = new Map<number, number>();
  for (const [, index, , , deletionAt] of pods) {
    const podClass = classes[index];
    if (deletionAt !== undefined || !isMovable(podClass) || (podClass?.priority ?? 0) < settings.expendablePodsPriorityCutoff) continue;
    moving.set(index, (moving.get(index) ?? 0) + 1);
  }
  return moving;
}

/** Sorts empty Nodes first, then those that have been unneeded for longest. */
function byPrecedence(a: Omit<Unneeded, 'isSlow'>, b: Omit<Unneeded, 'isSlow'>): number {
  return Number(a.moving.size > 0) - Number(b.moving.size > 0) || a.since - b.since || compareNames(a.node, b.node);
}

/** Returns why the autoscaler must keep a Node, using only the checks that need no simulated move of Pods. Undefined if all pass. */
function findEarlyStay(
  node: NodeFacts,
  pods: readonly PodRow[],
  { input, view, budgets }: { readonly input: AutoscalerInput; readonly view: GroupView | undefined; readonly budgets: Budgets },
): Stay | undefined {
  const { settings, memory, now } = input;
  if (node.deleting === true) return { code: 'Deleting' };
  if (view === undefined) return { code: 'NoGroup' };
  const { group } = view;
  if (!settings.scaleDownEnabled) return { code: 'ScaleDownOff' };
  if (group.rollingOut === true) return { code: 'RollingOut' };
  if (group.busy !== undefined) return { code: 'Busy', message: group.busy.message };
  const { scaleDownDisabled } = node;
  if (scaleDownDisabled === true) return { code: 'ScaleDownDisabled' };
  if (scaleDownDisabled !== undefined) return { code: 'ScaleDownUnreadable', value: scaleDownDisabled };
  if (node.holds !== undefined) return { code: 'HoldsData', claims: node.holds };
  if (readinessOf(node, input) === 'starting') return { code: 'NotStarted' };
  if (group.target <= group.minSize) return { code: 'MinSize', min: group.minSize };
  const remembered = memory.unremovable[node.name];
  if (remembered !== undefined && remembered.until > now) return remembered.stay;
  const { resource, share } = utilizationOf(node, pods, input);
  const options = { ...settings, ...group.options };
  const threshold = isGpu(resource) ? options.scaleDownGpuUtilizationThreshold : options.scaleDownUtilizationThreshold;
  // As in Cluster Autoscaler, a Node whose GPUs are gone counts as unused, however much cpu and memory its Pods request.
  if (share > threshold && !lacksGpus(node, input)) return { code: 'Utilized', resource, utilization: share, threshold };
  for (const row of pods) {
    const { namespace = '', priority = 0 } = input.classes[row[1]] ?? {};
    const rule = priority < settings.expendablePodsPriorityCutoff ? undefined : findDrainRule(row, input, budgets);
    if (rule !== undefined) return { code: 'Pod', pod: `${namespace}/${row[0]}`, rule };
  }
  return undefined;
}

/**
 * Returns the share of a Node's resources that Pods request: the larger of cpu and memory. On a Node with GPUs only the GPUs count, because
 * they cost the most.
 */
function utilizationOf({ allocatable }: NodeFacts, pods: readonly PodRow[], { classes, settings, now }: AutoscalerInput): Utilization {
  const device = findGpu(allocatable);
  const all = (device === undefined ? ['cpu', 'memory'] : [device]).map((resource): Utilization => {
    let [used, ignored] = [0, 0];
    for (const row of pods) {
      const podClass = classes[row[1]];
      if (podClass === undefined || isLongTerminating(row, now)) continue;
      const requested = podClass.requests[resource] ?? 0;
      const isIgnored =
        (settings.ignoreDaemonsetsUtilization && isOfDaemonSet(podClass)) ||
        (settings.ignoreMirrorPodsUtilization && podClass.mirror === true);
      if (isIgnored) ignored += requested;
      else used += requested;
    }
    const available = (allocatable[resource] ?? 0) - ignored;
    return { resource, share: available > 0 ? used / available : 0 };
  });
  return all.reduce((most, each) => (each.share > most.share ? each : most));
}
