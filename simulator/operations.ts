import { defined } from '../api/defined.ts';
import { fixedAddresses, listSubnetCandidates, withoutOverlaps } from '../domain/network/allocation.ts';
import { breakfixTaint, hasBreakfixTaint } from '../domain/node/breakfix-taint.ts';
import type { NodeTaint } from '../domain/node/node-update.ts';
import { applyObject, listObjects, storeObject, deleteClaim, deleteObject } from './rules/apply-objects.ts';
import { backendIsUp, endpointAnswers } from './rules/endpoint.ts';
import { deletePod, evictPod, listBudgets } from './rules/evict.ts';
import { listLeases, lookAtHost, returnToService, takeOutOfService } from './rules/fencing.ts';
import {
  deleteMachine,
  ensureMachine,
  findMachine,
  isKnownOff,
  isReachable,
  isSilent,
  replaceMachine,
  restartMachine,
  setPower,
} from './rules/machines.ts';
import { statusOf, isConnected, isHealthy, memberOf } from './rules/members.ts';
import { claimPorts, releaseOtherPorts } from './rules/new-cluster.ts';
import { conditionsOf, describeNode, kubeletReports, replaceNode, registerNode } from './rules/nodes.ts';
import { cordonMarked, updateNode } from './rules/update-node.ts';
import { refuse, answer, done, type Outcome } from './rules/outcome.ts';
import { observeAddons } from './rules/addons.ts';
import { observeComponents } from './rules/components.ts';
import { podsOn, withWorkloads } from './rules/pods.ts';
import { deliverSnapshot, discardSnapshot, readSnapshot, takeSnapshot, inspectMember } from './rules/snapshots.ts';
import { moveLeader, readValue, removeMember, writeValue } from './rules/reconfigure.ts';
import { hasBegun, runCommand } from './rules/run-command.ts';
import type { SimulatedCluster, SimulatedMachine, SimulatedNode, SimulatedPod, LoadBalancerBackend } from './rules/state.ts';
import { chooseTiming, certificateLifetime } from './rules/timing.ts';
import type { Operation, RequestOf, AnswerOf } from './protocol.ts';
import { outOfServiceTaint } from '../domain/fencing/node-lease.ts';

type Handler<Request, Answer> = (cluster: SimulatedCluster, request: Request) => Outcome<Answer>;
/** Handles a simulator request that concerns one Machine. */
type MachineHandler<Request, Answer> = (cluster: SimulatedCluster, request: Request, machine: SimulatedMachine) => Outcome<Answer>;
type OfMachine = { readonly machine: string };

/** Simulator operations that act within a single cluster. server.ts handles the rest, such as listing clusters. */
export type ClusterOperation = Exclude<Operation, 'ping' | 'deleteCluster' | 'control/list' | 'control/advance'>;

/** The handler of each operation: a pure function that applies it to a simulated cluster at that cluster's current time. */
export const operations: { readonly [O in ClusterOperation]: Handler<RequestOf<O>, AnswerOf<O>> } = {
  allocate: (cluster, { avoid }) => {
    // Subnets of different simulated clusters may overlap, because each cluster has its own simulated network.
    const [subnet = '10.250.0.0/24'] = withoutOverlaps(listSubnetCandidates(cluster.seed), avoid);
    const claimed = claimPorts(cluster, ['apiServer']);
    return { cluster: claimed.cluster, value: { subnet, ...fixedAddresses(subnet), apiServerHostPort: claimed.value['apiServer'] ?? 0 } };
  },
  claimPorts: (cluster, { names, others }) =>
    claimPorts(
      others === undefined ? cluster : releaseOtherPorts(cluster, [...names, ...others, ...cluster.machines.map(({ name }) => name)]),
      names,
    ),
  countFree: (cluster) => answer(cluster, cluster.freeMachines ?? Number.MAX_SAFE_INTEGER),
  ensureNetwork: (cluster) => done(cluster.network ? cluster : { ...cluster, network: true }),
  ensureLoadBalancer: (cluster, { apiServerPort }) =>
    done(cluster.loadBalancer === undefined ? { ...cluster, network: true, loadBalancer: { apiServerPort, backends: [] } } : cluster),
  setBackends: (cluster, { backends }) => {
    const { loadBalancer } = cluster;
    if (loadBalancer === undefined) {
      return refuse(cluster, 'LoadBalancerError', `cluster ${cluster.name} has no load balancer. Nothing was changed.`);
    }
    const next = backends.map((backend) => {
      const kept = loadBalancer.backends.find(
        ({ name, address, port }) => name === backend.name && address === backend.address && port === backend.port,
      );
      return kept ?? { ...backend, addedAt: cluster.at };
    });
    return done({ ...cluster, loadBalancer: { ...loadBalancer, backends: next } });
  },
  listBackends: (cluster) =>
    answer(
      cluster,
      (cluster.loadBalancer?.backends ?? []).map((backend) => observeBackend(cluster, backend)),
    ),
  ensureMachine: (cluster, { cluster: _cluster, machine: name, times, ...facts }) => {
    const timing = chooseTiming(times, `${cluster.seed}/${facts.uid}`);
    const made = ensureMachine({ ...cluster, network: true }, { name, ...facts, timing, earlierRuns: [] });
    return made.refused === undefined ? answer(made.cluster, observe(made.value)) : made;
  },
  restartMachine: (cluster, { machine: name, uid, since }) => restartMachine(cluster, { name, uid, since }),
  deleteMachine: (cluster, { machine: name, ...request }) => deleteMachine(cluster, { name, ...request }),
  lookAtHost: (cluster, { machine }) => answer(cluster, lookAtHost(cluster, machine)),
  cutPower: (cluster, { machine }) =>
    findMachine(cluster, machine)?.lacksPowerCommand === true
      ? refuse(cluster, 'HostPowerError', `Machine ${machine} has no power command. Nothing was changed.`)
      : done(setPower(cluster, machine, false)),
  listMachines: (cluster) => answer(cluster, cluster.machines.map(observe)),

  waitForSsh: (cluster, { machine: name }) => {
    const machine = findMachine(cluster, name);
    const isUp = machine !== undefined && isReachable(cluster, machine);
    return answer(cluster, isUp ? { done: true } : { done: false, waitingFor: `sshd of ${name}` });
  },
  /** Simulates writing kubeadm's input files. Records only their keys, and until `kubeadm reset` the role for which they were written. */
  writeFiles: overSsh((cluster, { role, keys }, machine) => {
    const written = { ...(role && { bootstrapData: role }), ...(keys && { keys: { ...machine.keys, ...keys } }) };
    return done((role ?? keys) ? replaceMachine(cluster, { ...machine, ...written }) : cluster);
  }),
  /** Simulates a restart of containerd and the kubelet, which registers its Node again. Containers keep running. */
  restartServices: overSsh((cluster, _request, machine) => {
    if (machine.kubelet === undefined) return done(cluster);
    const restarted = replaceMachine(cluster, { ...machine, kubelet: { upAt: cluster.at } });
    return done(endpointAnswers(cluster) ? registerNode(restarted, machine) : restarted);
  }),
  /** Each simulated Machine starts with one pending operating system update, which needs a reboot. */
  findUpdates: overSsh((cluster, _request, { update }) =>
    answer(cluster, { packages: update === undefined ? ['kernel'] : [], needsReboot: update === 'installed' }),
  ),
  installUpdates: overSsh((cluster, _request, { update = 'installed', ...machine }) =>
    answer(replaceMachine(cluster, { ...machine, update }), { packages: ['kernel'], needsReboot: update === 'installed' }),
  ),
  /** Stops the simulated API server. It stays stopped when the Machine restarts, as do all components after stopControlPlane. */
  stopApiServer: overSsh((cluster, _request, { apiServer: _apiServer, ...rest }) => done(replaceMachine(cluster, rest))),
  stopControlPlane: overSsh((cluster, _request, { apiServer: _apiServer, etcd: _etcd, kubelet: _kubelet, ...rest }) =>
    done(replaceMachine(cluster, rest)),
  ),
  runCommand: overSsh(runCommand),
  hasBegun: overSsh((cluster, request, machine) => answer(cluster, hasBegun(machine, request))),
  readCertificates: overSsh((cluster, _request, { name, certificatesExpireAt }) => {
    if (certificatesExpireAt !== undefined) return answer(cluster, { validForMs: certificatesExpireAt - cluster.at });
    const message = `the certificates on Machine ${name} cannot be read: No such file or directory`;
    return refuse(cluster, 'CertificateUnreadableError', message);
  }),
  renewCertificates: overSsh((cluster, _request, machine) =>
    done(replaceMachine(cluster, { ...machine, certificatesExpireAt: cluster.at + certificateLifetime })),
  ),

  listMembers: throughEtcd((cluster) => {
    const probe = readValue(cluster, 'health');
    if (probe.refused !== undefined) return probe;
    const members = cluster.etcd.members.map((member) => ({
      id: member.id,
      name: member.name,
      peerUrls: [member.peerUrl],
      learner: member.learner,
      healthy: isHealthy(cluster, member),
      leader: cluster.etcd.leader === member.id,
      ...statusOf(cluster, member),
      alarms: cluster.etcd.alarms.filter(({ memberId }) => memberId === member.id).map(({ alarm }) => alarm),
    }));
    return answer(cluster, members);
  }),
  removeMember: throughEtcd((cluster, { memberId }) =>
    cluster.etcd.members.some(({ id }) => id === memberId) ? removeMember(cluster, memberId) : done(cluster),
  ),
  defragment: throughEtcd((cluster, _request, machine) => {
    const members = cluster.etcd.members.map((member) => {
      const { dbBytes: _before, ...shrunk } = member;
      return member.id === machine.etcd?.memberId ? shrunk : member;
    });
    return done({ ...cluster, etcd: { ...cluster.etcd, members } });
  }),
  disarm: throughEtcd((cluster) => done({ ...cluster, etcd: { ...cluster.etcd, alarms: [] } })),
  moveLeader: throughEtcd((cluster, { memberId }) => moveLeader(cluster, memberId)),
  inspectMember: overSsh((cluster, _request, machine) => answer(cluster, inspectMember(cluster, machine))),
  takeSnapshot: (cluster, request) => (request.fromFiles === true ? overSsh : throughEtcd)(takeSnapshot)(cluster, request),
  readSnapshot: overSsh(readSnapshot),
  deliverSnapshot: overSsh(deliverSnapshot),
  discardSnapshot,

  apiReady: (cluster) => answer(cluster, endpointAnswers(cluster)),
  listNodes: readApi(({ nodes }) => nodes.map(observeNode)),
  waitForNode: (cluster, { node: name, reporting }) => {
    const node = endpointAnswers(cluster) ? cluster.nodes.find((candidate) => candidate.name === name) : undefined;
    const isHeard = node !== undefined && (reporting !== true || kubeletReports(cluster, node));
    if (node?.ready === 'True' && isHeard) return answer(cluster, { done: true, node: observeNode(node) });
    return answer(cluster, { done: false, waitingFor: node === undefined ? `Node ${name} to register` : explainNode(node) });
  },
  readNodes: readApi(({ nodes }) => nodes.map(readNode)),
  hasNetworkAddon: readApi(({ workloads }) => workloads.networkAddon !== false),
  hasKubeadmConfig: readApi(({ workloads }) => workloads.kubeadmConfig !== false),
  listComponents: readApi(observeComponents),
  listAddonRollouts: readApi(observeAddons),
  updateNode: throughApi((cluster, { node: name, cluster: _cluster, ...wanted }) => updateNode(cluster, name, wanted)),
  cordonNode: onNode((node, { unschedulable, marked }) =>
    marked === true
      ? cordonMarked(unschedulable ? node : { ...node, taints: withoutTaint(node.taints) }, unschedulable)
      : { ...node, unschedulable },
  ),
  markNotReady: onNode((node) => ({ ...node, ready: 'Unknown' })),
  taintBreakfix: onNode((node) => ({ ...node, taints: [...withoutTaint(node.taints), breakfixTaint] })),
  declareOutOfService: onNode((node, { marked }) => takeOutOfService(node, marked)),
  returnToService: throughApi((cluster, { node }) => returnToService(cluster, node)),
  listLeases: throughApi((cluster, { node }) => answer(cluster, listLeases(cluster, node))),
  deleteNode: throughApi((cluster, { node }) => done({ ...cluster, nodes: cluster.nodes.filter(({ name }) => name !== node) })),
  apply: throughApi((cluster, { objects, stored = [], network }) => {
    const applied = objects.reduce(applyObject, network === true ? withWorkloads(cluster, { networkAddon: true }) : cluster);
    return done(stored.reduce(storeObject, applied));
  }),
  deleteClaim: throughApi((cluster, claim) => done(deleteClaim(cluster, claim))),
  deleteObject: throughApi((cluster, { object }) => done(deleteObject(cluster, object))),
  listObjects: throughApi(listObjects),
  moveEndpoint: throughApi((cluster, { to, keys }) => done({ ...cluster, moved: { to, keys } })),
  listPods: throughApi((cluster, { node }) => answer(cluster, podsOn(cluster, node).map(observePod))),
  listPodsOfNamespace: throughApi((cluster, { namespace }) =>
    answer(cluster, cluster.workloads.pods.filter((pod) => pod.namespace === namespace).map(observePod)),
  ),
  listBudgets: readApi(listBudgets),
  evictPod: throughApi(evictPod),
  deletePod: throughApi((cluster, request) => done(deletePod(cluster, request))),

  'control/read': (cluster) => answer(cluster, cluster),
  'control/setPower': (cluster, { machine, on }) => done(setPower(cluster, machine, on)),
  'control/setPartitioned': onMachine((machine, { partitioned }) => ({ ...machine, partitioned })),
  'control/setFrozen': onMachine((machine, { frozen }) => ({ ...machine, frozen: frozen && machine.power.on })),
  'control/setPowerCommand': onMachine((machine, { has }) => ({ ...machine, lacksPowerCommand: !has })),
  'control/removeNetworkAddon': (cluster) => done(withWorkloads(cluster, { networkAddon: false })),
  'control/removeKubeadmConfig': (cluster) => done(withWorkloads(cluster, { kubeadmConfig: false })),
  /** The kubelet stays stopped until the kubelet service or the Machine is restarted. */
  'control/stopKubelet': onMachine((machine) => ({ ...machine, kubelet: { upAt: Number.MAX_SAFE_INTEGER } })),
  'control/setUnreachable': onMachine((machine, { unreachable }) => ({ ...machine, unreachable })),
  'control/fillEtcd': (cluster, { dbBytes, liveBytes }) => {
    const members = cluster.etcd.members.map((member) => ({ ...member, dbBytes }));
    return done({ ...cluster, etcd: { ...cluster.etcd, members, ...defined({ liveBytes }) } });
  },
  'control/setAlarm': (cluster, { machine: name, alarm, active }) => {
    const memberId = findMachine(cluster, name)?.etcd?.memberId;
    if (memberId === undefined) return unknownMachine(cluster, name);
    const others = cluster.etcd.alarms.filter((other) => other.memberId !== memberId || other.alarm !== alarm);
    return done({ ...cluster, etcd: { ...cluster.etcd, alarms: active ? [...others, { memberId, alarm }] : others } });
  },
  'control/setFreeMachines': (cluster, { count }) => done({ ...cluster, freeMachines: count }),
  'control/setEtcdVersion': onMachine((machine, { version }) => ({ ...machine, etcdVersion: version })),
  'control/setCondition': onNode((node, { node: _node, cluster: _cluster, ...condition }) => ({
    ...node,
    conditions: [...(node.conditions ?? []).filter(({ type }) => type !== condition.type), condition],
  })),
  'control/setTimes': onMachine((machine, { times }) => ({ ...machine, timing: { ...machine.timing, ...times } })),
  'control/addFault': (cluster, { cluster: _cluster, ...fault }) =>
    done({ ...cluster, faults: [...cluster.faults.filter(({ id }) => id !== fault.id), fault] }),
  'control/clearFaults': ({ chaos: _chaos, ...cluster }) => done({ ...cluster, faults: [] }),
  'control/setChaos': (cluster, { cluster: _cluster, ...chaos }) => done({ ...cluster, chaos }),
  'control/write': throughApi((cluster, { key, value }) => writeValue(cluster, key, value)),
  'control/get': throughApi((cluster, { key }) => readValue(cluster, key)),
};

function observeBackend(cluster: SimulatedCluster, backend: LoadBalancerBackend) {
  const { name, address, port } = backend;
  return { name, address, port, state: backendIsUp(cluster, backend) ? 'up' : 'down' } as const;
}

function observe(machine: SimulatedMachine) {
  const { name, uid, role, owner, version, address, sshPort, failureDomain } = machine;
  const facts = { machine: name, machineUid: uid, role, owner, version, address, sshPort, ...defined({ failureDomain }) };
  if (isKnownOff(machine)) return { ...facts, state: 'stopped' } as const;
  return { ...facts, state: 'running', ...(isSilent(machine) && { unknown: `Machine ${name} does not answer SSH` }) } as const;
}

/** Returns a Pod as the API shows it. `deletingSince` is in simulated time; server.ts converts it to real time. */
function observePod({ namespace, name, node, labels, owner, emptyDir, terminatingSince }: SimulatedPod) {
  return { namespace, name, labels, owner, emptyDir, ...defined({ node, deletingSince: terminatingSince }) };
}

/** Says why the Node is not Ready, as a watch of the real API would. */
function explainNode(node: SimulatedNode): string {
  const { reason, message } = describeNode(node);
  return `Node ${node.name}: ${reason}: ${message}`;
}

function observeNode(node: SimulatedNode) {
  const kept = hasBreakfixTaint(node.taints) && { inBreakfix: true as const };
  return { name: node.name, ready: node.ready, ...describeNode(node), kubeletVersion: node.version, readySince: node.since, ...kept };
}

function readNode(node: SimulatedNode) {
  const { name, labels, annotations, taints = [] } = node;
  return { name, labels, annotations, taints: node.outOfService ? [...taints, outOfServiceTaint] : taints, conditions: conditionsOf(node) };
}

/** Wraps a simulator handler so that it runs only if the Machine is reachable over SSH. */
function overSsh<Request extends OfMachine, Answer>(handler: MachineHandler<Request, Answer>): Handler<Request, Answer> {
  return (cluster, request) => {
    const machine = findMachine(cluster, request.machine);
    if (machine !== undefined && isReachable(cluster, machine)) return handler(cluster, request, machine);
    const why = machine === undefined ? 'there is no such machine' : machine.power.on ? 'its sshd does not answer' : 'it is stopped';
    const message = `Machine ${request.machine}: cannot be reached over SSH: ${why}. Nothing was changed there.`;
    return refuse(cluster, 'SshUnreachableError', message);
  };
}

/**
 * Wraps a simulator handler so that it runs only if etcdctl on the Machine would get an answer. A member that cannot reach its peers has no
 * leader, so the call fails.
 */
function throughEtcd<Request extends OfMachine, Answer>(handler: MachineHandler<Request, Answer>): Handler<Request, Answer> {
  return overSsh<Request, Answer>((cluster, request, machine) => {
    const fail = (why: string) => refuse(cluster, 'EtcdctlError', `etcdctl on Machine ${machine.name}: ${why}`);
    if ((machine.etcd?.upAt ?? Infinity) > cluster.at) return fail('dial tcp 127.0.0.1:2379: connect: connection refused');
    const member = memberOf(cluster, machine);
    return member !== undefined && isConnected(cluster, member) ? handler(cluster, request, machine) : fail('context deadline exceeded');
  });
}

/** Wraps a simulator handler so that it runs only if an API server answers through the load balancer. */
function throughApi<Request, Answer>(handler: Handler<Request, Answer>): Handler<Request, Answer> {
  return (cluster, request) =>
    endpointAnswers(cluster)
      ? handler(cluster, request)
      : refuse(cluster, 'ApiUnreachableError', `the API server of cluster ${cluster.name} does not answer. Nothing was changed.`);
}

function readApi<Answer>(read: (cluster: SimulatedCluster) => Answer): Handler<unknown, Answer> {
  return throughApi((cluster) => answer(cluster, read(cluster)));
}

function onNode<Request extends { readonly node: string }>(
  change: (node: SimulatedNode, request: Request) => SimulatedNode,
): Handler<Request, null> {
  return throughApi((cluster, request) => {
    const node = cluster.nodes.find(({ name }) => name === request.node);
    if (node === undefined) return refuse(cluster, 'NodeNotFoundError', `nodes "${request.node}" not found`);
    return done(replaceNode(cluster, change(node, request)));
  });
}

function onMachine<Request extends OfMachine>(
  change: (machine: SimulatedMachine, request: Request) => SimulatedMachine,
): Handler<Request, null> {
  return (cluster, request) => {
    const machine = findMachine(cluster, request.machine);
    return machine === undefined ? unknownMachine(cluster, request.machine) : done(replaceMachine(cluster, change(machine, request)));
  };
}

function withoutTaint(taints: SimulatedNode['taints'] = []): readonly NodeTaint[] {
  return taints.filter(({ key }) => key !== breakfixTaint.key);
}

function unknownMachine(cluster: SimulatedCluster, name: string): Outcome<never> {
  return refuse(cluster, 'UnknownMachineError', `the simulator has no machine ${name}. Nothing was changed.`);
}
