import { hasRolloutLeft } from '../commands/change-cluster.ts';
import type { CheckResult } from '../holds/facts.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { failingReasons } from '../state/conditions.ts';
import type { ClusterObservation } from '../state/observation.ts';
import { followsSpecification, operationKind } from '../state/operation-kinds.ts';
import { autoscaler, isStopped, type Operation, kindOfId } from '../state/operation.ts';
import { runningStepsOf, unfinishedOperations } from '../state/operations-of.ts';
import { describePause } from '../state/pause-cluster.ts';
import { isRemediationAhead } from '../remediation/decide-remediation.ts';
import { clusterConditions } from '../status/cluster-conditions.ts';
import { newestChange, type Member, type MemberProgress } from './fleet-state.ts';
import { hasSpecification } from '../commands/apply.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { findDesired, ownersIn } from '../state/owner.ts';
import { replicasField } from '../commands/merge-apply.ts';
import { firstLine } from '../printable.ts';

/**
 * What one look at a cluster means for its fleet. `hasStopped`: the failure is an operation that has stopped. `isInDoubt`: a
 * remediation follows unless a health signal ends in time. `isUnseen`: the look has failed.
 */
export type Verdict = { readonly reasons: readonly string[] } & (
  | { readonly action: 'changing' }
  | { readonly action: 'healthy'; readonly isInDoubt?: true }
  | { readonly action: 'unhealthy'; readonly patienceMs: number; readonly isUnseen?: true }
  | { readonly action: 'failed'; readonly hasStopped?: true; readonly needsApply?: true }
);

/** What a fleet has given a cluster: the hash of its specification, and the replicas that the manifest sets, by `replicasField`. */
export type Expected = { readonly specification?: string; readonly replicas?: Readonly<Record<string, number>> };

/** Returns what a cluster must still have. Undefined: it has not accepted its change yet. */
export function expectedOf(member: Member): Expected | undefined {
  const { specification, isOvertaken } = member;
  if (specification === undefined) return undefined;
  const sent = isOvertaken === true ? undefined : newestChange(member);
  return { specification, ...(sent && { replicas: 'id' in sent.desired ? sent.desired.replicas : replicasOf(sent.desired) }) };
}

/** Returns the replicas that a manifest sets. */
export function replicasOf(manifest: DesiredCluster): NonNullable<Expected['replicas']> {
  const entries = ownersIn(manifest).flatMap((owner) => {
    const wanted = findDesired(manifest, owner);
    return wanted === undefined || wanted.replicasLeftOut === true ? [] : [[replicasField(owner), wanted.replicas] as const];
  });
  return Object.fromEntries(entries);
}

/** True if an undo or an abort has changed replicas that the fleet has set. A later scale is no reason to stop the fleet. */
export function isTakenBack(
  { desired, overrides = [], appliedAt = 0 }: Pick<ClusterState, 'desired' | 'overrides' | 'appliedAt'>,
  sent: Expected['replicas'] = {},
): boolean {
  const isScaled = (field: string): boolean =>
    overrides.some(
      (each) =>
        each.field === field && (each.instead !== undefined || (each.at >= appliedAt && kindOfId(each.operation)?.goal === 'replicas')),
    );
  return Object.entries(replicasOf(desired)).some(([field, replicas]) => (sent[field] ?? replicas) !== replicas && !isScaled(field));
}

/** How long a cluster may take to become available after its operation. Kubelets need over a minute to find a new API server. */
const availableWithinMs = 2 * 60_000;

/** How long a problem of a healthy cluster must last before it counts, so that an election in etcd stops no fleet. */
const confirmedAfterMs = 10_000;

/**
 * Judges a cluster by the state of its workflow. Undefined: that depends on its health.
 * @param since remediations that began before this time, or before the cluster's last apply, do not count
 */
export function judgeState(
  state: ClusterState | undefined,
  since: number,
  { specification, replicas }: Expected = {},
): Verdict | undefined {
  if (state === undefined || state.phase === 'Deleting') return { action: 'failed', reasons: ['it was deleted or released'] };
  const { operations, remediations = [], health, paused, holdUps = [], windows, movedOn } = state;
  if (movedOn !== undefined) return { action: 'failed', reasons: [`it has moved on and must be adopted: ${movedOn.reasons.join('; ')}`] };
  if (!hasSpecification(state.desired, specification) || isTakenBack(state, replicas)) {
    return {
      action: 'failed',
      reasons: ["it no longer has the fleet's manifest, because it was changed outside the fleet"],
      needsApply: true,
    };
  }
  const stopped = unfinishedOperations(state).filter(isStopped);
  if (stopped.length > 0) return { action: 'failed', reasons: stopped.map(describeStopped), hasStopped: true };
  const appliedAt = operations.findLast((operation) => operationKind(operation).goal === 'manifest')?.startedAt ?? 0;
  const harms = [
    ...(health?.quorumLost === undefined ? [] : [health.quorumLost.message]),
    ...remediations
      .filter((remediation) => remediation.asked !== true && remediation.since >= Math.max(since, appliedAt))
      .map(({ machine, message }) => `Machine ${machine} turned unhealthy: ${message}`),
  ];
  if (harms.length > 0) return { action: 'failed', reasons: harms };
  if (!hasRolloutLeft(state) && !operations.some((operation) => isAtWork(state, operation))) return undefined;
  // Leaves out the waits that come and go with each Machine, because every new reason is an event in the fleet's history.
  const waits = [...holdUps.filter(({ recheck }) => recheck !== true), ...(windows?.waits ?? [])].flatMap(({ reasons }) => reasons);
  return { action: 'changing', reasons: paused === undefined ? [...new Set(waits)] : [describePause(paused)] };
}

/** The autoscaler does not count, because a cluster whose load changes would never finish its soak. */
function isAtWork(state: ClusterState, operation: Operation): boolean {
  if (operation.actor === autoscaler || (operation.phase !== 'Running' && operation.phase !== 'Cancelling')) return false;
  return followsSpecification(operation) || runningStepsOf(state, operation).length > 0;
}

function describeStopped({ id, phase, cancelled, evidence }: Operation): string {
  if (phase === 'Cancelled') return `operation ${id} was cancelled${cancelled === undefined ? '' : ` by ${cancelled.actor}`}`;
  return `operation ${id} is ${phase}${evidence === undefined ? '' : `: ${firstLine(evidence.message)}`}`;
}

/** Judges a cluster that could not be looked at, for example because its provider host is away. */
export function judgeUnseen(reason: string): Verdict {
  return { action: 'unhealthy', reasons: [`it cannot be read: ${reason}`], patienceMs: availableWithinMs, isUnseen: true };
}

/** The verdict for a cluster that the store has, but no workflow manages at the moment. */
export const unmanaged: Verdict = { action: 'changing', reasons: ['it has no workflow until a worker continues it from the store'] };

/** Judges whether a cluster is available and passes its ClusterChecks. */
export function judgeHealth(state: ClusterState, observation: ClusterObservation, checks: readonly CheckResult[], now: number): Verdict {
  const { conditions, controlPlane, machineDeployments } = clusterConditions(withoutGrowth(state), observation);
  const failing = checks.filter(({ problems }) => problems.length > 0);
  const ofOwners = [controlPlane, ...machineDeployments].flatMap(({ name, conditions: own }) =>
    failingReasons(own.slice(0, 1)).map((reason) => `${name} is not ${reason}`),
  );
  const reasons = [
    ...(ofOwners.length > 0 ? ofOwners : failingReasons(conditions.slice(0, 1))),
    ...failing.map(({ name, problems }) => `ClusterCheck ${name}: ${problems.join('; ')}`),
  ];
  if (reasons.length === 0) return { action: 'healthy', reasons, ...(isRemediationAhead(state, now) && { isInDoubt: true }) };
  const timeouts = (state.desired.checks ?? []).filter(({ name }) => failing.some((check) => check.name === name));
  const patienceMs = timeouts.length === 0 ? availableWithinMs : Math.max(...timeouts.map(({ timeoutMs }) => timeoutMs));
  return { action: 'unhealthy', reasons, patienceMs };
}

/** While the autoscaler is at work, expects only the Machines that have finished joining. */
function withoutGrowth(state: ClusterState): ClusterState {
  if (unfinishedOperations(state).length === 0) return state;
  const machineDeployments = state.desired.machineDeployments.map((deployment) => {
    const running = state.machines.filter(
      ({ role, owner, phase }) => role === 'worker' && owner === deployment.name && phase === 'Running',
    );
    return { ...deployment, replicas: Math.min(deployment.replicas, running.length), minReadySeconds: 0 };
  });
  return { ...state, desired: { ...state.desired, machineDeployments } };
}

/**
 * Returns a cluster's progress after a look at it. Undefined: nothing is new.
 * @param watchedSince end of the last gap in watching. A cluster gets time after it, because it may have slept on the same computer.
 */
export function progressAfter(before: MemberProgress, verdict: Verdict, now: number, watchedSince = -Infinity): MemberProgress | undefined {
  const { reasons } = verdict;
  if (verdict.action === 'unhealthy') {
    const { deadline } = before;
    if (deadline !== undefined) {
      return now < Math.max(deadline, watchedSince + availableWithinMs) ? undefined : { phase: 'Failed', since: now, reasons };
    }
    const patienceMs = before.phase === 'Healthy' && verdict.isUnseen !== true ? confirmedAfterMs : verdict.patienceMs;
    return { phase: 'Checking', since: now, reasons, deadline: now + patienceMs };
  }
  const phase = ({ changing: 'Changing', healthy: 'Healthy', failed: 'Failed' } as const)[verdict.action];
  if (phase !== before.phase) return { phase, since: now, reasons };
  return reasons.join() === before.reasons.join() ? undefined : { ...before, reasons };
}
