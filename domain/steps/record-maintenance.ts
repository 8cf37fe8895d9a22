import { defined } from '../../api/defined.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { withHealth } from '../state/forget-health.ts';
import { isOpen } from '../state/operation.ts';
import type { Step } from '../state/step.ts';
import { withOperation } from '../state/update-state.ts';

type RenewalResult = { /** Names of the Machines that got new certificates. */ readonly renewed?: readonly string[] };

type DefragmentationResult = { /** Size of the largest database afterwards. */ readonly etcdBytes?: number };

/** Ends a renewal, and removes the findings of the health watch that it has made obsolete. */
export function recordRenewal(state: ClusterState, step: Step, { renewed = [] }: RenewalResult, now: number): ClusterState {
  const machines = state.machines.map((machine) => (renewed.includes(machine.name) ? { ...machine, renewedAt: now } : machine));
  // The API servers have become ready, so etcd has its quorum.
  const { expiring, quorumLost: _before, ...health } = state.health ?? { lost: [] };
  const certificates = expiring?.certificates.filter(({ kind }) => kind === 'authority') ?? [];
  const left = expiring === undefined || certificates.length === 0 ? {} : { expiring: { ...expiring, certificates } };
  return endOperation(withHealth({ ...state, machines }, { ...health, ...left }), step, now);
}

export function recordDefragmentation(state: ClusterState, step: Step, { etcdBytes }: DefragmentationResult, now: number): ClusterState {
  const { etcdSpace: _before, ...health } = state.health ?? { lost: [] };
  return endOperation(withHealth({ ...state, ...defined({ defragmentedBytes: etcdBytes }) }, health), step, now);
}

function endOperation(state: ClusterState, step: Step, now: number): ClusterState {
  const operation = state.operations.find((each) => each.id === step.operation && isOpen(each));
  return operation === undefined ? state : withOperation(state, { ...operation, phase: 'Succeeded', endedAt: now });
}
