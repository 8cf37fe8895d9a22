import type { ClusterState } from './cluster-state.ts';
import { once } from './once.ts';
import { followsSpecification, hasStage, onlyOperationOf, isRollout, operationKind } from './operation-kinds.ts';
import { isOpen, isUnfinished, type Operation } from './operation.ts';
import { ownerOfControlPlane, ownerOf, type Owner } from './owner.ts';
import { includesOwner, touchesOwner } from './scope.ts';
import { runningSteps, type PlannedStep, isSameWork } from './plan-parts.ts';
import type { Step } from './step.ts';
import type { Machine } from './machine.ts';

/** Returns the operations whose goal is not reached yet. Leaves out host patches and maintenance. */
export function unfinishedOperations({ operations }: Pick<ClusterState, 'operations'>): readonly Operation[] {
  return operations.filter((operation) => isUnfinished(operation) && followsSpecification(operation));
}

/** Returns the operations that the planner plans steps for: all unfinished ones, including host patches and maintenance. */
export function plannedOperations({ operations }: Pick<ClusterState, 'operations'>): readonly Operation[] {
  return operations.filter(isUnfinished);
}

/** Returns the operation of `slipway release`, if the cluster has one. */
export function findClusterRelease({ operations }: Pick<ClusterState, 'operations'>): Operation | undefined {
  return operations.find((operation) => hasStage(operation, 'release'));
}

/** Returns the operations to show to a user: all open ones, else the newest. */
export function operationsToTell(state: Pick<ClusterState, 'operations'>): readonly Operation[] {
  const open = state.operations.filter(isOpen);
  return open.length > 0 ? open : state.operations.slice(-1);
}

/**
 * Returns the newest unfinished operation on a control plane or MachineDeployment, if any. Operations that change only single Machines have
 * lower priority, unless the other one was cancelled.
 */
export function operationOfOwner(state: Pick<ClusterState, 'operations'>, owner: Owner): Operation | undefined {
  const unfinished = unfinishedOperations(state);
  const whole = unfinished.findLast(({ scope }) => includesOwner(scope, owner));
  const ofMachines = unfinished.filter(({ scope }) => touchesOwner(scope, owner) && !includesOwner(scope, owner));
  return isCancelledChange(whole) ? (ofMachines.findLast(isOpen) ?? whole) : (whole ?? ofMachines.at(-1));
}

/**
 * Returns the cancelled operation that holds an owner's rollout, or the removal of its surplus Machines. Remediations and scaling run beside
 * it and leave its work alone.
 */
export function cancelOf(
  state: Pick<ClusterState, 'operations'>,
  owner: Owner,
  work: 'rollout' | 'surplus' = 'rollout',
): Operation | undefined {
  const own = unfinishedOperations(state).filter(({ scope }) => includesOwner(scope, owner));
  const newest = (work === 'rollout' ? own.findLast(isRollout) : undefined) ?? own.at(-1);
  return isCancelledChange(newest) ? newest : undefined;
}

function isCancelledChange(operation: Operation | undefined): boolean {
  return operation?.phase === 'Cancelled' && operationKind(operation).scope === 'owners';
}

/** Returns when the newest operation on an owner began (epoch milliseconds), whatever its result. */
export function lastChange({ operations, createdAt }: Pick<ClusterState, 'operations' | 'createdAt'>, owner: Owner): number {
  return operations.findLast(({ scope }) => touchesOwner(scope, owner))?.startedAt ?? createdAt;
}

export const machinesByName = once((machines: readonly Machine[]) => new Map(machines.map((machine) => [machine.name, machine])));

const blockedSteps = once((steps: readonly Step[]) => steps.filter((step) => step.state === 'Blocked'));

/** Returns the control plane or MachineDeployment that a step belongs to. Steps for the whole cluster belong to the control plane. */
export function ownerOfStep(
  { machines, desired }: Pick<ClusterState, 'machines' | 'desired'>,
  { machine: name }: Pick<Step, 'machine'>,
): Owner {
  const machine = name === undefined ? undefined : machinesByName(machines).get(name);
  return machine === undefined ? ownerOfControlPlane(desired) : ownerOf(machine);
}

/**
 * Returns the operation that a planned step would belong to. A Blocked step stays with its Blocked operation, which
 * waits for a person's decision.
 */
export function operationOfStep(state: ClusterState, planned: PlannedStep): Operation | undefined {
  const before = blockedSteps(state.steps).find((step) => isSameWork(step, planned));
  const blocked = unfinishedOperations(state).find((operation) => operation.id === before?.operation && operation.phase === 'Blocked');
  return blocked ?? operationOfOwner(state, ownerOfStep(state, planned));
}

/** Returns the operation that started the step, or else the operation that has taken over its work. */
export function operationServedBy(state: ClusterState, step: Step): Operation | undefined {
  const own = plannedOperations(state).find(({ id }) => id === step.operation);
  return staysWithOperation(step) ? own : (own ?? operationOfOwner(state, ownerOfStep(state, step)));
}

/** Returns the running steps that an operation is responsible for. */
export function runningStepsOf(state: ClusterState, operation: Operation): readonly Step[] {
  return runningSteps(state).filter(
    (step) => (staysWithOperation(step) ? step.operation : operationOfOwner(state, ownerOfStep(state, step))?.id) === operation.id,
  );
}

/** True for the steps of host patches and maintenance, which no other operation takes over. */
export function staysWithOperation({ kind }: Step): boolean {
  return onlyOperationOf(kind) !== undefined;
}
