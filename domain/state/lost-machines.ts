import type { ClusterState } from './cluster-state.ts';
import type { ControlPlaneHealth, LostMachine } from './control-plane-health.ts';
import { controlPlanesOf, hasJoined, type Machine } from './machine.ts';

/**
 * Returns the lost Machines that still belong to the cluster. Machines that are being removed, or are removed already,
 * do not count.
 */
export function lostMachines({ health, machines }: ClusterState): ControlPlaneHealth['lost'] {
  const counting = new Set(machines.filter(hasJoined).map(({ name }) => name));
  return (health?.lost ?? []).filter(({ name }) => counting.has(name));
}

export function isOff({ health }: ClusterState, machine: string): boolean {
  return health?.lost.some(({ name, state }) => name === machine && state === 'stopped') === true;
}

export function describeLost({ machines }: Pick<ClusterState, 'machines'>, { name, state }: LostMachine): string {
  const isWorker = machines.some((machine) => machine.name === name && machine.role === 'worker');
  const machine = `${isWorker ? 'worker' : 'control-plane'} Machine ${name}`;
  return state === 'absent' ? `${machine} is gone: its container or host no longer exists` : `${machine} is stopped`;
}

/**
 * True if a control-plane Machine is in the phase Running, and is neither stopped nor gone. A Machine in the phase Joined does not count:
 * its etcd member votes, but its join needs the API server of another Machine to finish.
 */
export function hasRunningControlPlane({ machines, health }: ClusterState): boolean {
  return controlPlanesOf(machines).some(({ name, phase }) => phase === 'Running' && !health?.lost.some((lost) => lost.name === name));
}

/**
 * Returns when a leaving control plane whose restart has not helped gets another (epoch milliseconds). The pause is as long as its failure had
 * lasted, from a minute to an hour, and so doubles each time. Undefined: it has had no restart for its present failure.
 */
export function nextRestartAt({ health }: ClusterState, { name, restartedToLeaveAt: at }: Machine): number | undefined {
  if (at === undefined) return undefined;
  const failures = [
    ...(health?.lost ?? []).filter((lost) => lost.name === name),
    ...(health?.nodes ?? []).filter(({ machine }) => machine === name),
  ];
  const since = Math.max(...failures.map((failure) => failure.since));
  return failures.length === 0 || since > at ? undefined : at + Math.min(Math.max(at - since, 60_000), 3_600_000);
}
