import type { StoredObject } from '../protocol.ts';
import { defined } from '../../api/defined.ts';
import type { BootstrapRole } from '../../domain/kubeadm/scripts.ts';
import { applyObject } from './apply-objects.ts';
import { endpointAnswers } from './endpoint.ts';
import { takeFault } from './faults.ts';
import { findMachine, replaceMachine } from './machines.ts';
import { addableFrom, memberOf, promotableFrom } from './members.ts';
import { nameProblem, registerNode } from './nodes.ts';
import { done } from './outcome.ts';
import { withWorkloads } from './pods.ts';
import { addLearner, promoteLearner, startEtcd } from './reconfigure.ts';
import type { KubeadmPhase, KubeadmRun, KubeadmStage, SimulatedCluster, SimulatedMachine } from './state.ts';
import { certificateLifetime, protocolTimes } from './timing.ts';
import { notUpgraded, refusedConfiguration, configurationProblem } from './versions.ts';

type Running = SimulatedMachine & { readonly run: KubeadmRun };

/** Advances every running kubeadm command as far as possible at the cluster's time. */
export function runKubeadm(cluster: SimulatedCluster): SimulatedCluster {
  let current = cluster;
  for (const { name } of cluster.machines.filter(isRunning)) {
    const machine = findMachine(current, name);
    if (isRunning(machine)) current = advance(current, machine);
  }
  return current;
}

function isRunning(machine: SimulatedMachine | undefined): machine is Running {
  return machine?.run !== undefined && machine.run.ended === undefined && machine.power.on;
}

function advance(cluster: SimulatedCluster, machine: Running): SimulatedCluster {
  const { run } = machine;
  if (run.phaseSince + patience(run.phase) <= cluster.at) {
    return fail(cluster, machine, `error execution phase ${run.phase}: timed out waiting for the condition`);
  }
  if (run.held !== undefined && (run.held.until ?? Infinity) > cluster.at) return cluster;
  return work[run.phase](cluster, machine);
}

/** The DaemonSet that kubeadm adds to each cluster, with a Pod on every Node. */
const kubeProxy = {
  kind: 'DaemonSet',
  namespace: 'kube-system',
  name: 'kube-proxy',
  replicas: 0,
  labels: { 'k8s-app': 'kube-proxy' },
  emptyDir: false,
  graceSeconds: 30,
} as const;

/** Phases of each simulated kubeadm command, in their order. */
export const phasesOf: Readonly<Record<KubeadmStage, readonly [KubeadmPhase, ...KubeadmPhase[]]>> = {
  init: ['preflight', 'etcd-start', 'control-plane', 'kubelet'],
  restore: ['preflight', 'etcd-restore', 'control-plane', 'kubelet'],
  join: ['preflight', 'discovery', 'kubelet-start', 'kubelet'],
  prepare: ['preflight', 'discovery', 'kubelet-start'],
  etcd: ['discovery', 'etcd-add', 'etcd-promote'],
  serve: ['control-plane', 'kubelet'],
  reset: ['reset'],
  'upload-config': ['upload-config'],
  addons: ['addons'],
  'node-preflight': ['node-preflight'],
  node: ['node-preflight', 'node'],
};

/** Amount by which a restore raises etcd's revision. A real restore passes the same to `etcdutl snapshot restore --bump-revision`. */
const revisionBump = 1_000_000_000;

/** Simulates each phase of a kubeadm command. A phase either keeps waiting, advances to the next phase, or ends the command. */
const work: Record<KubeadmPhase, (cluster: SimulatedCluster, machine: Running) => SimulatedCluster> = {
  preflight: (cluster, machine) => {
    const problem = findProblem(cluster, machine);
    return problem === undefined ? proceed(cluster, machine) : fail(cluster, machine, `error execution phase preflight: ${problem}`);
  },
  discovery: (cluster, machine) => (endpointAnswers(cluster) ? proceed(cluster, machine) : cluster),
  'kubelet-start': (cluster, machine) => {
    const begun = { ...machine, joinBegun: true } as const;
    const taken = nameProblem(cluster, machine);
    return taken === undefined ? proceed(cluster, begun) : fail(cluster, begun, `error execution phase kubelet-start: ${taken}`);
  },
  'etcd-start': startNewEtcd,
  'etcd-restore': (cluster, machine) => {
    const snapshot = machine.snapshots?.[machine.run.backup ?? ''];
    if (snapshot === undefined) return fail(cluster, machine, 'Error: stat etcd-snapshot.db: no such file or directory');
    const { leader: _leader, electionAt: _election, ...etcd } = cluster.etcd;
    const { nodes, workloads, values, revision, moved } = snapshot;
    const { moved: _before, ...rest } = cluster;
    const restored = {
      ...rest,
      ...defined({ moved }),
      nodes,
      workloads: machine.run.isClone ? { ...workloads, stored: (workloads.stored ?? []).filter(staysInClone) } : workloads,
      uploadedVersion: machine.version,
      etcd: { ...etcd, values, revision: revision + revisionBump },
    };
    return startNewEtcd(restored, machine);
  },
  'etcd-add': (cluster, machine) => {
    const peerUrl = `https://${machine.address}:2380`;
    const existing = cluster.etcd.members.find((member) => member.peerUrl === peerUrl);
    // If etcd already lists a member with the Machine's address, kubeadm reuses it instead of adding a learner.
    const added = existing === undefined ? addLearner(cluster, machine) : { cluster, value: existing };
    if (added.refused !== undefined) return cluster;
    return proceed(added.cluster, { ...machine, etcd: { memberId: added.value.id, upAt: cluster.at + machine.timing.etcd } });
  },
  'etcd-promote': (cluster, machine) => {
    const member = memberOf(cluster, machine);
    if (member === undefined) return fail(cluster, machine, 'error execution phase etcd-join: etcdserver: member not found');
    const promoted = member.learner ? promoteLearner(cluster, member.id) : done(cluster);
    return promoted.refused === undefined ? proceed(promoted.cluster, machine) : cluster;
  },
  'control-plane': (cluster, machine) => {
    if (machine.readyz.ok) return proceed(cluster, machine);
    if (machine.apiServer !== undefined) return cluster;
    const etcdUpAt = Math.max(cluster.at, machine.etcd?.upAt ?? 0);
    const certificatesExpireAt = cluster.at + certificateLifetime;
    return replaceMachine(cluster, { ...machine, certificatesExpireAt, apiServer: { upAt: etcdUpAt + machine.timing.apiServer } });
  },
  kubelet: (cluster, machine) => {
    const started = machine.kubelet === undefined ? { ...machine, kubelet: { upAt: cluster.at } } : machine;
    if (endpointAnswers(cluster)) {
      return proceed(registerNode(machine.run.stage === 'init' ? finishInit(cluster, machine) : cluster, machine), started);
    }
    return started === machine ? cluster : replaceMachine(cluster, started);
  },
  reset: (cluster, machine) => {
    if (machine.run.phaseSince + machine.timing.reset > cluster.at) return cluster;
    const {
      etcd: _etcd,
      apiServer: _apiServer,
      kubelet: _kubelet,
      bootstrapData: _data,
      joinBegun: _begun,
      certificatesExpireAt: _certificates,
      ...clean
    } = machine;
    return proceed(cluster, { ...clean, version: machine.run.version ?? machine.version });
  },
  'upload-config': (cluster, machine) => {
    const { version = machine.version } = machine.run;
    const refused = refusedConfiguration(machine.version, version);
    if (refused !== undefined) return fail(cluster, machine, refused);
    if (!endpointAnswers(cluster)) return cluster;
    return proceed({ ...withWorkloads(cluster, { kubeadmConfig: true }), uploadedVersion: version }, machine);
  },
  addons: (cluster, machine) => {
    const { version = machine.version } = machine.run;
    if (machine.apiServer === undefined) return fail(cluster, machine, 'open /etc/kubernetes/admin.conf: no such file or directory');
    if (!endpointAnswers(cluster)) return cluster;
    const others = notUpgraded(cluster, version);
    if (others.length === 0) {
      return proceed(
        cluster.addonsVersion === version ? cluster : { ...cluster, addonsVersion: version, addonsSince: cluster.at },
        machine,
      );
    }
    const output = `[upgrade/addon] Skipping upgrade of addons because control plane instances [${others.join(' ')}] have not been upgraded`;
    return end(cluster, machine, 3, output);
  },
  'node-preflight': (cluster, machine) => {
    if (!endpointAnswers(cluster)) return cluster;
    const problem = configurationProblem(cluster, { ...machine, version: machine.run.version ?? machine.version });
    return problem === undefined ? proceed(cluster, machine) : fail(cluster, machine, problem);
  },
  node: (cluster, { etcdVersion: _before, ...machine }) => {
    const { version = machine.version } = machine.run;
    const nodes = cluster.nodes.map((node) => (node.name === machine.name ? { ...node, version } : node));
    const restarted = {
      apiServer: { upAt: cluster.at + machine.timing.apiServer },
      certificatesExpireAt: cluster.at + certificateLifetime,
    };
    return proceed({ ...cluster, nodes }, { ...machine, version, ...(machine.apiServer === undefined ? {} : restarted) });
  },
};

/** Makes the Machine etcd's only member. Drops the members of an earlier etcd, because their data is gone. */
function startNewEtcd(cluster: SimulatedCluster, machine: Running): SimulatedCluster {
  const started = startEtcd({ ...cluster, etcd: { ...cluster.etcd, members: [], alarms: [] } }, machine);
  return proceed(started, { ...machine, etcd: { memberId: started.etcd.members[0]?.id ?? '', upAt: cluster.at + machine.timing.etcd } });
}

function finishInit(cluster: SimulatedCluster, { version }: SimulatedMachine): SimulatedCluster {
  return { ...applyObject(cluster, kubeProxy), uploadedVersion: version, addonsVersion: version };
}

/** The role, such as "join-worker", for which a Machine must have received kubeadm's input files to pass the simulated preflight check. */
const dataFor: Partial<Record<KubeadmStage, BootstrapRole>> = {
  init: 'init',
  restore: 'init',
  join: 'join-worker',
  prepare: 'join-control-plane',
};

function findProblem(cluster: SimulatedCluster, machine: Running): string | undefined {
  const { run, bootstrapData, joinBegun, etcd } = machine;
  const wanted = dataFor[run.stage];
  if (bootstrapData !== wanted) return 'unable to read config from "/var/lib/slipway/bootstrap/kubeadm.yaml": no such file or directory';
  const problem = run.stage === 'init' || run.stage === 'restore' ? undefined : configurationProblem(cluster, machine);
  if (problem !== undefined) return problem;
  if (joinBegun === true) {
    return '[ERROR FileAvailable--etc-kubernetes-bootstrap-kubelet.conf]: /etc/kubernetes/bootstrap-kubelet.conf already exists';
  }
  if (etcd !== undefined) return '[ERROR DirAvailable--var-lib-etcd]: /var/lib/etcd is not empty';
  const others = cluster.machines.some((other) => other.name !== machine.name && other.etcd !== undefined);
  return run.stage === 'init' && others ? 'another Machine of this cluster has started etcd already' : undefined;
}

/** False for the volumes that `detachCloneScript` removes. No simulated controller acts on the other objects that it changes. */
function staysInClone({ kind, spec }: StoredObject): boolean {
  return kind !== 'PersistentVolume' || ['local', 'hostPath'].some((source) => Object.hasOwn(spec ?? {}, source));
}

/** Continues with the next phase of a simulated kubeadm command, or ends the command successfully. */
function proceed(cluster: SimulatedCluster, machine: Running): SimulatedCluster {
  const phases = phasesOf[machine.run.stage];
  const next = phases[phases.indexOf(machine.run.phase) + 1];
  return next === undefined ? end(cluster, machine, 0, `${machine.run.operation}: done`) : enter(cluster, machine, next);
}

/** Starts a phase of a simulated kubeadm command. Faults injected into the phase take effect here. */
export function enter(cluster: SimulatedCluster, machine: Running, phase: KubeadmPhase): SimulatedCluster {
  const taken = takeFault(cluster, { operation: `kubeadm/${phase}`, machine: machine.name });
  const { held: _held, ...run } = machine.run;
  const entered: Running = { ...machine, run: { ...run, phase, phaseSince: cluster.at } };
  switch (taken.effect?.kind) {
    case undefined:
      return replaceMachine(taken.cluster, entered);
    case 'fail':
      return fail(taken.cluster, entered, `error execution phase ${phase}: ${taken.effect.message ?? 'a fault was injected'}`);
    case 'hang':
      return replaceMachine(taken.cluster, { ...entered, run: { ...entered.run, held: {} } });
    case 'late':
      return replaceMachine(taken.cluster, {
        ...entered,
        run: { ...entered.run, held: { until: cluster.at + taken.effect.milliseconds } },
      });
  }
}

function end(cluster: SimulatedCluster, machine: Running, exitCode: number, output: string): SimulatedCluster {
  return replaceMachine(cluster, { ...machine, run: { ...machine.run, ended: { at: cluster.at, exitCode, output } } });
}

function fail(cluster: SimulatedCluster, machine: Running, output: string): SimulatedCluster {
  return end(cluster, machine, 1, output);
}

function patience(phase: KubeadmPhase): number {
  return phase === 'etcd-add' || phase === 'etcd-promote' ? protocolTimes.kubeadmEtcd : protocolTimes.kubeadmWait;
}

/** Returns the future times at which simulated kubeadm commands may stop waiting, for example because of a timeout. */
export function nextKubeadmTimes(cluster: SimulatedCluster): readonly number[] {
  return cluster.machines.filter(isRunning).flatMap((machine) => {
    const { run, timing } = machine;
    const times = [run.phaseSince + patience(run.phase), run.held?.until];
    if (run.phase === 'etcd-add') times.push(addableFrom(cluster));
    const member = run.phase === 'etcd-promote' ? memberOf(cluster, machine) : undefined;
    if (member !== undefined) times.push(promotableFrom(member));
    if (run.phase === 'reset') times.push(run.phaseSince + timing.reset);
    return times.filter((time) => time !== undefined);
  });
}
