import { defined } from '../../api/defined.ts';
import { currentOperation, type ClusterState } from '../state/cluster-state.ts';
import { apiAddress, sshReach, type SshReach } from '../network/reach.ts';
import { findOwner } from '../state/owner.ts';
import { isStaying, type Machine, type MachineRole } from '../state/machine.ts';
import { rolloutConditions } from '../rollout/rollout-conditions.ts';
import { rolloutStatus } from '../rollout/rollout-status.ts';
import { behindTemplate } from '../rollout/rollout-turn.ts';
import { isOpen, type Operation } from '../state/operation.ts';
import { remediationsUnderWay } from '../state/remediation.ts';
import { describePart } from '../state/scope.ts';
import { machinesDown } from './machines-down.ts';
import { servingHost } from '../state/serving-host.ts';

/** A cluster as `-o json` and `-o yaml` print it. Its keys are a stable interface. Times are ISO 8601. */
export type ClusterView = {
  readonly kind: 'Cluster';
  readonly name: string;
  readonly namespace: string;
  readonly uid: string;
  readonly installation: string;
  /** Provider host that carries the cluster, or "*" if every host serves it. */
  readonly host: string;
  readonly phase: string;
  readonly revision: number;
  readonly createdAt: string;
  readonly network: { readonly podCIDR: string; readonly serviceCIDR: string; readonly serviceDomain: string };
  readonly endpoint: { readonly host: string; readonly port: number } | null;
  readonly controlPlane: ReplicaView;
  readonly machineDeployments: readonly ReplicaView[];
  /** A Blocked operation if there is one, else the newest open one, else the newest of all. */
  readonly operation: OperationView | null;
  /** All open operations, including Blocked ones. */
  readonly operations: readonly OperationView[];
  /**
   * State of the first rollout that is not finished: "RollingOut", "RolloutPaused", "WaitingForApproval" or "HeldUp".
   * null: no Machine is outdated.
   */
  readonly rollout: string | null;
  /** Names of Machines that are being remediated. Left out if there are none. */
  readonly repairing?: readonly string[];
  /** Who paused the cluster, why and since when. Left out if it is not paused. */
  readonly paused?: { readonly actor: string; readonly reason: string | null; readonly since: string };
};

export type ReplicaView = {
  readonly name: string;
  readonly version: string;
  readonly replicas: number;
  /** Number of Running Machines, without those that are known to be lost. */
  readonly running: number;
};

export type MachineView = SshReach & {
  readonly kind: 'Machine';
  readonly name: string;
  readonly cluster: string;
  readonly uid: string;
  readonly role: string;
  readonly owner: string;
  readonly phase: string;
  readonly phaseSince: string;
  readonly version: string;
  /** True if the Machine has the current template of its owner. null: the Machine is being removed. */
  readonly upToDate: boolean | null;
  readonly address: string;
  readonly failureDomain: string | null;
  readonly annotations: Readonly<Record<string, string>>;
  readonly createdAt: string;
  /** State of a Machine's infrastructure that was stopped or removed outside of Slipway. Left out while it runs. */
  readonly lost?: 'stopped' | 'absent';
};

export type OperationView = {
  readonly kind: 'Operation';
  readonly id: string;
  readonly cluster: string;
  readonly verb: string;
  readonly phase: string;
  readonly actor: string;
  readonly reason: string | null;
  readonly onFailure: string;
  /**
   * Owners and Machines that the operation changes, for example "machinedeployment/demo-md-0". null: the whole cluster.
   */
  readonly scope: readonly string[] | null;
  /** ID of the operation that replaced this one. Left out if there is none. */
  readonly supersededBy?: string;
  readonly startedAt: string;
  readonly endedAt: string | null;
  readonly evidence: { readonly at: string; readonly error: string; readonly message: string; readonly attempts: number } | null;
};

export function viewCluster(state: ClusterState): ClusterView {
  const { desired, identity, allocation, operations } = state;
  const { podCIDR, serviceCIDR, serviceDomain } = desired.network;
  const operation = operations.findLast(({ phase }) => phase === 'Blocked') ?? currentOperation(state);
  const { paused } = state;
  const repairing = remediationsUnderWay(state).map(({ machine }) => machine);
  return {
    kind: 'Cluster',
    name: identity.name,
    namespace: desired.namespace,
    uid: identity.uid,
    installation: identity.installation,
    host: servingHost(state),
    phase: state.phase,
    revision: state.revision,
    createdAt: isoTime(state.createdAt),
    network: { podCIDR, serviceCIDR, serviceDomain },
    endpoint: allocation === undefined ? null : apiAddress(allocation),
    controlPlane: viewReplicas(state, 'control-plane', desired.controlPlane),
    machineDeployments: desired.machineDeployments.map((deployment) => viewReplicas(state, 'worker', deployment)),
    operation: operation === undefined ? null : viewOperation(identity.name, operation),
    operations: operations.filter(isOpen).map((each) => viewOperation(identity.name, each)),
    rollout: rolloutOf(state),
    ...(repairing.length === 0 ? {} : { repairing }),
    ...(paused === undefined ? {} : { paused: { actor: paused.actor, reason: paused.reason ?? null, since: isoTime(paused.at) } }),
  };
}

function rolloutOf(state: ClusterState): string | null {
  const { owners } = rolloutStatus(state, { known: false, reason: 'not asked', at: 0 });
  const rolling = owners.flatMap((owner) => rolloutConditions(state, owner)).find(({ type }) => type === 'RollingOut');
  return rolling?.reason ?? null;
}

export function viewMachine(state: ClusterState, machine: Machine): MachineView {
  return machineViewer(state)(machine);
}

export function viewMachines(state: ClusterState): readonly MachineView[] {
  return state.machines.map(machineViewer(state));
}

/** Returns a function that describes Machines. It computes the facts about owners once and not for each Machine. */
function machineViewer(state: ClusterState): (machine: Machine) => MachineView {
  const cluster = state.identity.name;
  const down = machinesDown(state);
  const owners = [state.desired.controlPlane, ...state.desired.machineDeployments];
  const behind = new Map(owners.map((owner) => [owner, behindTemplate(state, owner)]));
  return (machine) => {
    const wanted = findOwner(state.desired, machine);
    const upToDate = isStaying(machine) && wanted !== undefined ? behind.get(wanted)?.has(machine.name) !== true : null;
    const { name, uid, role, owner, phase, version, address, failureDomain = null, annotations = {} } = machine;
    const [phaseSince, createdAt] = [isoTime(machine.phaseSince), isoTime(machine.createdAt)];
    const lost = down.get(name)?.state;
    const known = {
      name,
      cluster,
      uid,
      role,
      owner,
      phase,
      phaseSince,
      version,
      upToDate,
      address,
      ...sshReach(machine),
      failureDomain,
      annotations,
      createdAt,
    };
    return { kind: 'Machine', ...known, ...defined({ lost }) };
  };
}

export function viewOperation(cluster: string, operation: Operation): OperationView {
  const { id, verb, phase, actor, onFailure, reason, scope, supersededBy, startedAt, endedAt, evidence } = operation;
  return {
    kind: 'Operation',
    id,
    cluster,
    verb,
    phase,
    actor,
    reason: reason ?? null,
    onFailure,
    scope: scope?.map(describePart) ?? null,
    ...defined({ supersededBy }),
    startedAt: isoTime(startedAt),
    endedAt: endedAt === undefined ? null : isoTime(endedAt),
    evidence: evidence ?? null,
  };
}

function viewReplicas(
  state: ClusterState,
  role: MachineRole,
  owner: { readonly name: string; readonly version: string; readonly replicas: number },
): ReplicaView {
  const down = machinesDown(state);
  const running = state.machines.filter(
    (machine) => machine.owner === owner.name && machine.role === role && machine.phase === 'Running' && !down.has(machine.name),
  ).length;
  return { name: owner.name, version: owner.version, replicas: owner.replicas, running };
}

export function isoTime(milliseconds: number): string {
  return new Date(milliseconds).toISOString();
}
