import { defined } from '../../api/defined.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Machine } from '../state/machine.ts';
import { mapObserved, type Observed, type ObservedNode } from '../state/observation.ts';
import type { PlanFacts } from '../holds/facts.ts';
import { componentConditions } from '../quorum/control-plane-view.ts';
import { isMemberOf, type EtcdMember } from '../quorum/etcd-member.ts';
import { olderEtcdTemplate } from '../rollout/machine-template.ts';
import { etcdOf } from '../version/etcd-upgrade.ts';

/**
 * Predicts what the planner would read from the cluster after some steps of a plan: the current observation without removed Machines, and
 * with new Machines in good health. What could not be read now remains unknown.
 */
export function projectFacts(facts: PlanFacts, states: { readonly before: ClusterState; readonly now: ClusterState }): PlanFacts {
  const { machines } = states.now;
  // A Machine that was upgraded in place counts as removed and added again, so that its predicted Node has the new version.
  const left = new Map(machines.map(({ name, version }) => [name, version]));
  const gone = states.before.machines.filter(({ name, version }) => left.get(name) !== version);
  const goneNames = new Set(gone.map(({ name }) => name));
  const isGone = (name: string): boolean => goneNames.has(name);
  const running = machines.filter(({ phase }) => phase === 'Running');
  const controlPlane = running.filter(({ role }) => role === 'control-plane');
  return {
    isPreview: true,
    ...defined({ data: facts.data }),
    nodes: withMachines(facts.nodes, goneNames, {
      wanted: running,
      make: ({ name, version }) => ({ name, ready: 'True', reason: 'Projected', message: '', kubeletVersion: version, readySince: 0 }),
    }),
    infrastructure: withMachines(facts.infrastructure, goneNames, {
      wanted: machines.filter(({ phase }) => phase !== 'Pending'),
      make: ({ name }) => ({ name, state: 'running' }),
    }),
    etcd: withLeader(
      withNew(facts.etcd, {
        keep: (member) => !gone.some((machine) => isMemberOf(member, machine)),
        wanted: controlPlane,
        is: isMemberOf,
        make: (machine) => projectMember(machine, states.now),
      }),
    ),
    components: withNew(facts.components, {
      keep: ({ machine }) => !isGone(machine),
      wanted: controlPlane.flatMap(({ name }) => componentTypes.map((type) => ({ machine: name, type, healthy: true, message: '' }))),
      is: (found, wanted) => found.machine === wanted.machine && found.type === wanted.type,
      make: (wanted) => wanted,
    }),
  };
}

/** If the simulated steps removed etcd's leader, makes a remaining voter the leader, as the real etcd would. */
function withLeader(observed: Observed<readonly EtcdMember[]>): Observed<readonly EtcdMember[]> {
  if (!observed.known || observed.value.some(({ leader }) => leader === true)) return observed;
  const heir = observed.value.find((member) => !member.learner && member.healthy);
  return { ...observed, value: observed.value.map((member) => (member === heir ? { ...member, leader: true } : member)) };
}

const componentTypes = componentConditions.filter((type) => type !== 'NodeExists');

function projectMember({ name, address, version: kubernetes, template }: Machine, { desired }: ClusterState): EtcdMember {
  const isOlder = template === olderEtcdTemplate(desired.controlPlane, kubernetes).hash;
  const version = etcdOf({ version: kubernetes, imageTag: isOlder ? undefined : desired.controlPlane.clusterConfiguration.etcd.imageTag });
  return { id: name, name, peerUrls: [`https://${address}:2380`], learner: false, healthy: true, leader: false, ...defined({ version }) };
}

/** Like `withNew`, for facts of which each Machine has one under its name. */
function withMachines<Fact extends { readonly name: string }>(
  observed: Observed<readonly Fact[]>,
  gone: ReadonlySet<string>,
  { wanted, make }: { readonly wanted: readonly Machine[]; readonly make: (machine: Machine) => NoInfer<Fact> },
): Observed<readonly Fact[]> {
  return mapObserved(observed, (all) => {
    const kept = all.filter(({ name }) => !gone.has(name));
    const names = new Set(kept.map(({ name }) => name));
    return [...kept, ...wanted.filter(({ name }) => !names.has(name)).map(make)];
  });
}

function withNew<Fact, Wanted>(
  observed: Observed<readonly Fact[]>,
  rule: {
    readonly keep: (fact: Fact) => boolean;
    readonly wanted: readonly Wanted[];
    readonly is: (fact: Fact, wanted: Wanted) => boolean;
    readonly make: (wanted: Wanted) => Fact;
  },
): Observed<readonly Fact[]> {
  if (!observed.known) return observed;
  const kept = observed.value.filter(rule.keep);
  const missing = rule.wanted.filter((wanted) => !kept.some((fact) => rule.is(fact, wanted)));
  return { ...observed, value: [...kept, ...missing.map(rule.make)] };
}

/**
 * Predicts the cluster's health once everything has started up, so that a preview can continue past a wait: running Machines get Ready
 * Nodes and static Pods. Stopped Machines, etcd members and unreadable values stay unchanged, because waiting does not fix them.
 */
export function settleFacts(facts: PlanFacts): PlanFacts {
  const { nodes, components, infrastructure } = facts;
  if (!infrastructure.known) return facts;
  const running = new Set(infrastructure.value.filter(({ state }) => state === 'running').map(({ name }) => name));
  return {
    ...facts,
    nodes: mapObserved(nodes, (all) =>
      all.map((node): ObservedNode => (running.has(node.name) ? { ...node, ready: 'True', readySince: 0 } : node)),
    ),
    components: mapObserved(components, (all) =>
      all.map((pod) => (running.has(pod.machine) ? { ...pod, healthy: true, message: '' } : pod)),
    ),
  };
}
