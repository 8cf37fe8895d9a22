import type { DesiredControlPlane, DesiredMachineDeployment } from '../../api/desired-cluster.ts';
import { defined } from '../../api/defined.ts';
import { currentOperation, type ClusterState } from '../state/cluster-state.ts';
import { apiAddress, sshReach } from '../network/reach.ts';
import { findOwner, machinesOf } from '../state/owner.ts';
import { isStaying, type Machine, type MachineRole } from '../state/machine.ts';
import { rolloutConditions } from './rollout-conditions.ts';
import { rolloutStatus } from './rollout-status.ts';
import { behindTemplate } from '../rollout/rollout-turn.ts';
import { isOpen, type Operation } from '../state/operation.ts';
import { remediationsUnderWay } from '../state/remediation.ts';
import { describePart } from '../state/scope.ts';
import { machinesDown } from './machines-down.ts';
import { servingHost } from '../state/serving-host.ts';
import { windowHoldUps } from '../holds/window.ts';

/** An object as the CLI prints it. Its phase may be any text, because `get --watch` shows removed objects as "Deleted". */
export type ViewBy<Viewer extends (...facts: never[]) => object> = Omit<ReturnType<Viewer>, 'phase'> & { readonly phase: string };

/** A cluster as `-o json` and `-o yaml` print it. The keys of all views are a stable interface. Times are ISO 8601. */
export type ClusterView = ViewBy<typeof viewCluster>;
export type ReplicaView = ReturnType<typeof viewReplicas>;
export type MachineView = ViewBy<typeof viewMachine>;
export type OperationView = ViewBy<typeof viewOperation>;

export function viewCluster(state: ClusterState) {
  const { desired, identity, allocation, operations } = state;
  const { podCIDR, serviceCIDR, serviceDomain } = desired.network;
  const operation = operations.findLast(({ phase }) => phase === 'Blocked') ?? currentOperation(state);
  const { paused } = state;
  const repairing = remediationsUnderWay(state).map(({ machine }) => machine);
  return {
    kind: 'Cluster',
    name: identity.name,
    namespace: desired.namespace,
    labels: desired.metadata.labels,
    uid: identity.uid,
    installation: identity.installation,
    /** Provider host whose workers reach the cluster's machines, or "*" for a cluster of SSH hosts, which every worker reaches. */
    host: servingHost(state),
    phase: state.phase,
    revision: state.revision,
    createdAt: isoTime(state.createdAt),
    network: { podCIDR, serviceCIDR, serviceDomain },
    endpoint: allocation === undefined ? null : apiAddress(allocation),
    controlPlane: viewReplicas(state, 'control-plane', desired.controlPlane),
    machineDeployments: desired.machineDeployments.map((deployment) => viewReplicas(state, 'worker', deployment)),
    /** The operation to show for the cluster: a Blocked one if there is any, else the newest open one, else the newest of all. */
    operation: operation === undefined ? null : viewOperation(identity.name, operation),
    operations: operations.filter(isOpen).map((each) => viewOperation(identity.name, each)),
    rollout: rolloutOf(state),
    ...(desired.maintenanceSchedule !== undefined && { windowWaits: viewWindowWaits(state) }),
    ...(repairing.length === 0 ? {} : { repairing }),
    ...(paused === undefined ? {} : { paused: { actor: paused.actor, reason: paused.reason ?? null, since: isoTime(paused.at) } }),
  } as const;
}

/** Returns what waits for a maintenance window: an owner's rollout, a patch or a renewal. */
function viewWindowWaits(state: ClusterState) {
  return windowHoldUps(state).map(({ operationId, subject, since, until, reasons }) => ({
    operation: operationId,
    subject,
    since: isoTime(since),
    /** When the next window opens that is long enough. null: none is, so a person has to act. */
    opensAt: isoTimeOrNull(until),
    reasons,
  }));
}

/** Returns the state of the first unfinished rollout, such as "RollingOut" or "WaitingForApproval". null: no Machine is outdated. */
function rolloutOf(state: ClusterState): string | null {
  const { owners } = rolloutStatus(state, { known: false, reason: 'not asked', at: 0 });
  const rolling = owners.flatMap((owner) => rolloutConditions(state, owner)).find(({ type }) => type === 'RollingOut');
  return rolling?.reason ?? null;
}

export function viewMachine(state: ClusterState, machine: Machine) {
  return machineViewer(state)(machine);
}

export function viewMachines(state: ClusterState): readonly MachineView[] {
  return state.machines.map(machineViewer(state));
}

/** Returns a function that builds the view of a Machine. Values that all Machines of an owner share are computed only once. */
function machineViewer(state: ClusterState) {
  const cluster = state.identity.name;
  const down = machinesDown(state);
  const owners = [state.desired.controlPlane, ...state.desired.machineDeployments];
  const behind = new Map(owners.map((owner) => [owner, behindTemplate(state, owner)]));
  return (machine: Machine) => {
    const wanted = findOwner(state.desired, machine);
    const { name, uid, role, owner, phase, version, address, failureDomain = null, annotations = {} } = machine;
    return {
      kind: 'Machine',
      name,
      cluster,
      uid,
      role,
      owner,
      phase,
      phaseSince: isoTime(machine.phaseSince),
      version,
      /** True if the Machine has the current template of its owner. null: the Machine is being removed. */
      upToDate: isStaying(machine) && wanted !== undefined ? behind.get(wanted)?.has(name) !== true : null,
      address,
      ...sshReach(machine),
      failureDomain,
      annotations,
      createdAt: isoTime(machine.createdAt),
      ...defined({ lost: down.get(name)?.state }),
    } as const;
  };
}

export function viewOperation(cluster: string, operation: Operation) {
  const { id, verb, phase, actor, onFailure, reason, scope, supersededBy, startedAt, endedAt, evidence, outsideWindow } = operation;
  return {
    kind: 'Operation',
    id,
    cluster,
    verb,
    phase,
    actor,
    reason: reason ?? null,
    onFailure,
    /** Owners and Machines that the operation changes, for example "machinedeployment/demo-md-0". null: the whole cluster. */
    scope: scope?.map(describePart) ?? null,
    ...defined({ supersededBy }),
    ...(outsideWindow !== undefined && { outsideWindow: { ...outsideWindow, at: isoTime(outsideWindow.at) } }),
    startedAt: isoTime(startedAt),
    endedAt: isoTimeOrNull(endedAt),
    evidence: evidence ?? null,
  } as const;
}

function viewReplicas(state: ClusterState, role: MachineRole, { name, version, replicas }: DesiredControlPlane | DesiredMachineDeployment) {
  const down = machinesDown(state);
  const running = machinesOf(state.machines, { role, name }).filter((machine) => machine.phase === 'Running' && !down.has(machine.name));
  return { name, version, replicas, running: running.length };
}

export function isoTime(milliseconds: number): string {
  return new Date(milliseconds).toISOString();
}

export function isoTimeOrNull(milliseconds: number | undefined): string | null {
  return milliseconds === undefined ? null : isoTime(milliseconds);
}
