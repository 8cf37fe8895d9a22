import { defined } from '../../../api/defined.ts';
import { decideScaleDown } from './decide-scale-down.ts';
import { decideScaleUp } from './decide-scale-up.ts';
import type { AutoscalerDecision, ScaleUp } from '../decision.ts';
import { findDifferences, viewGroups, type GroupView } from './group-views.ts';
import type { AutoscalerInput } from '../input.ts';
import type { AutoscalerMemory } from '../memory.ts';
import { findOutage } from '../place/node-readiness.ts';
import { placedPods } from '../place/placed-pods.ts';
import { findPending } from './pending-pods.ts';
import { Snapshot } from '../place/snapshot.ts';
import { compareNames } from '../../scale/failure-domains.ts';

/**
 * Decides which node groups grow for pending Pods and which unneeded Nodes are removed. Also explains why the other groups and Nodes stay
 * unchanged. A pure function.
 */
export function decideAutoscaling(facts: AutoscalerInput): AutoscalerDecision {
  const input = withFailedRemovals(facts);
  const placed = placedPods(input);
  const views = viewGroups(input, placed);
  const { pending, waiting } = findPending(input, placed);
  const stop = input.held === undefined ? findOutage(input) : ({ code: 'Held', message: input.held } as const);
  const giveUp = stop === undefined ? views.flatMap(({ progress }) => progress.giveUp ?? []) : [];
  const differences = findDifferences(views);
  if (stop !== undefined) {
    const stopped = pending.map(({ index, pods }) => ({ podClass: index, pods, reason: stop, groups: {} }));
    const staying = input.nodes.toSorted(compareNames).map(({ name }) => ({ node: name, reason: stop }));
    // Resets the timers of unneeded Nodes, because the autoscaler does not check Nodes while scaling is stopped.
    const memory = { ...input.memory, unneededSince: {}, unremovable: {} };
    return { giveUp, waiting: [...waiting, ...stopped], staying, differences, memory };
  }
  const daemonSets = new Set(views.flatMap(({ template }) => template?.daemonSets ?? []));
  const withoutPods = [...daemonSets].filter((podClass) => !input.classes.includes(podClass));
  const snapshot = new Snapshot(input, placed, withoutPods);
  const growth = decideScaleUp(input, snapshot, views, pending);
  const scaleUp = growth.scaleUp ?? liftToMinimum(input, views);
  const { scaleDown, staying, unneededSince, unremovable } = decideScaleDown(input, snapshot, {
    views,
    placed,
    isGrowing: scaleUp !== undefined,
  });
  const memory = {
    ...remember(input, views, scaleUp),
    unneededSince,
    unremovable,
    lastScaleDown: {
      ...input.memory.lastScaleDown,
      ...Object.fromEntries((scaleDown?.nodes ?? []).map(({ group }) => [group, input.now])),
    },
  };
  return { giveUp, waiting: [...waiting, ...growth.waiting], staying, differences, memory, ...defined({ scaleUp, scaleDown }) };
}

/**
 * Restarts the timers that would otherwise have run out in a gap in watching: how long Nodes are unneeded, and how long Machines may take
 * to become Nodes.
 */
export function watchedOnly(input: AutoscalerInput, watchedSince: number): AutoscalerInput {
  const { memory } = input;
  const watched = (since: number): number => Math.max(since, watchedSince);
  const unneededSince = Object.fromEntries(Object.entries(memory.unneededSince).map(([node, since]) => [node, watched(since)]));
  const requests = Object.fromEntries(Object.entries(memory.requests).map(([group, { at }]) => [group, { at: watched(at) }]));
  const nodeGroups = input.nodeGroups.map((group) => ({
    ...group,
    unregistered: group.unregistered.map((each) => ({ ...each, since: watched(each.since) })),
  }));
  return { ...input, nodeGroups, memory: { ...memory, unneededSince, requests } };
}

/** Remembers when the removal of a group's Machine has failed, which starts scaleDownDelayAfterFailure. */
function withFailedRemovals(input: AutoscalerInput): AutoscalerInput {
  const { nodeGroups, nodes, memory } = input;
  const lastScaleDownFailure = { ...memory.lastScaleDownFailure };
  for (const { name, failure } of nodeGroups) {
    if (failure !== undefined && nodes.some((node) => node.name === failure.machine && node.deleting === true)) {
      lastScaleDownFailure[name] = failure.at;
    }
  }
  return { ...input, memory: { ...memory, lastScaleDownFailure } };
}

function liftToMinimum({ settings }: AutoscalerInput, views: readonly GroupView[]): ScaleUp | undefined {
  const below = views.filter(({ group }) => group.target < group.minSize && group.rollingOut !== true && group.busy?.holdsGrowth !== true);
  if (!settings.enforceNodeGroupMinSize || below.length === 0) return undefined;
  return { groups: below.map(({ group }) => ({ group: group.name, from: group.target, to: group.minSize })), options: [] };
}

function remember(input: AutoscalerInput, views: readonly GroupView[], scaleUp: ScaleUp | undefined): AutoscalerMemory {
  const { memory, now } = input;
  const grown = Object.fromEntries((scaleUp?.groups ?? []).map(({ group }) => [group, now]));
  const open = views.flatMap(({ group: { name }, progress }) =>
    progress.upcoming > 0 && memory.requests[name] !== undefined ? [[name, memory.requests[name]] as const] : [],
  );
  return {
    ...memory,
    backOffs: Object.fromEntries(
      views.flatMap(({ group, progress }) => (progress.backOff === undefined ? [] : [[group.name, progress.backOff]])),
    ),
    requests: { ...Object.fromEntries(open), ...Object.fromEntries(Object.entries(grown).map(([group, at]) => [group, { at }])) },
    templates: Object.fromEntries(views.flatMap(({ group, remembered }) => (remembered === undefined ? [] : [[group.name, remembered]]))),
    lastScaleUp: { ...memory.lastScaleUp, ...grown },
  };
}
