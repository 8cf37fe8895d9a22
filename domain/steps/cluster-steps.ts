import { defineStep, noInput } from './define-step.ts';
import { isProtected } from '../../api/annotations.ts';
import { explainProtection } from '../loss/decide-deletion.ts';
import { defined } from '../../api/defined.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { withHealth } from '../state/forget-health.ts';
import { isOpen } from '../state/operation.ts';
import type { Step } from '../state/step.ts';
import { withOperation } from '../state/update-state.ts';

/** Steps that begin, maintain and end a cluster. */

export const ensureInfrastructureStep = defineStep({
  id: 'infrastructure',
  workflow: 'ensureInfrastructure',
  shown: { mark: '+', plan: 'prepare network, endpoint and keys', progress: 'infrastructure', history: 'create', isRoutine: true },
  onMachine: 'nothing',
  disturbs: 'nothing',
  destroys: 'nothing',
  skippable: [],
  inPlan: 'listed',
  takes: { minutes: 1 },
  sees: 'control planes',
  input: noInput,
  record: { done: (state) => ({ ...state, infrastructureReady: true }) },
  isObsolete: () => false,
});

export const renewCertificatesStep = defineStep({
  id: 'renew-certificates',
  workflow: 'renewCertificates',
  shown: { mark: '~', plan: "renew the control plane's certificates", progress: 'renew certificates', history: 'renew certificates' },
  onMachine: 'nothing',
  disturbs: 'API',
  destroys: 'nothing',
  skippable: [],
  inPlan: 'listed',
  takes: { minutes: 15 },
  sees: 'all Machines',
  input: noInput,
  record: { done: recordRenewal },
  isObsolete: () => false,
});

export const defragmentEtcdStep = defineStep({
  id: 'defragment-etcd',
  workflow: 'defragmentEtcd',
  shown: { mark: '~', plan: 'compact and defragment etcd', progress: 'defragment etcd', history: 'defragment etcd' },
  onMachine: 'nothing',
  disturbs: 'API',
  destroys: 'nothing',
  skippable: [],
  inPlan: 'listed',
  takes: { minutes: 5 },
  sees: 'control planes',
  input: noInput,
  record: { done: recordDefragmentation },
  isObsolete: () => false,
});

type UndoResult = { /** Why the cluster must stay. */ readonly kept?: string };

export const prepareUndoStep = defineStep({
  id: 'prepare-undo',
  workflow: 'prepareUndo',
  shown: { mark: '+', plan: 'look for data, and take a last backup', progress: 'last backup', history: 'back up' },
  onMachine: 'nothing',
  disturbs: 'nothing',
  // The deletion follows at once.
  destroys: 'cluster',
  skippable: [],
  inPlan: 'unlisted',
  takes: { minutes: 1 },
  sees: 'control planes',
  input: noInput,
  record: { done: recordPreparedUndo },
  isObsolete: () => false,
});

/** Begins the deletion, or leaves the create Blocked as without --on-failure. */
function recordPreparedUndo(state: ClusterState, step: Step, { kept }: UndoResult): ClusterState {
  const operation = state.operations.find(({ id, phase }) => id === step.operation && phase === 'Undoing');
  if (operation === undefined) return state;
  const reason = kept ?? (isProtected(state.desired.metadata) ? explainProtection(state) : undefined);
  if (reason === undefined) return { ...state, phase: 'Deleting' };
  const evidence = operation.evidence && { ...operation.evidence, message: `${operation.evidence.message}\nIt is not undone: ${reason}` };
  // A later undo of this cluster has to look again.
  const steps = state.steps.filter(({ id }) => id !== step.id);
  return withOperation({ ...state, steps }, { ...operation, phase: 'Blocked', onFailure: 'block', ...defined({ evidence }) });
}

export const deleteClusterStep = defineStep({
  id: 'delete',
  workflow: 'deleteCluster',
  shown: { mark: '-', plan: 'delete everything', progress: 'delete', history: 'delete' },
  onMachine: 'nothing',
  disturbs: 'API',
  destroys: 'cluster',
  skippable: [],
  inPlan: 'listed',
  takes: { minutes: 5 },
  sees: 'control planes',
  input: ({ recovery }) => ({ isRecovery: recovery !== undefined }),
  record: {},
  isObsolete: () => false,
});

export const releaseClusterStep = defineStep({
  id: 'release',
  workflow: 'releaseCluster',
  shown: { mark: '-', plan: "forget the cluster's keys and hosts", progress: 'release', history: 'release' },
  onMachine: 'nothing',
  disturbs: 'nothing',
  // The cluster keeps running, but Slipway loses it for good.
  destroys: 'cluster',
  skippable: [],
  inPlan: 'listed',
  takes: { minutes: 1 },
  sees: 'control planes',
  input: noInput,
  record: {},
  isObsolete: () => false,
});

type RenewalResult = { /** Names of the Machines that got new certificates. */ readonly renewed?: readonly string[] };

type DefragmentationResult = { /** Size of the largest database afterwards. */ readonly etcdBytes?: number };

/** Ends a renewal, and removes the findings of the health watch that it has made obsolete. */
function recordRenewal(state: ClusterState, step: Step, { renewed = [] }: RenewalResult, now: number): ClusterState {
  const machines = state.machines.map((machine) => (renewed.includes(machine.name) ? { ...machine, renewedAt: now } : machine));
  // The API servers have become ready, so etcd has its quorum.
  const { expiring, quorumLost: _before, ...health } = state.health ?? { lost: [] };
  const certificates = expiring?.certificates.filter(({ kind }) => kind === 'authority') ?? [];
  const left = expiring === undefined || certificates.length === 0 ? {} : { expiring: { ...expiring, certificates } };
  return endOperation(withHealth({ ...state, machines }, { ...health, ...left }), step, now);
}

function recordDefragmentation(state: ClusterState, step: Step, { etcdBytes }: DefragmentationResult, now: number): ClusterState {
  const { etcdSpace: _before, ...health } = state.health ?? { lost: [] };
  return endOperation(withHealth({ ...state, ...defined({ defragmentedBytes: etcdBytes }) }, health), step, now);
}

function endOperation(state: ClusterState, step: Step, now: number): ClusterState {
  const operation = state.operations.find((each) => each.id === step.operation && isOpen(each));
  return operation === undefined ? state : withOperation(state, { ...operation, phase: 'Succeeded', endedAt: now });
}
