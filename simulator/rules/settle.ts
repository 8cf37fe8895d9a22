import { electLeader, updateMembers } from './elect.ts';
import { nextChecks, updateReadyz } from './endpoint.ts';
import { nextKubeadmTimes, runKubeadm } from './kubeadm.ts';
import { isConnected, voters } from './members.ts';
import { nextNodeTimes, updateNodes } from './nodes.ts';
import { logOverlaps, updateCopies } from './pod-copies.ts';
import { nextPodTimes, updatePods } from './pods.ts';
import type { SimulatedCluster, MembershipEntry } from './state.ts';

/**
 * The functions that advance a simulated cluster to its current time. Each updates one part, such as etcd or the Nodes. Causes come before
 * their effects in this order.
 */
const rules = [
  updateMembers,
  electLeader,
  updateReadyz,
  runKubeadm,
  updateNodes,
  updateCopies,
  updatePods,
  logOverlaps,
  logMembership,
] as const;

/**
 * Maximum number of passes over the simulator's rules at one point in time. Exceeding it means that two rules keep reverting each other.
 */
const maxRounds = 200;

/** Advances a simulated cluster to the time `now`, applying all events until then in order. */
export function settle(cluster: SimulatedCluster, now: number): SimulatedCluster {
  let current = applyRules(cluster);
  for (;;) {
    const next = nextTime(current);
    if (next === undefined || next > now) return now > current.at ? applyRules({ ...current, at: now }) : current;
    current = applyRules({ ...current, at: next });
  }
}

/** Caches cluster states that the simulator's rules no longer change, so that further calls need not apply the rules again. */
const resting = new WeakSet<SimulatedCluster>();

function applyRules(cluster: SimulatedCluster): SimulatedCluster {
  let current = cluster;
  for (let round = 0; round < maxRounds && !resting.has(current); round += 1) {
    const before = current;
    for (const rule of rules) current = rule(current);
    if (current === before) resting.add(current);
  }
  if (resting.has(current)) return current;
  throw new Error(`simulated cluster ${cluster.name} does not come to rest at ${cluster.at}`);
}

/** Returns the time of a simulated cluster's next scheduled event, such as a Node becoming Ready; undefined if there is none. */
export function nextTime(cluster: SimulatedCluster): number | undefined {
  const times = [
    ...cluster.machines.flatMap(({ power, timing, etcd, apiServer, kubelet }) =>
      power.on ? [power.since + timing.vm, etcd?.upAt, apiServer?.upAt, kubelet?.upAt] : [],
    ),
    cluster.etcd.electionAt,
    ...nextChecks(cluster),
    ...nextKubeadmTimes(cluster),
    ...nextNodeTimes(cluster),
    ...nextPodTimes(cluster),
    ...(cluster.copies ?? []).map(({ endsAt }) => endsAt),
  ];
  let next: number | undefined;
  for (const time of times) {
    if (time !== undefined && time > cluster.at && time !== Infinity && (next === undefined || time < next)) next = time;
  }
  return next;
}

/**
 * Records every change of etcd's voting members, learners and connections, so that tests can check states which existed
 * only briefly.
 */
function logMembership(cluster: SimulatedCluster): SimulatedCluster {
  const { members, memberships = [] } = cluster.etcd;
  const entry: MembershipEntry = {
    at: cluster.at,
    voters: voters(cluster).map(({ id }) => id),
    learners: members.filter(({ learner }) => learner).map(({ id }) => id),
    connected: voters(cluster).filter((member) => isConnected(cluster, member)).length,
  };
  const last = memberships.at(-1);
  const isNews = last === undefined ? members.length > 0 : describe(last) !== describe(entry);
  return isNews ? { ...cluster, etcd: { ...cluster.etcd, memberships: [...memberships, entry] } } : cluster;
}

function describe({ at: _at, ...entry }: MembershipEntry): string {
  return JSON.stringify(entry);
}
