import { defined } from '../../api/defined.ts';
import { withConditionTaints } from '../remediation/condition-taints.ts';
import { recordStorms } from '../remediation/pool-health.ts';
import { spaceKey, describeSpace } from '../state/etcd-space.ts';
import { withHealth } from '../state/forget-health.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { condition, type Condition } from '../state/conditions.ts';
import { joinedControlPlanes } from '../state/machine.ts';
import { describeEnd } from '../state/expiring.ts';
import { isApiSilent, type ControlPlaneHealth, type HealthReport, type LostMachine } from '../state/control-plane-health.ts';
import { describeLost, lostMachines } from '../state/lost-machines.ts';
import type { MaintenanceVerb } from '../state/operation-kinds.ts';

/** Stores a report of the health watch. A report without changes leaves the state as it is, so the cluster workflow does not plan again. */
export function recordHealth(
  state: ClusterState,
  { uid, lookedAt, measuredAt, lost, quorumLost, expiring, etcdSpace, drift, nodes, unseen, returning, common }: HealthReport,
  now: number,
): ClusterState {
  if (uid !== state.identity.uid || state.phase === 'Deleting') return state;
  const { health: before } = state;
  const known = (machine: LostMachine) => before?.lost.find(({ name, state: seen }) => name === machine.name && seen === machine.state);
  const next: ControlPlaneHealth = {
    lost: lost.map((machine) => known(machine) ?? { ...machine, since: now }),
    ...(quorumLost === undefined ? {} : { quorumLost: before?.quorumLost ?? { message: quorumLost, since: now } }),
    ...defined({
      expiring: isMaintainedSince(state, 'renew', measuredAt)
        ? before?.expiring
        : expiring && { certificates: expiring, since: before?.expiring?.since ?? now },
      etcdSpace: isMaintainedSince(state, 'defrag', measuredAt)
        ? before?.etcdSpace
        : etcdSpace && { ...etcdSpace, since: before?.etcdSpace?.since ?? now },
      common,
      unseen:
        unseen !== undefined && before?.unseen !== undefined && isApiSilent(before) === isApiSilent({ unseen }) ? before.unseen : unseen,
      apiSilentSince: isApiSilent(defined({ unseen })) ? (before?.apiSilentSince ?? now) : undefined,
      returning: returning === undefined ? undefined : { machines: returning, since: before?.returning?.since ?? now },
      drift: isOvertaken(state, lookedAt) ? before?.drift : drift,
      nodes: nodes?.map(
        (signal) =>
          before?.nodes?.find(
            ({ machine, signal: of, probe }) => machine === signal.machine && of === signal.signal && probe === signal.probe,
          ) ?? { ...signal, since: now },
      ),
    }),
  };
  const isSame =
    next.lost.length === (before?.lost.length ?? 0) &&
    next.lost.every((machine) => before?.lost.includes(machine)) &&
    next.quorumLost === before?.quorumLost;
  return isSame && JSON.stringify(partsOf(next)) === JSON.stringify(partsOf(before))
    ? state
    : recordStorms(state, withConditionTaints(withHealth(state, next)), now);
}

function partsOf(health: ControlPlaneHealth | undefined): readonly unknown[] {
  const ends = health?.expiring?.certificates.map(({ name, endsAt }) => [name, endsAt]);
  return [
    ends,
    spaceKey(health?.etcdSpace),
    health?.drift,
    health?.nodes,
    health?.common,
    health?.unseen,
    health?.apiSilentSince,
    health?.returning,
  ];
}

/**
 * True if an operation has succeeded since a health check began, so the drift that the check found may already be corrected. Any remaining
 * drift is found by the next check.
 */
function isOvertaken({ operations }: Pick<ClusterState, 'operations'>, lookedAt = Number.POSITIVE_INFINITY): boolean {
  return operations.some(({ phase, endedAt = 0 }) => phase === 'Succeeded' && endedAt >= lookedAt);
}

/** True if this maintenance has succeeded since the health watch read certificates and etcd's size, so that the reading is obsolete. */
function isMaintainedSince({ operations }: ClusterState, verb: MaintenanceVerb, measuredAt: number | undefined): boolean {
  return isOvertaken({ operations: operations.filter((operation) => operation.verb === verb) }, measuredAt);
}

/** Clears the health watch's report that etcd has lost its quorum, because the planner has since seen a quorum. */
export function forgetQuorumLost(state: ClusterState): ClusterState {
  if (state.health?.quorumLost === undefined) return state;
  const { quorumLost: _found, ...health } = state.health;
  return withHealth(state, health);
}

/** Returns the conditions for certificates that expire soon and for an etcd near its quota. They do not affect the condition Available. */
export function maintenanceConditions({ health }: ClusterState): readonly Condition[] {
  const { expiring, etcdSpace } = health ?? {};
  const message = expiring?.certificates.map(describeEnd).join('; ') ?? '';
  return [
    expiring && condition('CertificatesCurrent', 'False', { reason: 'ExpireSoon', message, since: expiring.since }),
    etcdSpace && condition('EtcdHasSpace', 'False', { reason: 'NearQuota', message: describeSpace(etcdSpace), since: etcdSpace.since }),
  ].filter((found) => found !== undefined);
}

/** Returns the health conditions of a KubeadmControlPlane. Empty: no Machine is lost, and etcd has its majority. */
export function healthConditions(state: ClusterState): readonly Condition[] {
  const controlPlanes = new Set(joinedControlPlanes(state.machines).map(({ name }) => name));
  const lost = lostMachines(state).filter(({ name }) => controlPlanes.has(name));
  const { quorumLost } = state.health ?? {};
  const message = lost.map((machine) => describeLost(state, machine)).join('; ');
  const since = Math.min(...lost.map((machine) => machine.since));
  return [
    ...(lost.length === 0 ? [] : [condition('MachinesPresent', 'False', { reason: 'MachineLost', message, since })]),
    ...(quorumLost === undefined ? [] : [condition('EtcdHasQuorum', 'False', { reason: 'QuorumLost', ...quorumLost })]),
  ];
}
