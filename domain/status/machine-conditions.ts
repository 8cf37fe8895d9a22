import { remediationConditions } from '../remediation/conditions.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { condition, summarize, type Condition } from '../state/conditions.ts';
import { isMade, mayHaveJoined, type Machine } from '../state/machine.ts';
import { type ClusterObservation, awaitedController, nodesByName } from '../state/observation.ts';
import { describeDown } from './machines-down.ts';

export type MachineConditions = { readonly machine: Machine; readonly conditions: readonly Condition[] };

/** Returns the conditions of a Machine, including its health signals and the state of its remediation. */
export function describeMachineConditions(state: ClusterState, machine: Machine, observation: ClusterObservation): MachineConditions {
  const { conditions } = machineConditions(machine, observation);
  return { machine, conditions: [...conditions, ...remediationConditions(state, machine, observation.machines.at)] };
}

/**
 * Returns a Machine's conditions with Cluster API's names, the summary `Ready` first. Conditions that follow from the
 * phase do not need an observation: a Machine that never joined has no Node.
 */
export function machineConditions(machine: Machine, observation: ClusterObservation): MachineConditions {
  const parts = [infrastructureReady(machine, observation), nodeReady(machine, observation)];
  if (machine.role === 'control-plane' && mayHaveJoined(machine)) parts.push(apiServerReady(machine, observation));
  if (machine.phase === 'Running') parts.push(...unhealthyPods(machine, observation));
  if (machine.phase !== 'Deleting') return { machine, conditions: [summarize('Ready', parts), ...parts] };
  const deleting = { reason: 'Deleting', message: 'the Machine is being removed', since: machine.phaseSince };
  return { machine, conditions: [condition('Ready', 'False', deleting), condition('Deleting', 'True', deleting), ...parts] };
}

function unhealthyPods({ name }: Machine, { components }: ClusterObservation): readonly Condition[] {
  const unhealthy = components?.known === true ? components.value.filter(({ machine, healthy }) => machine === name && !healthy) : [];
  return unhealthy.map(({ type, message }) => condition(type, 'False', { reason: 'PodUnhealthy', message }));
}

function infrastructureReady(machine: Machine, { machines }: ClusterObservation): Condition {
  const type = 'InfrastructureReady';
  if (!isMade(machine)) {
    return condition(type, 'False', { reason: machine.phase, message: 'its infrastructure is being created', since: machine.phaseSince });
  }
  if (!machines.known) return condition(type, 'Unknown', { reason: 'NotObserved', message: machines.reason });
  const { state = 'absent', unknown } = machines.value.find(({ name }) => name === machine.name) ?? {};
  if (unknown !== undefined) return condition(type, 'Unknown', { reason: 'NotObserved', message: unknown });
  if (state === 'running') return condition(type, 'True', { reason: 'Running' });
  return condition(type, 'False', { reason: state === 'stopped' ? 'Stopped' : 'Absent', message: describeDown({ state }) });
}

function nodeReady(machine: Machine, { nodes }: ClusterObservation): Condition {
  const type = 'NodeReady';
  if (!mayHaveJoined(machine)) {
    const bootstrapping = machine.phase === 'Bootstrapping';
    return condition(type, 'False', {
      reason: bootstrapping ? 'Bootstrapping' : 'WaitingForBootstrap',
      message: bootstrapping ? 'kubeadm has not finished on it' : 'kubeadm has not run on the Machine yet',
      since: machine.phaseSince,
    });
  }
  if (!nodes.known) return condition(type, 'Unknown', { reason: 'NotObserved', message: nodes.reason });
  const node = nodesByName(nodes.value).get(machine.name);
  if (node === undefined) return condition(type, 'False', { reason: 'NodeDoesNotExist', message: 'the API server knows no such Node' });
  if (node.uninitialized) return condition(type, 'False', { reason: 'Uninitialized', message: `it waits for ${awaitedController}` });
  return condition(type, node.ready, { reason: node.reason, message: node.ready === 'True' ? '' : node.message, since: node.readySince });
}

/**
 * Returns the condition APIServerReady: whether the Machine's API server answers at /readyz. Slipway's load balancer checks this every
 * second; in clusters without it, the kubelet does.
 */
function apiServerReady(machine: Machine, { backends }: ClusterObservation): Condition {
  const type = 'APIServerReady';
  if (!backends.known) return condition(type, 'Unknown', { reason: 'NotObserved', message: backends.reason });
  const state = backends.value.find(({ name }) => name === machine.name)?.state;
  switch (state) {
    case 'up':
      return condition(type, 'True', { reason: 'BackendUp' });
    case 'down':
      return condition(type, 'False', { reason: 'BackendDown', message: 'its /readyz does not answer' });
    case 'maintenance':
      return condition(type, 'False', {
        reason: 'BackendInMaintenance',
        message: 'the load balancer sends no connections to its API server',
      });
    case undefined:
      return condition(type, 'False', { reason: 'NoBackend', message: 'it is not a backend of the load balancer' });
  }
}
