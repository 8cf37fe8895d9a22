import { startAutomatic, startOperation } from '../state/accept-command.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { describeSpace, growthShare } from '../state/etcd-space.ts';
import { describeEnd } from '../state/expiring.ts';
import { lostMachines } from '../state/lost-machines.ts';
import { isStaying, joinedControlPlanes } from '../state/machine.ts';
import { maintenanceVerbs, openMaintenance } from '../state/maintenance.ts';
import type { MaintenanceVerb } from '../state/operation-kinds.ts';
import { mayRoll } from './check-rollout.ts';
import { accept, operationFor, refuse, type Caller, type Decision } from './command.ts';

/** What each maintenance does, and the function that returns why it is due. */
const maintenance: Readonly<Record<MaintenanceVerb, { readonly work: string; readonly why: (state: ClusterState) => readonly string[] }>> =
  {
    renew: { work: "renewal of the control plane's certificates", why: whyRenew },
    defrag: { work: 'compaction and defragmentation of etcd', why: whyDefragment },
  };

/** Returns the command that starts this maintenance at once. The new operation takes the place of a Blocked one. */
export function maintain(verb: MaintenanceVerb): (state: ClusterState, request: Caller, now: number) => Decision {
  return (state, request, now) => {
    const conflict = mayRoll(state, []);
    if (conflict !== undefined) return conflict;
    const open = openMaintenance(state, verb);
    if (open?.phase === 'Running') return accept(state, 'attached', { operation: open.id });
    if (open?.phase === 'Cancelling') return refuse('Conflict', `operation ${open.id} is cancelling; try again when it has ended`);
    const reasons = [maintenance[verb].work];
    return accept(startOperation(state, { verb, scope: [], ...operationFor(request, reasons, now) }), 'started', { reasons });
  };
}

/** Time from the start of a maintenance that was blocked or cancelled until Slipway tries again by itself. */
const retryAfterMs = 6 * 60 * 60_000;

export type MaintenanceDecision =
  | { readonly action: 'start' | 'none'; readonly reasons: readonly string[] }
  | { readonly action: 'wait'; readonly reasons: readonly string[]; readonly until: number };

/** Decides whether Slipway renews certificates or defragments etcd by itself, from the findings in `state.health`. */
export function decideMaintenance(state: ClusterState, verb: MaintenanceVerb, now: number): MaintenanceDecision {
  const reasons = maintenance[verb].why(state);
  if (reasons.length === 0) return { action: 'none', reasons: ['the health watch has found no need'] };
  if (state.paused !== undefined) return { action: 'none', reasons: ['the cluster is paused'] };
  const conflict = mayRoll(state, []);
  if (conflict !== undefined) return { action: 'none', reasons: conflict.reasons };
  const last = state.operations.findLast((operation) => operation.verb === verb);
  if (last?.phase === 'Running' || last?.phase === 'Cancelling') return { action: 'none', reasons: [`${last.id} is ${last.phase}`] };
  if ((last?.phase === 'Blocked' || last?.phase === 'Cancelled') && now < last.startedAt + retryAfterMs) {
    return { action: 'wait', reasons: [`${last.id} is ${last.phase}`], until: last.startedAt + retryAfterMs };
  }
  return { action: 'start', reasons };
}

/** Leaves out Machines that do not run or are being removed, because the step would not renew their certificates. */
function whyRenew(state: ClusterState): readonly string[] {
  const isRenewable = (name: string): boolean =>
    joinedControlPlanes(state.machines).some((machine) => machine.name === name && isStaying(machine)) &&
    !lostMachines(state).some((lost) => lost.name === name);
  return (state.health?.expiring?.certificates ?? []).filter(({ kind, name }) => kind === 'machine' && isRenewable(name)).map(describeEnd);
}

function whyDefragment({ health, defragmentedBytes = 0 }: ClusterState): readonly string[] {
  const space = health?.etcdSpace;
  if (space === undefined) return [];
  // A database that has not grown since the last defragmentation is full of objects, and another one would free nothing.
  return space.alarm === true || space.dbBytes - defragmentedBytes >= growthShare * space.quotaBytes ? [describeSpace(space)] : [];
}

/** Starts each maintenance that is due. */
export function beginMaintenance(state: ClusterState, now: number): ClusterState {
  return maintenanceVerbs.reduce((before, verb) => {
    const { action, reasons } = decideMaintenance(before, verb, now);
    return action === 'start'
      ? startAutomatic(before, { verb, scope: [], reason: reasons.join('; '), changes: [maintenance[verb].work], now })
      : before;
  }, state);
}

/** Returns the times (epoch milliseconds) at which a maintenance is tried again. The cluster workflow sets a timer for them. */
export function maintenanceRetries(state: ClusterState, now: number): readonly number[] {
  return maintenanceVerbs
    .map((verb) => decideMaintenance(state, verb, now))
    .flatMap((decision) => (decision.action === 'wait' ? decision.until : []));
}
