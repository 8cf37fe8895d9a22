import { defined } from '../../api/defined.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { hasJoined, joinedControlPlanes, type Machine } from '../state/machine.ts';
import type { Observed } from '../state/observation.ts';
import type { EtcdMember } from '../quorum/etcd-member.ts';
import { countMembership, describeMembership, hasLostQuorum, quorumOf } from '../quorum/membership.ts';
import { unlessEmpty } from './confirm-health.ts';
import { mergeDrift, type SeenPart } from './find-drift.ts';
import { judgeNodes, type WatchedNode } from './judge-nodes.ts';
import { withProbeSignals, type JudgedProbe } from './judge-probes.ts';
import { kubeletsReport, wellAgain, type HealthReport, type LostMachine, type NodeSignal } from '../state/control-plane-health.ts';
import type { ReadingFindings } from './judge-reading.ts';

/** What the health watch has read from a cluster in one check. The watch asks etcd only if the API server did not answer. */
export type WatchedFacts = {
  readonly infrastructure: Observed<readonly { readonly name: string; readonly state: 'running' | 'stopped' | 'absent' }[]>;
  /** True if the API server answered a read that needs etcd's majority. */
  readonly apiServer: Observed<boolean>;
  readonly etcd?: MembersAnswer;
  /** Findings from the latest read of certificates and etcd's size. Undefined: none has succeeded yet. */
  readonly measured?: ReadingFindings;
  /** Results of the drift checks that ran this time, such as those of the endpoint and the network add-on. */
  readonly drift?: readonly SeenPart[];
  /** State of the API servers according to the load balancer. Undefined if this health check did not read it. */
  readonly backends?: Observed<readonly { readonly name: string; readonly state: 'up' | 'down' | 'maintenance' }[]>;
  /** Nodes with their conditions. Undefined if this health check did not read them. */
  readonly nodes?: Observed<readonly WatchedNode[]>;
  /** Decisions about the liveness probes of the cluster's Machines. */
  readonly probes?: readonly JudgedProbe[];
};

/** Answers of the etcd members. Each was asked separately. */
export type MembersAnswer = {
  /** etcd's member list, from any member that returned it. Undefined if no member did. */
  readonly members?: readonly EtcdMember[];
  /** Names of Machines that could be reached, but whose etcd member did not answer. */
  readonly refused: readonly string[];
};

/**
 * Builds a cluster's health report from one periodic health check. Findings that the check could not read are copied from the previous
 * report.
 */
export function judgeControlPlane(
  cluster: { readonly machines: readonly Machine[]; readonly desired: DesiredCluster },
  facts: WatchedFacts,
  before: HealthReport,
): HealthReport {
  const { machines } = cluster;
  const joined = joinedControlPlanes(machines);
  const lost = judgeMachines(machines, facts) ?? before.lost;
  const lostMembers = lost.filter(({ name }) => joined.some((machine) => machine.name === name));
  const quorumLost = judgeQuorum(joined.length, lostMembers, facts, before);
  const { expiring = [], etcdSpace, measuredAt } = facts.measured ?? before;
  const drift = mergeDrift(before.drift ?? [], facts.drift ?? []);
  const running = machines.filter(({ name }) => !lost.some((each) => each.name === name));
  const ofNodes =
    facts.nodes === undefined
      ? (before.nodes ?? []).filter(({ signal }) => signal !== apiServerDown)
      : judgeNodes({ ...cluster, machines: running }, facts.nodes);
  const ofApiServers =
    facts.backends === undefined
      ? (before.nodes ?? []).filter(({ signal }) => signal === apiServerDown)
      : judgeApiServers(running, facts.backends);
  const seen = [...ofNodes.filter(({ machine, signal }) => signal !== wellAgain || isUp(machine, facts)), ...ofApiServers];
  const nodes = withProbeSignals({ ...cluster, machines: running }, { nodes: seen, before: before.nodes ?? [] }, facts.probes ?? []);
  const unseen = facts.nodes === undefined ? before.unseen : whyUnseen(facts.nodes);
  const returning = facts.nodes === undefined ? before.returning : unlessEmpty(findReturning(running, facts.nodes));
  return {
    uid: before.uid,
    lost,
    ...defined({ quorumLost, drift: unlessEmpty(drift), nodes: unlessEmpty(nodes), unseen, returning }),
    ...defined({ expiring: unlessEmpty(expiring), etcdSpace, measuredAt }),
  };
}

/**
 * True if the Machine runs and the load balancer does not report its API server as down. Ignores the Node's status, because a Node stays
 * Ready for 50 s after a failure.
 */
function isUp(machine: string, { infrastructure, backends }: WatchedFacts): boolean {
  const runs = infrastructure.known && infrastructure.value.some(({ name, state }) => name === machine && state === 'running');
  return runs && !(backends?.known === true && backends.value.some(({ name, state }) => name === machine && state === 'down'));
}

/**
 * Returns why the readiness of Nodes is unknown; undefined if it is known. Ready=Unknown is not trusted shortly after an API server outage,
 * because kubelets need time to report again.
 */
function whyUnseen(nodes: Observed<readonly WatchedNode[]>): string | undefined {
  if (!nodes.known) return nodes.reason;
  return nodes.value.every(isReported) ? undefined : kubeletsReport;
}

function isReported({ conditions }: WatchedNode): boolean {
  return conditions.some(({ type }) => type === 'Ready');
}

/** Returns the names of Machines whose kubelets still have to report after an outage of the API server. */
function findReturning(running: readonly Machine[], nodes: Observed<readonly WatchedNode[]>): readonly string[] {
  if (!nodes.known) return [];
  const silent = new Set(nodes.value.flatMap((node) => (isReported(node) ? [] : [node.name])));
  return running.filter(({ name, phase }) => phase === 'Running' && silent.has(name)).map(({ name }) => name);
}

const apiServerDown = 'APIServerDown';

/**
 * Reports each control-plane Machine whose API server is down. This also covers etcd, because an API server stops answering when the etcd
 * member on its Machine does.
 */
function judgeApiServers(running: readonly Machine[], backends: NonNullable<WatchedFacts['backends']>): readonly NodeSignal[] {
  if (!backends.known) return [];
  const down = new Set(backends.value.filter(({ state }) => state === 'down').map(({ name }) => name));
  return joinedControlPlanes(running)
    .filter(({ name, phase }) => phase === 'Running' && down.has(name))
    .map(({ name }) => ({
      machine: name,
      signal: apiServerDown,
      message: `the API server of ${name}, or its etcd member, does not answer the load balancer`,
    }));
}

function judgeMachines(machines: readonly Machine[], { infrastructure, apiServer }: WatchedFacts): readonly LostMachine[] | undefined {
  if (!infrastructure.known) return undefined;
  const found = new Map(infrastructure.value.map(({ name, state }) => [name, state]));
  // A control plane votes until its removal is nearly over, so it may be why the API is down.
  const isMissed = ({ role, phase, name }: Machine): boolean =>
    role === 'control-plane' && phase === 'Deleting' && found.get(name) === 'stopped' && !(apiServer.known && apiServer.value);
  return machines
    .filter((machine) => hasJoined(machine) || isMissed(machine))
    .flatMap(({ name }) => {
      const state = found.get(name) ?? 'absent';
      return state === 'running' ? [] : [{ name, state }];
    });
}

/** Returns why etcd has no majority; undefined if it has one. If this health check cannot tell, returns the previous report's finding. */
function judgeQuorum(
  all: number,
  lost: readonly LostMachine[],
  { apiServer, etcd }: WatchedFacts,
  before: HealthReport,
): string | undefined {
  if (apiServer.known && apiServer.value) return undefined;
  const { members, refused = [] } = etcd ?? {};
  if (members !== undefined) {
    return hasLostQuorum(members) ? `etcd has lost its majority: ${describeMembership(countMembership(members))}` : undefined;
  }
  // Without a majority, etcd returns no member list. Counts only members known to be down, because unreachable ones may be healthy.
  const down = new Set([...lost.map(({ name }) => name), ...refused]);
  const needed = quorumOf(all);
  if (all === 0 || all - down.size >= needed) return before.quorumLost;
  const stopped = lost.length === 0 ? '' : `${lost.length} of ${all} Machines do not run, `;
  return `etcd has lost its majority: ${stopped}${down.size} of ${all} members do not answer, and a majority needs ${needed}`;
}
