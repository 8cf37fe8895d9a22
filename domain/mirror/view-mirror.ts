import { machinesDown } from '../status/machines-down.ts';
import {
  boundsOf,
  isTrue,
  machineFinalizer,
  mirrorApiVersion,
  type MirrorCondition,
  type MirrorKind,
  type MirrorObject,
} from './mirror-object.ts';
import { type ClusterState, isInitialized } from '../state/cluster-state.ts';
import { type ObservedNode, unknownObservation } from '../state/observation.ts';
import { type Owner, findDesired, isSameOwner, kindOf, ownersIn } from '../state/owner.ts';
import { concerns } from '../state/wait.ts';
import { condition, summarize } from '../state/conditions.ts';
import { defined } from '../../api/defined.ts';
import { describeWaitInCluster } from './find-events.ts';
import { findWaits } from '../status/waits.ts';
import { isStaying } from '../state/machine.ts';
import { isoTime, viewMachines } from '../status/cluster-view.ts';
import { machineConditions } from '../status/machine-conditions.ts';
import { remediationConditions } from '../remediation/conditions.ts';
import { remediationsUnderWay } from '../state/remediation.ts';
import { runningSteps } from '../state/plan-parts.ts';

/** Returns the objects that show a cluster. They change only with its state and its Nodes, never with the time. */
export function viewMirror(state: ClusterState, nodes: readonly ObservedNode[], now: number): readonly MirrorObject[] {
  const machines = viewMachineObjects(state, nodes, now);
  const byOwner = Map.groupBy(machines, ({ spec }) => spec['owner']);
  const owners = ownersIn(state.desired).map((owner) => viewOwner(state, owner, byOwner.get(owner.name) ?? []));
  return [viewWhole(state, owners, now), ...owners, ...machines];
}

function holds(type: string, isMet: boolean, message = ''): MirrorCondition {
  return condition(type, isMet ? 'True' : 'False', { reason: isMet ? type : `Not${type}`, message });
}

function toObject(
  { identity, paused, createdAt }: ClusterState,
  kind: MirrorKind,
  { metadata, spec, status }: Omit<MirrorObject, 'apiVersion' | 'kind'>,
): MirrorObject {
  return {
    apiVersion: mirrorApiVersion,
    kind,
    metadata: { ...metadata, labels: { 'cluster.x-k8s.io/cluster-name': identity.name, ...metadata.labels } },
    spec: { clusterName: identity.name, ...spec },
    status: { createdAt: isoTime(createdAt), ...status, conditions: [...(status.conditions ?? []), holds('Paused', paused !== undefined)] },
  };
}

function viewMachineObjects(state: ClusterState, nodes: readonly ObservedNode[], now: number): readonly MirrorObject[] {
  const [down, views, byName] = [machinesDown(state), viewMachines(state), Map.groupBy(nodes, ({ name }) => name)];
  const removals = new Map(
    runningSteps(state).flatMap(({ kind, machine, reasons }) => (kind === 'RemoveMachine' ? [[machine, reasons]] : [])),
  );
  return state.machines.map((machine, index) => {
    const { name, role, owner, version, failureDomain, phase, address, deletion } = machine;
    const { conditions } = machineConditions(machine, {
      ...unknownObservation('not observed', now),
      nodes: { known: true, value: byName.get(name) ?? [], at: now },
      machines: { known: true, value: [{ name, state: down.get(name)?.state ?? 'running' }], at: now },
    });
    const parts = conditions.filter(({ type }) => type === 'InfrastructureReady' || type === 'NodeReady');
    const ready = phase === 'Running' ? summarize('Ready', parts) : condition('Ready', 'False', { reason: phase });
    return toObject(state, 'Machine', {
      metadata: {
        name,
        labels: role === 'worker' ? { 'cluster.x-k8s.io/deployment-name': owner } : { 'cluster.x-k8s.io/control-plane': '' },
        ...(boundsOf(state.desired, owner) && { finalizers: [machineFinalizer] }),
      },
      spec: defined({ owner, version, failureDomain }),
      status: {
        phase,
        createdAt: isoTime(machine.createdAt),
        addresses: [{ type: 'InternalIP', address }],
        ...(byName.has(name) && { nodeRef: { name } }),
        conditions: [
          ready,
          holds('Available', ready.status === 'True' && isStaying(machine)),
          holds('UpToDate', views[index]?.upToDate === true),
          holds('Deleting', !isStaying(machine), removals.get(name)?.join('; ') ?? deletion?.reason),
          ...parts,
          ...remediationConditions(state, machine, now),
        ],
      },
    });
  });
}

function viewOwner(state: ClusterState, owner: Owner, machines: readonly MirrorObject[]): MirrorObject {
  const { replicas: wanted, version } = findDesired(state.desired, owner) ?? state.desired.controlPlane;
  const count = (type: string): number => machines.filter((machine) => isTrue(machine, type)).length;
  const [replicas, available] = [machines.length, count('Available')];
  const waitsFor = state.holdUps?.find((each) => concerns(each, owner))?.reasons.join('; ');
  const isRolling = count('UpToDate') + count('Deleting') < replicas;
  return toObject(state, kindOf(owner.role), {
    metadata: { name: owner.name },
    spec: { replicas: wanted, version },
    status: {
      phase: available < wanted ? 'ScalingUp' : replicas > wanted ? 'ScalingDown' : 'Running',
      ...boundsOf(state.desired, owner.name),
      desiredReplicas: wanted,
      replicas,
      readyReplicas: count('Ready'),
      availableReplicas: available,
      upToDateReplicas: count('UpToDate'),
      conditions: [
        holds('Available', available >= wanted),
        holds('MachinesReady', count('Ready') === replicas),
        holds('MachinesUpToDate', count('UpToDate') === replicas),
        holds('RollingOut', isRolling, isRolling ? waitsFor : ''),
        holds('ScalingUp', replicas < wanted),
        holds('ScalingDown', replicas > wanted),
        holds(
          'Remediating',
          remediationsUnderWay(state).some((each) => isSameOwner(each.owner, owner)),
        ),
        ...(owner.role === 'worker' ? [] : [holds('Initialized', isInitialized(state))]),
      ],
    },
  });
}

const counted = ['desiredReplicas', 'replicas', 'readyReplicas', 'availableReplicas', 'upToDateReplicas'];
const total = (owners: readonly MirrorObject[]) =>
  Object.fromEntries(counted.map((field) => [field, owners.reduce((sum, { status }) => sum + Number(status[field]), 0)]));
const areAvailable = (owners: readonly MirrorObject[]): boolean => owners.every((owner) => isTrue(owner, 'Available'));

function viewWhole(state: ClusterState, owners: readonly MirrorObject[], now: number): MirrorObject {
  const [controlPlane, workers] = [owners.slice(0, 1), owners.slice(1)];
  // Events expire after an hour, but a wait may last for days.
  const waits = findWaits({ state }, now).map(describeWaitInCluster);
  return toObject(state, 'Cluster', {
    metadata: { name: state.identity.name },
    spec: { version: state.desired.controlPlane.version },
    status: {
      phase: state.phase,
      controlPlane: total(controlPlane),
      workers: total(workers),
      conditions: [
        holds('Available', areAvailable(owners)),
        holds('ControlPlaneAvailable', areAvailable(controlPlane)),
        holds('WorkersAvailable', areAvailable(workers)),
        ...['RollingOut', 'ScalingUp', 'ScalingDown', 'Remediating'].map((type) =>
          holds(
            type,
            owners.some((owner) => isTrue(owner, type)),
          ),
        ),
        holds('Waiting', waits.length > 0, waits.slice(0, 10).join('\n')),
      ],
    },
  });
}
