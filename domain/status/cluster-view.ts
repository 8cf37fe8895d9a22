import type { DesiredControlPlane, DesiredMachineDeployment } from '../../api/desired-cluster.ts';
import { defined } from '../../api/defined.ts';
import { currentOperation, type ClusterState } from '../state/cluster-state.ts';
import { apiAddress, sshReach } from '../network/reach.ts';
import { findOwner, machinesOf, type OwnerKind } from '../state/owner.ts';
import { isStaying, mayHaveJoined, type Machine, type MachineRole } from '../state/machine.ts';
import { rolloutConditions } from './rollout-conditions.ts';
import { rolloutStatus } from './rollout-status.ts';
import { behindTemplate } from '../rollout/rollout-turn.ts';
import { isOpen, type Operation } from '../state/operation.ts';
import { remediationsUnderWay } from '../state/remediation.ts';
import { describePart } from '../state/scope.ts';
import { machinesDown } from './machines-down.ts';
import { servingHost } from '../state/serving-host.ts';
import { windowHoldUps } from '../holds/window.ts';
import { clusterAvailability, machineAvailability } from './availability.ts';
import { isOlder } from '../version/oldest-version.ts';

/** An object as the CLI prints it. Its phase may be any text, because `get --watch` shows removed objects as "Deleted". */
export type ViewBy<Viewer extends (...facts: never[]) => object> = Omit<ReturnType<Viewer>, 'phase'> & { readonly phase: string };

/** A cluster as `-o json` and `-o yaml` print it. The keys of all views are a stable interface. Times are ISO 8601. */
export type ClusterView = ViewBy<typeof viewCluster>;
export type ReplicaView = ReturnType<typeof viewReplicas>;
export type OwnerView = ReplicaView &
  Pick<ClusterView, 'phase'> & { readonly kind: OwnerKind; readonly cluster: string; readonly clusterUid: string };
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
    ...clusterAvailability(state),
    ...viewVersions(state.machines, [desired.controlPlane, ...desired.machineDeployments]),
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

/** Returns a cluster's control plane and MachineDeployments as objects of their own. */
export function viewOwners({ name: cluster, uid: clusterUid, phase, controlPlane, machineDeployments }: ClusterView): readonly OwnerView[] {
  const view = (kind: OwnerKind, own: ReplicaView): OwnerView => {
    const scaling = own.running < own.replicas ? 'ScalingUp' : own.running > own.replicas ? 'ScalingDown' : 'Running';
    return { kind, cluster, clusterUid, phase: phase === 'Deleting' ? phase : scaling, ...own };
  };
  return [view('KubeadmControlPlane', controlPlane), ...machineDeployments.map((each) => view('MachineDeployment', each))];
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
  const [down, judge] = [machinesDown(state), machineAvailability(state)];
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
      ...judge(machine),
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
  const [down, machines] = [machinesDown(state), machinesOf(state.machines, { role, name })];
  const running = machines.filter((machine) => machine.phase === 'Running' && !down.has(machine.name)).length;
  const judged = machines.map(machineAvailability(state)).map(({ available }) => available);
  /** Number of available Machines. null: it cannot be seen. */
  const available = judged.includes(null) ? null : judged.filter(Boolean).length;
  return { name, version, runningVersions: runningVersions(machines), replicas, running, available };
}

export function viewVersions(machines: readonly Machine[], owners: readonly { readonly version: string }[]) {
  return { runningVersions: runningVersions(machines), wantedVersions: oldestFirst(owners) };
}

/** Returns the Kubernetes versions of the Machines that have a Node, oldest first. */
export function runningVersions(machines: readonly Machine[]): readonly string[] {
  return oldestFirst(machines.filter(mayHaveJoined));
}

function oldestFirst(all: readonly { readonly version: string }[]): readonly string[] {
  return [...new Set(all.map(({ version }) => version))].toSorted((a, b) => (isOlder(a, b) ? -1 : 1));
}

/** Describes the versions that run, and those that are wanted if they differ, for example "v1.36.8 (wanted v1.37.3)". */
export function describeVersions({ runningVersions: running, wantedVersions: wanted }: ReturnType<typeof viewVersions>): string {
  const isReached = running.length > 0 && running.every((version) => wanted.includes(version));
  const missing = isReached ? '' : ` (wanted ${wanted.join(', ')})`;
  return `${running.join(', ') || '-'}${missing}`;
}

export function isoTime(milliseconds: number): string {
  return new Date(milliseconds).toISOString();
}

export function isoTimeOrNull(milliseconds: number | undefined): string | null {
  return milliseconds === undefined ? null : isoTime(milliseconds);
}
