import type { GiveUp } from '../decision.ts';
import type { AutoscalerInput, NodeGroup } from '../input.ts';
import type { BackOff } from '../memory.ts';
import { readinessOf } from '../place/node-readiness.ts';

/** How far a node group is from its requested size. */
export type GroupProgress = {
  /** Number of Nodes of the group that are being created or are starting, and need no further scale-up. */
  readonly upcoming: number;
  /** Number of the group's Nodes that have registered but are still starting. `upcoming` includes them. */
  readonly starting: number;
  readonly backOff?: BackOff;
  readonly giveUp?: GiveUp;
};

export function progressOf(group: NodeGroup, input: AutoscalerInput): GroupProgress {
  const { now, nodes, memory, settings } = input;
  const { maxNodeProvisionTime = settings.maxNodeProvisionTime } = group.options;
  const isLate = (since: number) => now - since >= maxNodeProvisionTime;
  const own = nodes.filter((node) => node.group === group.name && node.deleting !== true);
  const starting = own.filter((node) => readinessOf(node, input) === 'starting').length;
  const requestedAt = memory.requests[group.name]?.at;
  // For Machines that do not exist yet, the provisioning timeout runs from the time of the scale-up request.
  const toBeMade = requestedAt === undefined ? 0 : Math.max(0, group.target - own.length - group.unregistered.length);

  const before = memory.backOffs[group.name];
  const { failure } = group;
  const isNews =
    failure !== undefined &&
    failure.at > (before?.failedAt ?? Number.NEGATIVE_INFINITY) &&
    now - failure.at < settings.nodeGroupBackoffResetTimeout;
  const concerned = group.unregistered.filter(({ machine }) => failure?.machine === undefined || failure.machine === machine);
  const failed = isNews && failure.undelivered === undefined ? concerned : [];
  const late = group.unregistered.filter(({ since }) => isLate(since));
  const lost = [...new Set([...failed, ...late])];
  const undelivered = Math.min(toBeMade, isNews ? (failure.undelivered ?? 0) : 0);
  const missing = lost.length + (requestedAt !== undefined && isLate(requestedAt) ? toBeMade : undelivered);
  if (missing === 0 && !isNews) {
    const backOff =
      before !== undefined && now < Math.max(before.until, before.failedAt + settings.nodeGroupBackoffResetTimeout) ? before : undefined;
    const isBackedOff = backOff !== undefined && now < backOff.until;
    return {
      starting,
      upcoming: isBackedOff ? 0 : starting + group.unregistered.length + Math.max(toBeMade, group.ordered ?? 0),
      ...(backOff && { backOff }),
    };
  }
  const message = isNews ? failure.message : `${missing} of its Machines did not become Nodes within ${maxNodeProvisionTime / 60_000} min`;
  const to = Math.max(group.minSize, group.target - missing);
  const machines = lost.slice(0, Math.max(0, group.target - to)).map(({ machine }) => machine);
  return {
    upcoming: 0,
    starting: 0,
    backOff: backOffAfter(before, input, message),
    ...(to < group.target && { giveUp: { group: group.name, from: group.target, to, machines, message } }),
  };
}

/** Returns the next back-off. Each failure after the end of a back-off doubles its duration, up to the maximum. */
function backOffAfter(before: BackOff | undefined, { now, settings }: AutoscalerInput, message: string): BackOff {
  if (before !== undefined && now < before.until) return { ...before, failedAt: now, message };
  const isFresh = before === undefined || now - before.failedAt > settings.nodeGroupBackoffResetTimeout;
  const duration = isFresh ? settings.initialNodeGroupBackoffDuration : Math.min(2 * before.duration, settings.maxNodeGroupBackoffDuration);
  return { until: now + duration, duration, failedAt: now, message };
}
