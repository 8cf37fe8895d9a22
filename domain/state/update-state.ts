import type { ClusterState } from './cluster-state.ts';
import type { Evidence } from './evidence.ts';
import type { Machine } from './machine.ts';
import type { Operation } from './operation.ts';

export function withOperation(state: ClusterState, operation: Operation): ClusterState {
  return { ...state, operations: state.operations.map((other) => (other.id === operation.id ? operation : other)) };
}

export function addMachines(state: ClusterState, machines: readonly Machine[]): ClusterState {
  return { ...state, machines: [...state.machines, ...machines] };
}

export function changeMachine(state: ClusterState, name: string | undefined, change: (machine: Machine) => Machine): ClusterState {
  return { ...state, machines: state.machines.map((machine) => (machine.name === name ? change(machine) : machine)) };
}

/** Sets an operation to Blocked. An already Blocked operation keeps its first evidence, because later failures often follow from it. */
export function blockOperation(state: ClusterState, id: string, evidence: Evidence): ClusterState {
  const operation = state.operations.find((candidate) => candidate.id === id);
  if (operation === undefined || (operation.phase !== 'Running' && operation.phase !== 'Undoing')) return state;
  return withOperation(state, { ...operation, phase: 'Blocked', evidence });
}

/** Drops pending journal entries (pauses, resumes, approvals, annotations) from the cluster state once they are saved. */
export function forgetSavedRequests(state: ClusterState, isJournaled: (id: string) => boolean): ClusterState {
  const { said } = state.rollouts ?? {};
  if (said === undefined) return state;
  const unsaved = said.unsaved.filter(({ id }) => !isJournaled(id));
  return unsaved.length === said.unsaved.length ? state : { ...state, rollouts: { ...state.rollouts, said: { ...said, unsaved } } };
}
