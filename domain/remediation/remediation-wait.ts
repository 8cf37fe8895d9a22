import type { RemediationAction, Signal } from '../../api/remediation.ts';
import { whyIrreplaceable } from '../network/only-address.ts';
import { runningMaintenanceStep } from '../state/maintenance.ts';
import { amountOf } from '../state/resolve-amount.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { hasJoined, isStaying, type Machine, describeUpgrade } from '../state/machine.ts';
import { describeOwner, findDesired, isSameOwner, ownerOf } from '../state/owner.ts';
import { remediationsUnderWay, type Remediation } from '../state/remediation.ts';
import type { Wait } from '../state/wait.ts';
import { destroys, draining, isBeingPatched } from '../steps/step-kinds.ts';
import { lastReplacement, replacementsBefore } from './attempts.ts';
import { limitsFor, coolDownEndsAt, type UnhealthyLimit } from './pool-health.ts';
import { isStepRunning } from '../state/plan-parts.ts';

type Wanted = { readonly machine: Machine; readonly signal: Signal; readonly action: RemediationAction; readonly asked: boolean };

/** The wait of an unhealthy Machine, which is its subject. `waitsFor` names no command, because `findWaits` lists those that work. */
export type RemediationWait = Omit<Wait, 'subject'> & Required<Pick<Wait, 'waitsFor'>>;

/**
 * Maximum number of successive replacements before a person has to decide. If that many new Machines fail, the cause is
 * not the Machine.
 */
const usualRetries = 3;

/** Returns why the remediation of a Machine has to wait. Undefined: it may start. */
export function findRemediationWait(state: ClusterState, wanted: Wanted, now: number): RemediationWait | undefined {
  const { asked } = wanted;
  if (isStart(wanted)) return asked ? undefined : forMaxInFlight(state, wanted);
  const forStep = forUpgrade(state, wanted) ?? forMaintenance(state);
  if (forStep !== undefined) return forStep;
  const forMembers = forQuorum(state) ?? forAddress(state, wanted) ?? forControlPlane(state, wanted);
  if (forMembers !== undefined || asked) return forMembers;
  return (
    (isGone(wanted.signal) ? undefined : forInstallation(state, wanted)) ??
    forUnhealthy(state, wanted, now) ??
    forMaxInFlight(state, wanted) ??
    forRetries(state, wanted, now) ??
    forUnseen(state, wanted)
  );
}

/**
 * True if the provider reports that the infrastructure no longer exists. The Machine cannot come back, so a replacement
 * loses nothing.
 */
function isGone(signal: Signal): boolean {
  return signal === 'MachineGone';
}

/** True if the remediation only starts a stopped Machine. This is always safe, and etcd or a running step may be waiting for it. */
function isStart({ signal, action }: Wanted): boolean {
  return signal === 'MachineStopped' && action === 'restart';
}

/**
 * Delays remediation while a Machine is being patched or upgraded in place, because its services restart then. Other running control-plane
 * Machines are not restarted meanwhile either, because etcd needs their votes.
 */
function forUpgrade(state: ClusterState, { machine, asked, signal }: Wanted): RemediationWait | undefined {
  // Lets the replacement begin, which cancels the PatchMachine step. That step would otherwise wait for the missing Node or host.
  if (isBeingPatched(state, machine) && (isGone(signal) || signal === 'NodeGone')) return undefined;
  const isNeeded = machine.role === 'control-plane' && !isGone(signal);
  const upgraded = state.machines.find(
    (other) => (other.name === machine.name || (isNeeded && other.role === 'control-plane')) && isStepRunning(state, other, updatesInPlace),
  );
  if (upgraded !== undefined) {
    const [work, done] = isBeingPatched(state, upgraded) ? ['patch', 'patched'] : ['upgrade', 'upgraded'];
    return { reasons: [`Machine ${upgraded.name} is being ${done}`], waitsFor: `the ${work} of ${upgraded.name} to end` };
  }
  if (machine.upgrading === undefined || asked) return undefined;
  return {
    reasons: [`on Machine ${machine.name}, ${describeUpgrade(machine.upgrading)} has stopped halfway: ${goAhead(machine)}`],
    waitsFor: 'a person to resume the upgrade',
    person: true,
  };
}

/** Delays remediation during a maintenance, which may cure the fault and restarts services itself. */
function forMaintenance(state: ClusterState): RemediationWait | undefined {
  const operation = runningMaintenanceStep(state)?.operation;
  if (operation === undefined) return undefined;
  return { reasons: [`operation ${operation} is under way`], waitsFor: `operation ${operation} to end` };
}

function forQuorum({ health, identity }: ClusterState): RemediationWait | undefined {
  if (health?.quorumLost === undefined) return undefined;
  const recover = `slipway recover cluster/${identity.name}`;
  return {
    reasons: [`${health.quorumLost.message}; ${recover} helps if its members cannot return`],
    waitsFor: 'enough members of etcd to answer again, or a recovery from a backup',
    person: true,
  };
}

function forAddress({ desired }: ClusterState, { machine, action }: Wanted): RemediationWait | undefined {
  const why = action === 'restart' ? undefined : whyIrreplaceable(desired, machine);
  return why === undefined ? undefined : { reasons: [why], waitsFor: 'a person to fix the machine', person: true };
}

/**
 * Remediates control-plane Machines one at a time. The next remediation waits until the previous replacement is an etcd voter, because etcd
 * needs all remaining members until then.
 */
function forControlPlane(state: ClusterState, { machine, signal, action }: Wanted): RemediationWait | undefined {
  // The remediation of a dead control plane does not wait for other joins, because no etcd member can join until the dead one is removed.
  const isDown = isGone(signal) || (action !== 'restart' && (signal === 'MachineStopped' || signal === 'APIServerDown'));
  if (machine.role !== 'control-plane' || isDown) return undefined;
  const controlPlanes = state.machines.filter(({ role }) => role === 'control-plane');
  const [other] = remediationsBeside(state, machine);
  if (other !== undefined) {
    const isThere = controlPlanes.some(({ name }) => name === other.machine);
    return {
      reasons: [`control-plane Machine ${other.machine} is being remediated: one at a time`],
      waitsFor: isThere ? `the remediation of ${other.machine} to end` : `the replacement of ${other.machine} to be Ready`,
    };
  }
  const { replicas } = state.desired.controlPlane;
  const voting = controlPlanes.filter((each) => isStaying(each) && hasJoined(each)).length;
  if (action === 'restart' || !hasJoined(machine) || voting >= replicas) return undefined;
  return {
    reasons: [
      `only ${voting} of ${replicas} control-plane Machines have joined: none of them can be removed until another has joined etcd`,
    ],
    waitsFor: `${replicas} control-plane Machines to have joined`,
  };
}

function forInstallation({ health }: ClusterState, { machine }: Wanted): RemediationWait | undefined {
  if (health?.common === undefined) return undefined;
  return { reasons: [`${health.common}: ${goAhead(machine)}`], waitsFor: 'most clusters of this installation to be healthy again' };
}

function goAhead({ name }: Machine): string {
  return `slipway remediate ${name} starts it anyway`;
}

/** Holds remediations while too many Machines of the owner are unhealthy at once, and for five minutes after that. */
function forUnhealthy(state: ClusterState, { machine, signal, action }: Wanted, now: number): RemediationWait | undefined {
  const owner = ownerOf(machine);
  // Replacing a Machine that no longer exists loses nothing, so only limits from the manifest apply.
  const limits = limitsFor(state, owner).filter(({ isFromManifest }) => isFromManifest || !isGone(signal));
  const exceeded = limits.find((limit) => isOutside(limit, action));
  if (exceeded !== undefined) return describeLimit(exceeded, { machine, action });
  const until = isGone(signal) ? undefined : coolDownEndsAt(state, owner, now);
  if (until === undefined) return undefined;
  return {
    reasons: [`more Machines of ${describeOwner(owner)} were unhealthy a moment ago, and get time to recover: ${goAhead(machine)}`],
    waitsFor: 'the other Machines to recover by themselves',
    until,
  };
}

/**
 * Holds replacements of workers while the health watch cannot read Nodes. More of the pool may be unhealthy then than the limit allows, and
 * a new worker could not join anyway. Control planes are not held, because replacing one may bring the API server back.
 */
function forUnseen({ health }: ClusterState, { machine, signal, action }: Wanted): RemediationWait | undefined {
  if (health?.unseen === undefined || machine.role === 'control-plane' || action === 'restart' || isGone(signal)) return undefined;
  const owner = describeOwner(ownerOf(machine));
  return {
    reasons: [`${health.unseen}, so Slipway cannot see how many Machines of ${owner} are healthy: ${goAhead(machine)}`],
    waitsFor: 'the API server to report which Nodes are Ready',
  };
}

/**
 * Returns how many Machines count as unhealthy for a remediation limit. For a restart, which removes nothing, the default limit ignores
 * Machines that are joining or being removed.
 */
function countAgainst({ isFromManifest, sick, unhealthy }: UnhealthyLimit, action: RemediationAction): number {
  return action === 'restart' && !isFromManifest ? sick : unhealthy;
}

function isOutside(limit: UnhealthyLimit, action: RemediationAction): boolean {
  const unhealthy = countAgainst(limit, action);
  return unhealthy < limit.allowed.min || unhealthy > limit.allowed.max;
}

function describeLimit(limit: UnhealthyLimit, { machine, action }: Pick<Wanted, 'machine' | 'action'>): RemediationWait {
  const { of, count, sick, allowed } = limit;
  const unhealthy = countAgainst(limit, action);
  const others = unhealthy - sick;
  const parts = others === 0 ? '' : ` (${others} of them leaving or not Ready yet)`;
  const range = allowed.min > 1 ? `${allowed.min} to ${allowed.max}` : `at most ${allowed.max}`;
  return {
    reasons: [`${unhealthy} of ${count} Machines of ${of} are unhealthy${parts}, but remediation requires ${range}: ${goAhead(machine)}`],
    waitsFor:
      unhealthy > allowed.max
        ? `at most ${allowed.max} of ${count} Machines of ${of} to be unhealthy`
        : `at least ${allowed.min} of ${count} Machines of ${of} to be unhealthy`,
    // If no unhealthy Machine is allowed, this Machine alone exceeds the limit, so only a person can start its remediation.
    ...(allowed.max === 0 ? { person: true as const } : {}),
  };
}

/**
 * Holds remediations according to the pool's `maxInFlight`: the number of remediations at the same time, or 0 for none. Stopped
 * Machines are started together, without this limit.
 */
function forMaxInFlight(state: ClusterState, wanted: Wanted): RemediationWait | undefined {
  const { machine } = wanted;
  const owner = ownerOf(machine);
  const { maxInFlight, replicas } = { maxInFlight: undefined, replicas: 0, ...findDesired(state.desired, owner) };
  if (maxInFlight === undefined) return undefined;
  const most = amountOf(maxInFlight, replicas, Math.ceil);
  if (most === 0) {
    return {
      reasons: [
        `maxInFlight of ${describeOwner(owner)} is ${maxInFlight}, so Slipway remediates none of its Machines: ${goAhead(machine)}`,
      ],
      waitsFor: 'a person to start the remediation, or to raise maxInFlight',
      person: true,
    };
  }
  const underWay = remediationsBeside(state, machine).length;
  if (underWay < most || isStart(wanted)) return undefined;
  return {
    reasons: [`Slipway is already remediating ${underWay} of the Machines of ${describeOwner(owner)}, and maxInFlight is ${maxInFlight}`],
    waitsFor: 'one of these remediations to end',
  };
}

/**
 * Returns the other running remediations in a Machine's control plane or MachineDeployment. A Machine that was never Ready ignores
 * remediations that may be waiting for it as their replacement, because that would deadlock.
 */
function remediationsBeside(state: ClusterState, machine: Machine): readonly Remediation[] {
  const isThere = (other: string): boolean => state.machines.some((each) => each.name === other);
  return remediationsUnderWay(state).filter(
    (each) =>
      isSameOwner(each.owner, ownerOf(machine)) && each.machine !== machine.name && (machine.phase === 'Running' || isThere(each.machine)),
  );
}

/** Delays or stops the replacement of a Machine if several replacements in a row have failed before it. */
function forRetries(state: ClusterState, { machine, action }: Wanted, now: number): RemediationWait | undefined {
  if (action === 'restart') return undefined;
  const owner = ownerOf(machine);
  const { maxRetry = usualRetries, retryPeriodSeconds = 0 } =
    machine.role === 'control-plane' ? (state.desired.controlPlane.remediation ?? {}) : {};
  const before = replacementsBefore(state, machine, now);
  if (before > maxRetry) {
    return {
      reasons: [
        `${before} Machines of ${describeOwner(owner)} were replaced one after another, and the newest is unhealthy too: slipway remediate ${machine.name} tries once more`,
      ],
      waitsFor: 'a person to find out why new Machines fail',
      person: true,
    };
  }
  const until = (lastReplacement(state, owner) ?? Number.NEGATIVE_INFINITY) + retryPeriodSeconds * 1000;
  if (before === 0 || until <= now) return undefined;
  return {
    reasons: [`a Machine of ${describeOwner(owner)} was replaced a short time ago, and retryPeriodSeconds delays the next replacement`],
    waitsFor: `the end of retryPeriodSeconds, which is ${retryPeriodSeconds} s`,
    until,
  };
}

const updatesInPlace = draining.filter((kind) => destroys({ kind }, 'nothing'));
