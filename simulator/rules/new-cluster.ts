import type { SimulatedCluster } from './state.ts';

/**
 * First of the simulated ports. Slipway never uses this range for real clusters (domain/network/allocation.ts), so nothing
 * answers on these ports.
 */
const firstPort = 27_000;
const portCount = 5000;

export function newCluster({
  uid,
  name,
  installation,
  now,
}: Pick<SimulatedCluster, 'uid' | 'name' | 'installation'> & { readonly now: number }): SimulatedCluster {
  return {
    uid,
    name,
    installation,
    seed: uid,
    at: now,
    ports: {},
    network: false,
    machines: [],
    etcd: { members: [], term: 0, revision: 0, values: {}, alarms: [], membersEver: 0 },
    nodes: [],
    workloads: { pods: [], budgets: [], controllers: [], applied: [], networkAddon: false, podsEver: 0 },
    faults: [],
    calls: {},
  };
}

/** Allocates a simulated port for each name. A name that already has a port keeps it. */
export function claimPorts(
  cluster: SimulatedCluster,
  names: readonly string[],
): { readonly cluster: SimulatedCluster; readonly value: Readonly<Record<string, number>> } {
  const missing = names.filter((name) => !(name in cluster.ports));
  const taken = new Set(Object.values(cluster.ports));
  const free = Array.from({ length: portCount }, (_, index) => firstPort + index).filter((port) => !taken.has(port));
  const claimed = missing.slice(0, free.length).map((name, index) => [name, free[index] ?? 0] as const);
  const ports = claimed.length === 0 ? cluster.ports : { ...cluster.ports, ...Object.fromEntries(claimed) };
  return {
    cluster: ports === cluster.ports ? cluster : { ...cluster, ports },
    value: Object.fromEntries(names.map((name) => [name, ports[name] ?? 0])),
  };
}

/** Releases the ports of all Machines that are not in `names`, such as Machines that were never created. The API server keeps its port. */
export function releaseOtherPorts(cluster: SimulatedCluster, names: readonly string[]): SimulatedCluster {
  const kept = Object.entries(cluster.ports).filter(([name]) => name === 'apiServer' || names.includes(name));
  return { ...cluster, ports: Object.fromEntries(kept) };
}
