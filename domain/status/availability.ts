import { isInitialized, type ClusterState } from '../state/cluster-state.ts';
import { isSeenNotReady } from '../state/control-plane-health.ts';
import { describeLost, lostMachines } from '../state/lost-machines.ts';
import { joinedControlPlanes, type Machine } from '../state/machine.ts';
import type { Outage } from '../state/outage.ts';
import { isRecovering } from '../state/recovery.ts';
import { quorumOf } from '../quorum/membership.ts';

/** Whether a cluster or Machine serves, by the last health report. */
export type Availability = {
  /** null: Slipway cannot see it. */
  readonly available: boolean | null;
  /** Why it is not available, in CamelCase, for example "QuorumLost". null: it is. */
  readonly reason: string | null;
};

const serving = { available: true, reason: null } as const;

/** Returns why a cluster that has been created does not serve. Undefined: it serves, or is being created or deleted. */
export function findOutage(state: ClusterState): Omit<Outage, 'endedAt'> | undefined {
  const { phase, health, recovery, machines } = state;
  if (phase === 'Deleting') return undefined;
  if (recovery !== undefined && isRecovering(state)) {
    return { reason: 'Recovering', message: 'a backup is being restored', since: recovery.acceptedAt };
  }
  if (phase !== 'Provisioned' || health === undefined) return undefined;
  if (health.quorumLost !== undefined) return { reason: 'QuorumLost', ...health.quorumLost };
  const members = new Set(joinedControlPlanes(machines).map(({ name }) => name));
  const lost = lostMachines(state).filter(({ name }) => members.has(name));
  if (lost.length > 0 && members.size - lost.length < quorumOf(members.size)) {
    const message = lost.map((machine) => describeLost(state, machine)).join('; ');
    return { reason: 'QuorumLost', message, since: Math.max(...lost.map(({ since }) => since)) };
  }
  if (health.apiSilentSince === undefined) return undefined;
  return { reason: 'APIServerDown', message: `the API server does not answer: ${health.unseen}`, since: health.apiSilentSince };
}

/** Notes the beginning or the end of an outage, for the history. */
export function recordOutage(state: ClusterState, now: number): ClusterState {
  const [found, { outage: last }] = [findOutage(state), state];
  if (last !== undefined && last.endedAt === undefined) {
    return found === undefined ? { ...state, outage: { ...last, endedAt: now } } : state;
  }
  return found === undefined ? state : { ...state, outage: { ...found, since: Math.max(found.since, last?.endedAt ?? 0) } };
}

export function clusterAvailability(state: ClusterState): Availability & { readonly message: string | null } {
  const outage = findOutage(state);
  if (outage !== undefined) return { available: false, reason: outage.reason, message: outage.message };
  if (state.phase === 'Provisioned') return { ...serving, message: null };
  if (state.phase === 'Deleting') return { available: false, reason: 'Deleting', message: 'the cluster is being deleted' };
  // The health watch begins when the create has ended.
  return isInitialized(state)
    ? { available: null, reason: 'Provisioning', message: 'its creation has not ended' }
    : { available: false, reason: 'NotInitialized', message: 'no API server has been started yet' };
}

/** Returns a function that judges a Machine of this cluster. */
export function machineAvailability(state: ClusterState): (machine: Machine) => Availability {
  const outage = findOutage(state);
  const lost = new Set(lostMachines(state).map(({ name }) => name));
  const signals = Map.groupBy(state.health?.nodes ?? [], ({ machine }) => machine);
  return ({ name, role, phase }) => {
    const nodes = signals.get(name) ?? [];
    if (phase !== 'Running') return { available: false, reason: phase };
    if (lost.has(name)) return { available: false, reason: 'MachineLost' };
    // A worker's Pods run on without the API server, but only that knows whether its Node is Ready.
    if (outage !== undefined) return { available: role === 'worker' ? null : false, reason: outage.reason };
    if (nodes.some(({ signal }) => signal === 'APIServerDown')) return { available: false, reason: 'APIServerDown' };
    return isSeenNotReady({ nodes }, name) ? { available: false, reason: 'NodeNotReady' } : serving;
  };
}
