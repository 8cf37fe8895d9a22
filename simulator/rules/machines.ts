import { findByName } from './find-by-name.ts';
import { refuse, type Outcome } from './outcome.ts';
import type { SimulatedCluster, SimulatedMachine } from './state.ts';

export function findMachine(cluster: SimulatedCluster, name: string): SimulatedMachine | undefined {
  return findByName(cluster.machines, name);
}

export function replaceMachine(cluster: SimulatedCluster, machine: SimulatedMachine): SimulatedCluster {
  return { ...cluster, machines: cluster.machines.map((other) => (other.name === machine.name ? machine : other)) };
}

/** True if Slipway can reach the Machine's sshd. */
export function isReachable(cluster: SimulatedCluster, machine: SimulatedMachine): boolean {
  return machine.power.on && !machine.unreachable && machine.power.since + machine.timing.vm <= cluster.at;
}

export type WantedMachine = Omit<SimulatedMachine, 'power' | 'partitioned' | 'unreachable' | 'readyz'>;

/** Returns the Machine. Creates it if it is missing and starts it if it is stopped, as a real provider does. */
export function ensureMachine(cluster: SimulatedCluster, wanted: WantedMachine): Outcome<SimulatedMachine> {
  const found = findMachine(cluster, wanted.name);
  if (found === undefined) {
    const power = { on: true, since: cluster.at };
    const made = { ...wanted, power, partitioned: false, unreachable: false, readyz: { ok: false, since: cluster.at } };
    return { cluster: { ...cluster, machines: [...cluster.machines, made] }, value: made };
  }
  if (found.uid !== wanted.uid) {
    const message = `machine ${wanted.name} exists with UID ${found.uid}, not ${wanted.uid}, so it belongs to another Machine. Nothing was changed.`;
    return refuse(cluster, 'OwnedByAnotherError', message);
  }
  const started = setPower(cluster, wanted.name, true);
  return { cluster: started, value: findMachine(started, wanted.name) ?? found };
}

/**
 * Switches a Machine on or off. Switching off ends everything on it, including kubeadm. Switching on starts the
 * installed components again.
 */
export function setPower(cluster: SimulatedCluster, name: string, on: boolean): SimulatedCluster {
  const machine = findMachine(cluster, name);
  if (machine === undefined || machine.power.on === on) return cluster;
  const { run, ...rest } = machine;
  const ended = { at: cluster.at, exitCode: 255, output: 'the machine stopped while it ran' };
  const stopped: SimulatedMachine = {
    ...rest,
    power: { on, since: cluster.at },
    ...(run === undefined ? {} : { run: run.ended === undefined ? { ...run, ended } : run }),
  };
  return replaceMachine(cluster, on ? comeUp(stopped) : stopped);
}

function comeUp(machine: SimulatedMachine): SimulatedMachine {
  const upAt = machine.power.since + machine.timing.vm;
  const { etcd, apiServer, kubelet, timing } = machine;
  return {
    ...machine,
    ...(etcd === undefined ? {} : { etcd: { ...etcd, upAt: upAt + timing.etcd } }),
    ...(apiServer === undefined ? {} : { apiServer: { upAt: upAt + timing.etcd + timing.apiServer } }),
    ...(kubelet === undefined ? {} : { kubelet: { upAt } }),
    ...(machine.update === undefined ? {} : { update: 'in effect' }),
  };
}

/** Restarts a Machine, or starts it if it is off. `since` identifies the request, so a repeated request changes nothing. */
export function restartMachine(
  cluster: SimulatedCluster,
  { name, uid, since }: { readonly name: string; readonly uid: string; readonly since: number },
): SimulatedCluster {
  const machine = findMachine(cluster, name);
  if (machine === undefined || machine.uid !== uid || machine.restartedFor === since) return cluster;
  const marked = replaceMachine(cluster, { ...machine, restartedFor: since });
  return setPower(setPower(marked, name, false), name, true);
}

/** Deletes a Machine with its data. Its etcd member and Node remain listed until they are removed separately. */
export function deleteMachine(cluster: SimulatedCluster, request: { readonly name: string; readonly uid: string }): SimulatedCluster {
  const { name, uid } = request;
  const { [name]: _port, ...ports } = cluster.ports;
  const machines = cluster.machines.filter((machine) => machine.name !== name || machine.uid !== uid);
  return machines.length === cluster.machines.length && !(name in cluster.ports) ? cluster : { ...cluster, machines, ports };
}
