import type { Taint } from '../../api/taint.ts';
import type { Stay } from './refusal.ts';
import type { Labels, Resources } from './pod-class.ts';

/** What a new Node of a node group will look like while it runs only DaemonSets' Pods and static Pods. */
export type NodeTemplate = {
  readonly labels: Labels;
  readonly taints: readonly Taint[];
  readonly capacity: Resources;
  readonly allocatable: Resources;
  /** Resources that DaemonSet Pods and static Pods request on each Node of the group. */
  readonly overhead: Resources;
  readonly volumeLimits?: Resources;
};

export type BackOff = { readonly until: number; readonly duration: number; readonly failedAt: number; readonly message: string };

/** Why a Node could not be removed when it was examined (`at`), and when it will be examined again (`until`). */
type Unremovable = { readonly at?: number; readonly until: number; readonly stay: Stay };

type Times = Readonly<Record<string, number>>;

/** State that the autoscaler keeps from one decision to the next. Times are in epoch milliseconds. */
export type AutoscalerMemory = {
  /** Since when each Node has been unneeded, by its name. */
  readonly unneededSince: Times;
  /** Nodes that could not be removed, by name. The autoscaler does not check them again before `until`. */
  readonly unremovable: Readonly<Record<string, Unremovable>>;
  /** Back-off after failed scale-ups, by node group. */
  readonly backOffs: Readonly<Record<string, BackOff>>;
  /** Scale-ups that were requested and are not complete, by node group. */
  readonly requests: Readonly<Record<string, { readonly at: number }>>;
  /** Node template of each node group, taken from its latest real Node. */
  readonly templates: Readonly<Record<string, NodeTemplate>>;
  readonly lastScaleUp: Times;
  readonly lastScaleDown: Times;
  readonly lastScaleDownFailure: Times;
};

/** Rolls back the autoscaler's memory of scale requests for the given node groups. Called when a requested change was not carried out. */
export function forgetRequests(memory: AutoscalerMemory, before: AutoscalerMemory, groups: readonly string[]): AutoscalerMemory {
  const restore = <Value>(now: Readonly<Record<string, Value>>, then: Readonly<Record<string, Value>>): Readonly<Record<string, Value>> =>
    Object.fromEntries([
      ...Object.entries(now).filter(([group]) => !groups.includes(group)),
      ...Object.entries(then).filter(([group]) => groups.includes(group)),
    ]);
  return {
    ...memory,
    requests: restore(memory.requests, before.requests),
    lastScaleUp: restore(memory.lastScaleUp, before.lastScaleUp),
    lastScaleDown: restore(memory.lastScaleDown, before.lastScaleDown),
  };
}

export const NO_MEMORY: AutoscalerMemory = {
  unneededSince: {},
  unremovable: {},
  backOffs: {},
  requests: {},
  templates: {},
  lastScaleUp: {},
  lastScaleDown: {},
  lastScaleDownFailure: {},
};
