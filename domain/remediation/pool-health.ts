import type { MachineHealthCheck } from '../../api/remediation.ts';
import { amountOf } from '../state/resolve-amount.ts';
import { isHeldBack } from '../state/machine-annotations.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { isStaying, type Machine } from '../state/machine.ts';
import { describeOwner, isSameOwner, machinesOf, ownerOf, type Owner } from '../state/owner.ts';
import { machinesToRemediate } from '../signals/signals.ts';
import { withoutEmpty } from '../../api/generate/without-empty.ts';
import { healthChecksOf } from '../signals/rules.ts';

/**
 * Share of a pool that may be unhealthy at once. If there are more, they have a common cause, which remediating a Machine
 * does not remove.
 */
const usualShare = '40%';

/** A limit on how many Machines of a group may be unhealthy for remediations to start, with the group's current counts. */
export type UnhealthyLimit = {
  /** What the limit applies to: "machinedeployment/demo-md-0", or "MachineHealthCheck demo" if a manifest sets it. */
  readonly of: string;
  readonly isFromManifest: boolean;
  readonly count: number;
  /** Number of Machines with a health signal that a rule acts on, without those that are to be removed. */
  readonly sick: number;
  /** Number of Machines that have a health signal, are being removed or do not have a Ready Node yet. */
  readonly unhealthy: number;
  /** Remediations start while the number of unhealthy Machines is in this range, including both ends. */
  readonly allowed: { readonly min: number; readonly max: number };
};

/**
 * Returns the limits for remediations of an owner's Machines. A limit from a MachineHealthCheck counts all Machines that the
 * check selects, as in Cluster API. Without one, up to 40 % of a pool, but always one Machine, may be unhealthy.
 * Control planes have no built-in limit, because etcd's quorum decides there.
 */
export function limitsFor(state: ClusterState, owner: Owner): readonly UnhealthyLimit[] {
  const checks = healthChecksOf(state.desired, owner).filter((check) => (check.maxUnhealthy ?? check.unhealthyRange) !== undefined);
  if (checks.length > 0) return checks.map((check) => countSelected(state, check));
  if (owner.role === 'control-plane') return [];
  const counted = count(state, machinesOf(state.machines, owner));
  const max = Math.max(1, amountOf(usualShare, counted.count, Math.floor));
  return [{ of: describeOwner(owner), isFromManifest: false, ...counted, allowed: { min: 0, max } }];
}

function countSelected(state: ClusterState, check: MachineHealthCheck): UnhealthyLimit {
  const selected = state.machines.filter((machine) => check.owners.some((owner) => isSameOwner(owner, ownerOf(machine))));
  const counted = count(state, selected);
  const { maxUnhealthy = '100%', unhealthyRange } = check;
  const allowed = unhealthyRange ?? { min: 0, max: amountOf(maxUnhealthy, counted.count, Math.floor) };
  return { of: `MachineHealthCheck ${check.name}`, isFromManifest: true, ...counted, allowed };
}

function count(state: ClusterState, all: readonly Machine[]): Pick<UnhealthyLimit, 'count' | 'sick' | 'unhealthy'> {
  const machines = all.filter((machine) => !isHeldBack(state, machine));
  const signalled = machinesToRemediate(state);
  const isHealthy = (machine: Machine): boolean => machine.phase === 'Running' && isStaying(machine) && !signalled.has(machine.name);
  return {
    count: machines.length,
    sick: machines.filter(({ name }) => signalled.has(name)).length,
    unhealthy: machines.filter((machine) => !isHealthy(machine)).length,
  };
}

/**
 * How long remediations of a pool still wait after too many of its Machines were unhealthy at once, so that the rest can recover from the
 * common cause by themselves.
 */
const coolDownMs = 5 * 60_000;

/**
 * Returns until when remediations of a pool wait, because too many of its Machines were unhealthy a short time ago (epoch
 * milliseconds). Undefined: they do not wait.
 */
export function coolDownEndsAt({ storms = [] }: Pick<ClusterState, 'storms'>, owner: Owner, now: number): number | undefined {
  const last = storms.find((storm) => isSameOwner(storm.owner, owner));
  const until = (last?.endedAt ?? Number.NEGATIVE_INFINITY) + coolDownMs;
  return until > now ? until : undefined;
}

/** Records when a MachineDeployment stops having too many unhealthy Machines, which starts a cool-down before its remediations resume. */
export function recordStorms(before: ClusterState, { storms = [], ...state }: ClusterState, now: number): ClusterState {
  const passed = state.desired.machineDeployments
    .map(({ name }): Owner => ({ role: 'worker', name }))
    .filter((owner) => isStorm(before, owner) && !isStorm(state, owner));
  const recent = storms.filter(({ owner, endedAt }) => endedAt + coolDownMs > now && !passed.some(({ name }) => name === owner.name));
  return { ...state, ...withoutEmpty({ storms: [...recent, ...passed.map((owner) => ({ owner, endedAt: now }))] }) };
}

/** True if a pool has too many unhealthy Machines. Machines that are being removed or joined do not count. */
function isStorm(state: ClusterState, owner: Owner): boolean {
  return limitsFor(state, owner).some(({ sick, allowed }) => sick > allowed.max);
}
