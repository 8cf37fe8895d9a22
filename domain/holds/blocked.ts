import { type ClusterState, isInitialized } from '../state/cluster-state.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { type HoldRule, waitOf } from './hold.ts';
import { type Machine, controlPlanesOf, isStaying, workersOf } from '../state/machine.ts';
import type { Operation } from '../state/operation.ts';
import { type Owner, ownerOf } from '../state/owner.ts';
import type { Step } from '../state/step.ts';
import { hostUpdates } from '../steps/step-kinds.ts';
import { isConfigBehind, outdatedControlPlanes, outdatedWorkers } from '../rollout/rollout-turn.ts';
import { isStepRunning, isSameWork } from '../state/plan-parts.ts';
import { operationKind } from '../state/operation-kinds.ts';
import { operationOfOwner, unfinishedOperations, operationOfStep } from '../state/operations-of.ts';

/**
 * While an operation is Blocked, only lost Machines are replaced. Scale-ups wait until a user resumes it. So does a rollout without a Running
 * new Machine, and any change to a control plane that has a Blocked step.
 */
export const blocked: HoldRule = {
  wait(state, { purpose, owner, step }) {
    const operation = step === undefined ? owner && operationOfOwner(state, owner) : operationOfStep(state, step);
    if (owner === undefined || operation?.phase !== 'Blocked') return undefined;
    const isRetry = step !== undefined && state.steps.some((each) => each.state === 'Blocked' && isSameWork(each, step));
    const mayReplace = () => !isStuck(state, operation, step?.machine) && replicasToRestore(state, operation, owner) !== undefined;
    if (purpose === 'replacement' && !isRetry && (step?.kind === 'UncordonNode' || mayReplace())) return undefined;
    return waitOf(owner, { type: 'operation', id: operation.id }, `it belongs to ${operation.id}, which is Blocked`);
  },
  explain: (state, waysOut) =>
    unfinishedOperations(state).flatMap(({ id, phase, scope: [part] = [] }) => {
      const machine = state.machines.find(({ name }) => name === part?.machine);
      const other = part && operationOfOwner(state, part);
      if (phase !== 'Running' || machine?.deletion === undefined || other?.phase !== 'Blocked') return [];
      if (isReplaceableBeside(state, other, machine) || isStepRunning(state, machine, ['RemoveMachine'])) return [];
      const reasons = [`operation ${other.id} is Blocked, and has to go on first`];
      return [{ kind: 'HeldUp', subject: id, what: `the removal of Machine ${machine.name}`, reasons, person: true, next: waysOut(other) }];
    }),
};

/** Error name of an operation that is Blocked because the planner finds no safe next step. */
export const noSafeStepError = 'NoSafeStep';

/**
 * Returns how many replicas of a control plane or MachineDeployment Slipway maintains while an operation is Blocked. Undefined: no Machines
 * are created or removed until a user resumes the operation.
 */
export function replicasToRestore(state: ClusterState, operation: Operation, { role, name }: Owner): number | undefined {
  if (operation.phase !== 'Blocked' || !operationKind(operation).replacesWhileBlocked) return undefined;
  if (!state.infrastructureReady || !isInitialized(state) || state.recovery !== undefined || state.health?.quorumLost !== undefined) {
    return undefined;
  }
  return role === 'control-plane' ? controlPlaneReplicas(state, operation) : poolReplicas(state, operation, name);
}

/** True if a user can have the Machine replaced while this operation stays Blocked, without first retrying or aborting the operation. */
export function isReplaceableBeside(state: ClusterState, operation: Operation, machine: Machine): boolean {
  return replicasToRestore(state, operation, ownerOf(machine)) !== undefined && !isStuck(state, operation, machine.name);
}

/** True if a step of the Machine is Blocked and waits for a person. The Machine is then not replaced. */
function isStuck(state: ClusterState, operation: Operation, name: string | undefined): boolean {
  return name !== undefined && blockedSteps(state, operation).some(({ machine }) => machine === name);
}

function controlPlaneReplicas(state: ClusterState, operation: Operation): number | undefined {
  const machines = controlPlanesOf(state.machines);
  const { replicas } = state.desired.controlPlane;
  // A Blocked step without a Machine (backup, configuration, add-ons, removal of an etcd member) also stops replacements of control planes.
  if (blockedSteps(state, operation).some(({ machine }) => machine === undefined || machines.some(({ name }) => name === machine))) {
    return undefined;
  }
  if (outdatedControlPlanes(state).size > 0 || isConfigBehind(state)) return undefined;
  const isResized = wantedBefore(state).controlPlane.replicas !== replicas || machines.filter(isStaying).length > replicas;
  return isResized ? undefined : replicas;
}

function poolReplicas(state: ClusterState, operation: Operation, name: string): number | undefined {
  const deployment = state.desired.machineDeployments.find((candidate) => candidate.name === name);
  const before = wantedBefore(state).machineDeployments.find((candidate) => candidate.name === name);
  if (deployment === undefined || before === undefined) return undefined;
  const own = workersOf(state.machines, name);
  const stuck = blockedSteps(state, operation).filter(({ machine }) => own.some((candidate) => candidate.name === machine));
  // If a step other than a removal is Blocked, the pool gets no replacements, because they would fail at the same step.
  if (stuck.some(({ kind }) => kind !== 'RemoveMachine')) return undefined;
  const outdated = outdatedWorkers(state, deployment);
  if (outdated.size > 0 && deployment.rollout?.strategy !== 'OnDelete') {
    const isProven = own.some((machine) => isStaying(machine) && machine.phase === 'Running' && !outdated.has(machine.name));
    if (stuck.length > 0 || !isProven || operation.evidence?.error === noSafeStepError) return undefined;
  }
  return Math.min(deployment.replicas, before.replicas);
}

/** Returns the cluster's specification from before the current operation. */
function wantedBefore({ previous, desired }: ClusterState): DesiredCluster {
  return previous ?? desired;
}

/** Returns the Blocked steps, except updates of hosts and steps whose Machine no longer exists. */
function blockedSteps(state: ClusterState, operation: Operation): readonly Step[] {
  return state.steps.filter(({ kind, state: stands, machine, operation: of }) => {
    if (hostUpdates.includes(kind)) return false;
    return stands === 'Blocked' && (machine === undefined ? of === operation.id : state.machines.some(({ name }) => name === machine));
  });
}
