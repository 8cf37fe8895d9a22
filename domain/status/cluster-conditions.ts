import { isInitialized, type ClusterState } from '../state/cluster-state.ts';
import { condition, countTrue, summarize, type Condition } from '../state/conditions.ts';
import { findClusterRelease } from '../state/operations-of.ts';
import { concerns } from '../state/wait.ts';
import { probeConditions } from '../remediation/conditions.ts';
import { describeMachineConditions, type MachineConditions } from './machine-conditions.ts';
import { rolloutConditions } from './rollout-conditions.ts';
import { rolloutStatus, type OwnerRollout } from './rollout-status.ts';
import { machinesOf, roleOf, type OwnerKind } from '../state/owner.ts';
import { unknownObservation, type ClusterObservation } from '../state/observation.ts';
import { maintenanceConditions, healthConditions } from '../health/record-health.ts';
import { pausedConditions } from '../state/pause-cluster.ts';
import { managedConditions } from './record-failure.ts';
import { supportConditions } from '../version/support.ts';

export type OwnerConditions = {
  readonly kind: OwnerKind;
  readonly name: string;
  readonly desired: number;
  readonly ready: number;
  readonly conditions: readonly Condition[];
  /**
   * Failed preflight checks that delay a change of this control plane or MachineDeployment, even if it is healthy. Empty: nothing is
   * delayed.
   */
  readonly preflight: readonly Condition[];
  readonly machines: readonly MachineConditions[];
};

export type ClusterConditions = {
  readonly conditions: readonly Condition[];
  readonly controlPlane: OwnerConditions;
  readonly machineDeployments: readonly OwnerConditions[];
};

/**
 * Returns the conditions of a cluster and of everything that it owns, from the workflow's state and the observation.
 * Without an observation, conditions that need one are Unknown. The first condition of each object is its summary.
 */
export function clusterConditions(
  state: ClusterState,
  observation: ClusterObservation = unknownObservation('not observed', 0),
): ClusterConditions {
  const { controlPlane: wanted } = state.desired;
  const controlPlane = ownerConditions(state, observation, {
    kind: 'KubeadmControlPlane',
    name: wanted.name,
    desired: wanted.replicas,
    own: [initialized(state), apiAvailable(state, observation), ...healthConditions(state)],
  });
  const machineDeployments = state.desired.machineDeployments.map(({ name, replicas }) =>
    ownerConditions(state, observation, { kind: 'MachineDeployment', name, desired: replicas, own: [] }),
  );
  return { conditions: ownConditions(state, [controlPlane, ...machineDeployments]), controlPlane, machineDeployments };
}

type OwnerFacts = Pick<OwnerConditions, 'kind' | 'name' | 'desired'> & { readonly own: readonly Condition[] };

function ownerConditions(state: ClusterState, observation: ClusterObservation, facts: OwnerFacts): OwnerConditions {
  const { kind, name, desired, own } = facts;
  const role = roleOf(kind);
  const machines = machinesOf(state.machines, { role, name }).map((machine) => describeMachineConditions(state, machine, observation));
  const ready = countTrue(machines, 'Ready');
  const rollout = rolloutStatus(state, observation.nodes).owners.find((owner) => owner.kind === kind && owner.name === name);
  const parts = [...own, machinesReady(machines, { desired, ready }), ...(ready < desired ? [] : machinesSettling(state, rollout))];
  const rolling = rollout === undefined ? [] : rolloutConditions(state, rollout);
  const preflight = state.holdUps?.find((each) => concerns(each, { role, name }))?.checks ?? [];
  const ending =
    role === 'worker'
      ? []
      : [...maintenanceConditions(state), ...supportConditions(state.desired.controlPlane.version, observation.nodes.at)];
  const probed = probeConditions(state, machinesOf(state.machines, { role, name }));
  const conditions = [summarize('Available', parts), ...parts, ...rolling, ...ending, ...probed];
  return { kind, name, desired, ready, machines, preflight, conditions };
}

function machinesReady(machines: readonly MachineConditions[], counts: { readonly desired: number; readonly ready: number }): Condition {
  const { desired, ready } = counts;
  const summaries = machines.flatMap(({ conditions }) => conditions.slice(0, 1));
  const message = `${ready} of ${desired} Machines are Ready`;
  const unknown = summaries.filter(({ status }) => status === 'Unknown');
  if (ready >= desired) return condition('MachinesReady', 'True', { reason: 'Ready', since: newest(summaries) });
  // MachinesReady is Unknown rather than False if the Machines of unknown status could make up the shortfall.
  if (ready + unknown.length >= desired) {
    return condition('MachinesReady', 'Unknown', { reason: 'NotObserved', message: `${message}, ${unknown.length} Unknown` });
  }
  return condition('MachinesReady', 'False', {
    reason: 'NotReady',
    message,
    since: newest(summaries.filter(({ status }) => status === 'False')),
  });
}

/**
 * Returns MachinesAvailable=False while too few Machines have been Ready for minReadySeconds. Uses the same count as the rollout status, so
 * that they agree.
 */
function machinesSettling({ desired }: ClusterState, rollout: OwnerRollout | undefined): readonly Condition[] {
  if (rollout?.available === undefined || rollout.available >= rollout.replicas) return [];
  const { minReadySeconds } =
    desired.machineDeployments.find(({ name }) => rollout.kind === 'MachineDeployment' && name === rollout.name) ?? {};
  const long = minReadySeconds === undefined ? '' : ` (minReadySeconds ${minReadySeconds})`;
  const message = `${rollout.available} of ${rollout.replicas} Machines are available${long}`;
  return [condition('MachinesAvailable', 'False', { reason: 'NotAvailable', message })];
}

function newest(conditions: readonly Condition[]): number | undefined {
  const dates = conditions.map(({ since }) => since).filter((since) => since !== undefined);
  return dates.length === 0 ? undefined : Math.max(...dates);
}

function initialized(state: ClusterState): Condition {
  return isInitialized(state)
    ? condition('Initialized', 'True', { reason: 'Initialized' })
    : condition('Initialized', 'False', { reason: 'NotInitialized', message: 'kubeadm init has not finished yet' });
}

function apiAvailable(state: ClusterState, { apiServer }: ClusterObservation): Condition {
  const type = 'APIServerAvailable';
  if (!isInitialized(state)) return condition(type, 'False', { reason: 'NotInitialized', message: 'no API server has been started yet' });
  const { apiSilentSince: since } = state.health ?? {};
  if (apiServer.known) return condition(type, 'True', { reason: 'Ready', since: state.outage?.endedAt });
  if (since !== undefined) return condition(type, 'False', { reason: 'APIServerDown', message: apiServer.reason, since });
  return condition(type, 'Unknown', { reason: 'NotObserved', message: apiServer.reason });
}

function ownConditions(state: ClusterState, owners: readonly OwnerConditions[]): readonly Condition[] {
  const parts = [
    state.infrastructureReady
      ? condition('InfrastructureReady', 'True', { reason: 'Ready' })
      : condition('InfrastructureReady', 'False', { reason: 'NotReady', message: 'network, endpoint and secrets are not complete' }),
    ...owners.flatMap(({ kind, name, conditions }) =>
      conditions.slice(0, 1).map((summary) => ({
        ...summary,
        type: `${kind}/${name}`,
        message: summary.status === 'True' ? '' : `Available is ${summary.status}`,
      })),
    ),
    state.addonsReady
      ? condition('AddonsApplied', 'True', { reason: 'Applied' })
      : condition('AddonsApplied', 'False', { reason: 'NotApplied', message: 'the network add-on has not been applied yet' }),
  ];
  const paused = pausedConditions(state);
  const managed = managedConditions(state);
  if (state.phase !== 'Deleting') return [summarize('Available', parts), ...paused, ...managed, ...parts];
  const message =
    findClusterRelease(state) === undefined ? 'the cluster is being deleted' : 'the cluster is being released, and keeps running';
  const deleting = condition('Deleting', 'True', { reason: 'Deleting', message });
  return [condition('Available', 'False', { reason: 'Deleting', message: deleting.message }), ...paused, deleting, ...managed, ...parts];
}
