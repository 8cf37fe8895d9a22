import type { ScaleUp, ScaleUpOption, Waiting } from '../decision.ts';
import { estimateNodes, packPods, type Estimate, type Pending, type Room } from './estimate-nodes.ts';
import { chooseCandidate, type Candidate, type Choice } from './expanders.ts';
import type { GroupView } from './group-views.ts';
import type { AutoscalerInput, NodeGroup } from '../input.ts';
import { roomInCluster, totalsOf, type Totals } from './limits.ts';
import type { PendingClass } from './pending-pods.ts';
import { placePods } from '../place/place-pods.ts';
import type { LimitHit, Refusal, Skip } from '../refusal.ts';
import { refusePlace } from '../place/refuse-place.ts';
import { areSimilar, balance } from './similar-groups.ts';
import type { Snapshot } from '../place/snapshot.ts';

type Growth = { readonly scaleUp?: ScaleUp; readonly waiting: readonly Waiting[] };

/** A node group that a scale-up considers. `room` is set if the group may grow; otherwise `skip` says why it may not. */
type Choosable = {
  readonly view: GroupView;
  readonly room: Room | undefined;
  readonly skip: Skip | undefined;
  readonly hit: LimitHit | undefined;
};

type Option = { readonly groups: readonly Room[]; readonly estimate: Estimate; readonly candidate: Candidate };

/** Decides which node group grows for the Pods that fit on no Node, by how many Nodes, and why the other groups do not. */
export function decideScaleUp(
  input: AutoscalerInput,
  snapshot: Snapshot,
  views: readonly GroupView[],
  pending: readonly PendingClass[],
): Growth {
  const { left, waiting } = placeOnKnown(snapshot, views, pending);
  const totals = totalsOf(
    input,
    views.flatMap(({ template, progress }) => (template === undefined ? [] : [{ template, count: progress.upcoming - progress.starting }])),
  );
  const choosable = views.map((view): Choosable => {
    const { group, template } = view;
    if (template === undefined) return { view, room: undefined, skip: { code: 'NoTemplate' }, hit: undefined };
    const { nodes, hit } = roomInCluster(input, totals, template);
    const skip = findSkip(view, input.now) ?? (nodes === 0 ? ({ code: 'Limit', ...hit } as const) : undefined);
    const room = skip === undefined ? { name: group.name, template, room: Math.min(nodes, roomOf(group)) } : undefined;
    return { view, room, skip, hit: nodes < roomOf(group) ? hit : undefined };
  });
  const options = left.length === 0 ? [] : findOptions(input, snapshot, { choosable, totals }, left);
  const choice = chooseCandidate(
    options.map(({ candidate }) => candidate),
    { settings: input.settings, clusterNodes: input.nodes.length, seed: input.seed },
  );
  const chosen = options.find(({ candidate }) => candidate.group === choice?.chosen);
  const scaleUp = chosen && choice && toScaleUp(input, snapshot, views, { options, chosen, choice });
  const open = left
    .map(({ index, pods }) => ({ index, pods: pods - (chosen?.estimate.placed.get(index) ?? 0) }))
    .filter(({ pods }) => pods > 0);
  const mark = snapshot.mark();
  if (chosen !== undefined) packPods(snapshot, chosen.groups, left);
  const refused = refuseAll(snapshot, choosable, chosen, open);
  snapshot.undo(mark);
  return { waiting: [...waiting, ...refused], ...(scaleUp && { scaleUp }) };
}

/** Places waiting Pods on existing Nodes and on Nodes that are being created. Returns the Pods that need further Nodes. */
function placeOnKnown(
  snapshot: Snapshot,
  views: readonly GroupView[],
  pending: readonly PendingClass[],
): { readonly left: readonly Pending[]; readonly waiting: readonly Waiting[] } {
  const waiting: Waiting[] = [];
  const place = (classes: readonly Pending[], code: 'FitsNow' | 'FitsUpcoming') =>
    classes.flatMap(({ index, pods }) => {
      const placed = placePods(snapshot, snapshot.pools, index, pods);
      if (placed > 0) waiting.push({ podClass: index, pods: placed, reason: { code }, groups: {} });
      return placed === pods ? [] : [{ index, pods: pods - placed }];
    });
  const left = place(pending, 'FitsNow');
  const upcoming = views.flatMap(({ template, progress }) =>
    template === undefined || progress.upcoming === 0 ? [] : [snapshot.makeNew(template, progress.upcoming)],
  );
  if (upcoming.length === 0) return { left, waiting };
  for (const slot of upcoming) {
    slot.isUsed = true;
    snapshot.addSlot(snapshot.pools, slot);
  }
  return { left: place(left, 'FitsUpcoming'), waiting };
}

function findSkip({ group, progress: { backOff } }: GroupView, now: number): Skip | undefined {
  if (group.rollingOut === true) return { code: 'RollingOut' };
  if (group.busy?.holdsGrowth === true) return { code: 'Busy', message: group.busy.message };
  if (backOff !== undefined && backOff.until > now) return { code: 'BackedOff', until: backOff.until, message: backOff.message };
  return roomOf(group) > 0 ? undefined : fullOf(group);
}

function roomOf({ maxSize, target, spareHosts = Number.POSITIVE_INFINITY }: NodeGroup): number {
  return Math.min(maxSize - target, spareHosts);
}

/** Returns why a group cannot grow further: its maximum size, no free host, or the maxMachines of its pool. */
function fullOf({ maxSize, target, spareHosts, pool }: NodeGroup): Skip {
  if (spareHosts === undefined || spareHosts >= maxSize - target) return { code: 'MaxSize', max: maxSize };
  return pool === undefined ? { code: 'NoHost', spare: spareHosts } : { code: 'MaxMachines', pool: pool.name, max: pool.maxMachines };
}

/**
 * Returns a scale-up option for each node group that can take pending Pods. Similar groups form one option if Pods must be spread or groups
 * are balanced.
 */
function findOptions(
  input: AutoscalerInput,
  snapshot: Snapshot,
  { choosable, totals }: { readonly choosable: readonly Choosable[]; readonly totals: Totals },
  left: readonly Pending[],
): readonly Option[] {
  const isSpread = left.some(({ index }) => snapshot.shapes[index]?.rules.some(({ kind }) => kind === 'spread') === true);
  const { settings } = input;
  const rooms = choosable.flatMap(({ room }) => room ?? []);
  const covered = new Set<string>();
  return rooms.flatMap((room) => {
    if (covered.has(room.name)) return [];
    const growsTogether = (other: Room) => other !== room && areSimilar(room.template, other.template, settings.balancingIgnoreLabel);
    const similar = isSpread || settings.balanceSimilarNodeGroups ? rooms.filter(growsTogether) : [];
    const groups = [room, ...similar];
    const { nodes: most } = roomInCluster(input, totals, room.template);
    const all = { shared: groups, estimate: estimateNodes(snapshot, groups, left) };
    const { shared, estimate } = sum(all.estimate.nodes) > most ? estimateWithin(snapshot, all, most, left) : all;
    if (sum(estimate.nodes) === 0) return [];
    for (const { name } of groups) covered.add(name);
    // Names the scale-up option after a group that actually grows, because not all similar groups do.
    const named = groups.find(({ name }) => (estimate.nodes.get(name) ?? 0) > 0) ?? room;
    const { namespace = '' } = choosable.find(({ view }) => view.group.name === named.name)?.view.group ?? {};
    return [{ groups: shared, estimate, candidate: toCandidate(snapshot, named, namespace, estimate) }];
  });
}

function toCandidate(snapshot: Snapshot, { name, template }: Room, namespace: string, { nodes, placed }: Estimate): Candidate {
  const requested = (resource: string) =>
    [...placed].reduce((total, [index, pods]) => total + (snapshot.shapes[index]?.podClass.requests[resource] ?? 0) * pods, 0);
  return {
    namespace,
    group: name,
    nodes: sum(nodes),
    pods: sum(placed),
    capacity: template.capacity,
    requests: { cpu: requested('cpu'), memory: requested('memory') },
  };
}

function sum(numbers: ReadonlyMap<unknown, number>): number {
  return [...numbers.values()].reduce((total, each) => total + each, 0);
}

type Shared = { readonly shared: readonly Room[]; readonly estimate: Estimate };

/**
 * Estimates a scale-up of several node groups again, with at most `most` new Nodes in total. If no Pod fits when the Nodes are divided
 * among the groups, tries giving all the Nodes to one group.
 */
function estimateWithin(
  snapshot: Snapshot,
  { shared: groups, estimate: { nodes } }: Shared,
  most: number,
  left: readonly Pending[],
): Shared {
  const growing = groups.map((group) => ({ ...group, room: nodes.get(group.name) ?? 0 })).filter(({ room }) => room > 0);
  const shares = balance(
    growing.map(({ name, room }) => ({ name, size: 0, max: room })),
    most,
  );
  const together = growing.map((group) => ({ ...group, room: shares.get(group.name) ?? 0 })).filter(({ room }) => room > 0);
  const alone = growing.map((group) => [{ ...group, room: Math.min(group.room, most) }]);
  const first: Shared = { shared: together, estimate: estimateNodes(snapshot, together, left) };
  return alone.reduce(
    (best, shared) => (best.estimate.placed.size > 0 ? best : { shared, estimate: estimateNodes(snapshot, shared, left) }),
    first,
  );
}

function toScaleUp(
  { settings }: AutoscalerInput,
  snapshot: Snapshot,
  views: readonly GroupView[],
  { options, chosen, choice }: { readonly options: readonly Option[]; readonly chosen: Option; readonly choice: Choice },
): ScaleUp {
  const described = options.map(({ estimate, candidate }): ScaleUpOption => ({
    group: candidate.group,
    nodes: Object.fromEntries(estimate.nodes),
    pods: candidate.pods,
    scores: choice.scores.get(candidate.group) ?? {},
  }));
  const sizes = new Map(views.map(({ group }) => [group.name, group]));
  // A scale-up skips balancing the sizes of node groups if its Pods have affinity or spread rules, because those rules dictate the zones.
  const isSpread = [...chosen.estimate.placed.keys()].some((index) => (snapshot.shapes[index]?.rules.length ?? 0) > 0);
  const nodes = settings.balanceSimilarNodeGroups && !isSpread ? balanceNodes(chosen, sizes) : chosen.estimate.nodes;
  const groups = [...nodes].flatMap(([group, count]) =>
    count === 0 ? [] : [{ group, from: sizes.get(group)?.target ?? 0, to: (sizes.get(group)?.target ?? 0) + count }],
  );
  return { groups, options: described, chosen: choice.chosen };
}

/**
 * Distributes new Nodes so that the node groups get similar sizes. A Node stays in its group if one of its Pods needs that group's zone.
 */
function balanceNodes({ groups, estimate }: Option, sizes: ReadonlyMap<string, NodeGroup>): ReadonlyMap<string, number> {
  const { nodes, bound } = estimate;
  const sized = groups.map(({ name, room }) => {
    const target = sizes.get(name)?.target ?? 0;
    return { name, size: target + (bound.get(name) ?? 0), max: target + room };
  });
  const shares = balance(sized, sum(nodes) - sum(bound));
  return new Map(groups.map(({ name }) => [name, (bound.get(name) ?? 0) + (shares.get(name) ?? 0)]));
}

/** Returns, for each class of equal Pods that stays pending, why each node group cannot take it. */
function refuseAll(
  snapshot: Snapshot,
  choosable: readonly Choosable[],
  chosen: Option | undefined,
  open: readonly Pending[],
): readonly Waiting[] {
  const news = choosable.map(({ view: { template } }) => {
    const slot = template && snapshot.makeNew(template, 1);
    return slot && { slot, pool: snapshot.addSlot([], slot) };
  });
  return open.map(({ index, pods }) => {
    const groups: Record<string, Refusal | Skip> = {};
    for (const [place, { view, room, skip, hit }] of choosable.entries()) {
      const example = news[place];
      const refusal = example && refusePlace(snapshot, example.pool, example.slot, index);
      const isGrowing = room !== undefined && chosen?.groups.some(({ name }) => name === room.name) === true;
      const full: Skip = hit === undefined ? fullOf(view.group) : { code: 'Limit', ...hit };
      groups[view.group.name] = refusal ?? skip ?? (isGrowing ? full : { code: 'NotChosen', chosen: chosen?.candidate.group ?? '' });
    }
    return { podClass: index, pods, groups };
  });
}
