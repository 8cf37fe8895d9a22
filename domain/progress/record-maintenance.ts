import { defined } from '../../api/defined.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { withHealth } from '../state/forget-health.ts';
import { isOpen } from '../state/operation.ts';
import type { Step, StepOutcome } from '../state/step.ts';
import { withOperation } from '../state/update-state.ts';

type Done = Extract<StepOutcome, { kind: 'done' }>;

/** Ends the maintenance whose step is done, and removes the findings of the health watch that the step has made obsolete. */
export function recordMaintenance(state: ClusterState, step: Step, done: Done, now: number): ClusterState {
  const recorded = step.kind === 'RenewCertificates' ? recordRenewal(state, done, now) : recordDefragmentation(state, done);
  const operation = state.operations.find((each) => each.id === step.operation && isOpen(each));
  return operation === undefined ? recorded : withOperation(recorded, { ...operation, phase: 'Succeeded', endedAt: now });
}

function recordRenewal(state: ClusterState, { renewed = [] }: Done, now: number): ClusterState {
  const machines = state.machines.map((machine) => (renewed.includes(machine.name) ? { ...machine, renewedAt: now } : machine));
  // The API servers have become ready, so etcd has its quorum.
  const { expiring, quorumLost: _before, ...health } = state.health ?? { lost: [] };
  const certificates = expiring?.certificates.filter(({ kind }) => kind === 'authority') ?? [];
  const left = expiring === undefined || certificates.length === 0 ? {} : { expiring: { ...expiring, certificates } };
  return withHealth({ ...state, machines }, { ...health, ...left });
}

function recordDefragmentation(state: ClusterState, { etcdBytes }: Done): ClusterState {
  const { etcdSpace: _before, ...health } = state.health ?? { lost: [] };
  return withHealth({ ...state, ...defined({ defragmentedBytes: etcdBytes }) }, health);
}
