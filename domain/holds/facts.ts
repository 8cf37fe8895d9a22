import type { ComponentCondition } from '../quorum/control-plane-view.ts';
import type { EtcdMember } from '../quorum/etcd-member.ts';
import type { FreeHosts } from '../rollout/upgrade-way.ts';
import { type Machine, isMade } from '../state/machine.ts';
import type { Observed, ObservedData, ObservedNode } from '../state/observation.ts';
import { describeOwner, type Owner } from '../state/owner.ts';

/** Health of a static Pod on a control-plane Machine. */
export type ObservedComponent = {
  readonly machine: string;
  readonly type: Exclude<ComponentCondition, 'NodeExists'>;
  readonly healthy: boolean;
  /** Why the Pod is unhealthy. Empty if it is healthy. */
  readonly message: string;
};

/** Result of a ClusterCheck. It passes if `problems` is empty. A problem names objects, but never contains their values. */
export type CheckResult = { readonly name: string; readonly problems: readonly string[]; readonly selectsNothing?: true };

/**
 * What the planner reads from the running cluster to select Machines or to change etcd's membership: Nodes, infrastructure, etcd members
 * and static Pods. A field that could not be read holds the reason.
 */
export type PlanFacts = {
  readonly nodes: Observed<readonly ObservedNode[]>;
  readonly infrastructure: Observed<readonly { readonly name: string; readonly state: 'running' | 'stopped' | 'absent' }[]>;
  readonly etcd: Observed<readonly EtcdMember[]>;
  readonly components: Observed<readonly ObservedComponent[]>;
  /** Number of free hosts. Undefined if the planner has not asked for it, because no decision depends on it. */
  readonly freeHosts?: Observed<FreeHosts>;
  /** Data on the cluster's Machines. Undefined: not requested. */
  readonly data?: ObservedData;
  /** True in `slipway plan`, which also shows the steps that follow a wait for data, hooks or checks. */
  readonly isPreview?: true;
  /** One result for each requested ClusterCheck. Undefined: none was requested. */
  readonly checks?: readonly CheckResult[];
};

/**
 * True if the Machine's infrastructure was removed outside of Slipway. Its disk is lost with it, so the Machine cannot
 * come back.
 */
export function isGone(machine: Machine, { infrastructure }: PlanFacts): boolean {
  if (!isMade(machine) || !infrastructure.known) return false;
  return !infrastructure.value.some((found) => found.name === machine.name && found.state !== 'absent');
}

/** True if the free hosts were counted, and the owner can use none. */
export function hasNoFreeHost(facts: PlanFacts | undefined, owner: Owner): boolean {
  return facts?.freeHosts?.known === true && facts.freeHosts.value[describeOwner(owner)] === 0;
}
