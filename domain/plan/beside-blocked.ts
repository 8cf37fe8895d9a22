import type { DesiredCluster, DesiredMachineDeployment } from '../../api/desired-cluster.ts';
import { planUncordons } from '../progress/cordons.ts';
import { roomInRecovery } from '../recovery/plan-recovery.ts';
import { isInitialized, type ClusterState } from '../state/cluster-state.ts';
import { controlPlanesOf, isStaying, workersOf, hasJoined, isMade, type Machine, type MachinePhase } from '../state/machine.ts';
import { operationKind } from '../state/operation-kinds.ts';
import type { Operation } from '../state/operation.ts';
import { operationOfOwner } from '../state/operations-of.ts';
import { ownerOfControlPlane, mapOwners, ownerOf, type Owner } from '../state/owner.ts';
import { controlPlaneRollout, planUploadConfig } from './control-plane-rollout.ts';
import { outdatedControlPlanes, outdatedWorkers } from '../rollout/rollout-turn.ts';
import { withoutSurgeIfNoHosts } from '../rollout/spare-hosts.ts';
import type { Step, StepKind } from '../state/step.ts';
import { defined } from '../../api/defined.ts';
import type { LanePlan, WantedStep } from '../state/plan-parts.ts';
import { hostUpdates } from '../steps/step-kinds.ts';
import { planControlPlaneLane } from './control-plane-lane.ts';
import type { PlanFacts } from '../holds/facts.ts';
import { isBusyJoining, removeLeaving } from './worker-lanes.ts';
import { waitingPlan, toStepPlan, type StepPlan, startAll } from './step-plan.ts';
import { planRestarts } from '../remediation/plan-restarts.ts';

/**
 * Decides where Machines are still replaced while an operation is Blocked. Scale-ups wait until a user resumes the operation. So does a
 * rollout without a Running new Machine, and any change to a control plane that has a Blocked step.
 */

/** Error name of an operation that is Blocked because the planner finds no safe next step. */
export const noSafeStepError = 'NoSafeStep';

/**
 * Returns how many replicas of a control plane or MachineDeployment Slipway maintains while an operation is Blocked. Undefined: no Machines
 * are created or removed until a user resumes the operation.
 */
function replicasToRestore(state: ClusterState, operation: Operation, { role, name }: Owner): number | undefined {
  if (operation.phase !== 'Blocked' || !operationKind(operation).replacesWhileBlocked) return undefined;
  if (!state.infrastructureReady || !isInitialized(state) || state.recovery !== undefined || state.health?.quorumLost !== undefined) {
    return undefined;
  }
  return role === 'control-plane' ? controlPlaneReplicas(state, operation) : poolReplicas(state, operation, name);
}

/** True if a user can have the Machine replaced while this operation stays Blocked, without first retrying or aborting the operation. */
export function isReplaceableBeside(state: ClusterState, operation: Operation, machine: Machine): boolean {
  return replicasToRestore(state, operation, ownerOf(machine)) !== undefined && !isStuck(state, operation, machine);
}

/** True if a step of the Machine is Blocked and waits for a person. The Machine is then not replaced. */
function isStuck(state: ClusterState, operation: Operation, { name }: Machine): boolean {
  return blockedSteps(state, operation).some(({ machine }) => machine === name);
}

/**
 * Returns the desired specification with replicas capped at the number of Machines that may be allocated now. A control plane or
 * MachineDeployment gets 0 unless its operation is in the given phase.
 */
export function replicasToName(state: ClusterState, phase: 'Running' | 'Blocked'): DesiredCluster {
  return mapOwners(withoutSurgeIfNoHosts(state), (wanted, owner) => {
    const operation = operationOfOwner(state, owner);
    if (operation?.phase !== phase) return { ...wanted, replicas: 0 };
    const replicas =
      phase === 'Running' ? Math.min(wanted.replicas, roomInRecovery(state, owner)) : replicasToRestore(state, operation, owner);
    return replicas === wanted.replicas ? wanted : { ...wanted, replicas: replicas ?? 0 };
  });
}

function controlPlaneReplicas(state: ClusterState, operation: Operation): number | undefined {
  const machines = controlPlanesOf(state.machines);
  const { replicas } = state.desired.controlPlane;
  // A Blocked step without a Machine (backup, configuration, add-ons, removal of an etcd member) also stops replacements of control planes.
  if (blockedSteps(state, operation).some(({ machine }) => machine === undefined || machines.some(({ name }) => name === machine))) {
    return undefined;
  }
  if (outdatedControlPlanes(state).size > 0 || planUploadConfig(state, controlPlaneRollout(state)) !== undefined) return undefined;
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

/** Plans the restarts and replacements of Machines that continue while the operation is Blocked and waits for a person. */
export function planWhileBlocked(state: ClusterState, operation: Operation, facts: PlanFacts | undefined): StepPlan {
  const replacements = planBesideBlocked(state, operation, facts);
  const uncordons = planUncordons(state).filter(
    ({ kind, machine }) => !state.steps.some((step) => step.kind === kind && step.machine === machine && step.state === 'Blocked'),
  );
  const start = [...planRestarts(state, operation).start, ...(state.paused === undefined ? uncordons : [])];
  if (replacements === undefined && start.length > 0) return toStepPlan(state, operation, [startAll(start)]);
  if (replacements === undefined) return waitingPlan([], 'blocked until a person decides');
  return toStepPlan(state, operation, [startAll([...start, ...replacements.start]), { ...replacements, start: [] }], facts);
}

const reason = 'it replaces a lost Machine, which does not wait for the Blocked operation';

/**
 * Plans the steps that continue while an operation is Blocked: Machines that a user wants replaced are removed, and new
 * ones take their place. Undefined: nothing continues.
 */
function planBesideBlocked(state: ClusterState, operation: Operation, facts: PlanFacts | undefined): LanePlan | undefined {
  if (state.paused !== undefined) return undefined;
  const owner = ownerOfControlPlane(state.desired);
  const isHeld = replicasToRestore(state, operation, owner) === undefined;
  const members: LanePlan = isHeld ? { start: [], waiting: [] } : replaceControlPlanes(state, operation, facts);
  const workers = state.desired.machineDeployments.flatMap((deployment) => replaceWorkers(state, operation, deployment));
  const start = [...members.start, ...workers];
  return start.length === 0 && members.waiting.length === 0 && members.needsFacts !== true ? undefined : { ...members, start, owner };
}

/** Kinds of steps that are part of replacing a control-plane Machine. */
const replacementSteps: readonly StepKind[] = ['PrepareControlPlane', 'JoinControlPlane', 'RemoveMachine', 'RemoveEtcdMember'];

/** Plans the replacement of control planes with the usual checks, which allow one change of etcd's membership at a time. */
function replaceControlPlanes(state: ClusterState, operation: Operation, facts: PlanFacts | undefined): LanePlan {
  const { start, waiting, needsFacts } = planControlPlaneLane(state, operation, facts);
  const unmade = state.machines.filter((machine) => machine.role === 'control-plane' && machine.deletion === undefined && !isMade(machine));
  return {
    start: [...unmade.map(provision), ...start.filter(({ kind }) => replacementSteps.includes(kind))],
    waiting,
    ...defined({ needsFacts }),
  };
}

/** Order in which Machines that have not joined are chosen as replacements: those closest to joining come first. */
const order: readonly MachinePhase[] = ['Bootstrapping', 'Provisioned', 'Provisioning', 'Pending'];

function replaceWorkers(state: ClusterState, operation: Operation, deployment: DesiredMachineDeployment): readonly WantedStep[] {
  const replicas = replicasToRestore(state, operation, { role: 'worker', name: deployment.name });
  if (replicas === undefined) return [];
  const own = workersOf(state.machines, deployment.name);
  const leaving = own.filter(
    (machine) => machine.deletion !== undefined && !isStuck(state, operation, machine) && !isBusyJoining(state, machine),
  );
  const outdated = outdatedWorkers(state, deployment);
  const staying = own.filter(isStaying);
  const room = Math.max(0, replicas - staying.filter(hasJoined).length);
  const coming = staying
    .filter((machine) => !hasJoined(machine) && !isStuck(state, operation, machine) && !outdated.has(machine.name))
    .toSorted((a, b) => order.indexOf(a.phase) - order.indexOf(b.phase));
  return [
    ...leaving.map(removeLeaving),
    ...coming
      .slice(0, room)
      .map((machine): WantedStep =>
        isMade(machine) ? { kind: 'JoinWorker', purpose: 'replacement', machine: machine.name, reasons: [reason] } : provision(machine),
      ),
  ];
}

function provision({ name }: Machine): WantedStep {
  return { kind: 'ProvisionMachine', purpose: 'replacement', machine: name, reasons: [reason] };
}
