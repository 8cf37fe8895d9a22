import { forgetRestoredClaims } from '../state/former-claims.ts';
import type { HeldData } from '../state/observation.ts';
import { recordWebhooksAside } from '../recovery/webhooks/put-back.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Recovery } from '../state/recovery.ts';
import type { Step } from '../state/step.ts';
import { withOperation } from '../state/update-state.ts';
import { defineStep, noInput } from './define-step.ts';
import { newMachineInput, isLeaving } from './machine-inputs.ts';
import { defined } from '../../api/defined.ts';
import { versionToRehearse } from '../rollout/rehearsal.ts';

/** Steps that take or restore a backup. */

type BackupResult = { /** ID of the backup. */ readonly backup?: string };

export const takeBackupStep = defineStep({
  id: 'backup-before-rollout',
  workflow: 'takeBackup',
  shown: { mark: '+', plan: 'take a backup', progress: 'backup', history: 'back up' },
  onMachine: 'nothing',
  disturbs: 'nothing',
  destroys: 'nothing',
  skippable: ['backup', 'rehearsal'],
  inPlan: 'listed',
  takes: { minutes: 1, orDays: true },
  sees: 'control planes',
  input: (state) => defined({ rehearse: versionToRehearse(state) }),
  record: { done: recordBackup },
  isObsolete: () => false,
});

export const stopControlPlaneStep = defineStep({
  id: 'stop-control-plane',
  workflow: 'stopControlPlane',
  shown: { mark: '-', plan: 'stop the remains of the old control plane', progress: 'stop the old control plane', history: 'stop' },
  onMachine: 'nothing',
  disturbs: 'API',
  destroys: 'nothing',
  skippable: [],
  inPlan: 'listed',
  takes: { minutes: 1 },
  sees: 'control planes',
  input: ({ recovery }) => recovery && { recovery },
  record: { done: (state) => withRecovery(state, { stopped: true }) },
  isObsolete: () => false,
});

export const resetMachineStep = defineStep({
  id: 'machine/*/reset',
  workflow: 'resetMachine',
  shown: { mark: '~', plan: "stop Kubernetes, and set etcd's data aside", progress: 'reset', history: 'reset' },
  onMachine: 'reset',
  disturbs: 'API',
  destroys: 'nothing',
  skippable: ['add-on images'],
  inPlan: 'listed',
  takes: { minutes: 5 },
  sees: 'control planes',
  input: (state, planned) => {
    const input = newMachineInput(state, planned);
    const reused = input && state.recovery?.reused?.[input.machine];
    return input && reused && { ...input, ...reused };
  },
  record: {},
  isObsolete: isLeaving,
});

export const restoreControlPlaneStep = defineStep({
  id: 'machine/*/restore',
  workflow: 'restoreControlPlane',
  shown: { mark: '+', plan: 'restore the control plane from the backup', progress: 'restore', history: 'restore' },
  onMachine: 'bootstrap',
  disturbs: 'API',
  destroys: "etcd's data",
  skippable: ['add-on images', 'kubeconfigs', 'uncordon', 'flannel version', 'flannel images', 'flannel', 'Node ready'],
  inPlan: 'listed',
  takes: { minutes: 5 },
  sees: 'all Machines',
  input: (state, planned) => {
    const input = newMachineInput(state, planned);
    // Control planes are left out: they cannot return from breakfix, and cannot register again without their own API server.
    const workersInBreakfix = state.breakfix?.map(({ machine }) => machine).filter(({ role }) => role === 'worker');
    return input && state.recovery && { ...input, recovery: state.recovery, ...defined({ workersInBreakfix }) };
  },
  record: {
    started: (state) => recordWebhooksAside(state, true),
    joined: recordRestored,
    done: (state, _step, { webhooksAside = false, data }: { readonly webhooksAside?: boolean; readonly data?: readonly HeldData[] }) =>
      recordWebhooksAside(recordRestored(data === undefined ? state : forgetRestoredClaims(state, data)), webhooksAside),
  },
  isObsolete: () => false,
});

export const removeFormerDataStep = defineStep({
  id: 'remove-former-data',
  workflow: 'removeFormerData',
  shown: { mark: '-', plan: "remove etcd's former data", progress: "remove etcd's former data", history: 'remove former data' },
  onMachine: 'nothing',
  disturbs: 'nothing',
  destroys: "etcd's data",
  skippable: [],
  inPlan: 'listed',
  takes: { minutes: 1 },
  sees: 'control planes',
  input: noInput,
  record: { done: (state) => withRecovery(state, { cleaned: true }) },
  isObsolete: () => false,
});

/** Stores the backup's ID in the operation, so that the error message can name the backup when an undo is no longer possible. */
function recordBackup(state: ClusterState, step: Step, { backup }: BackupResult): ClusterState {
  const operation = state.operations.find(({ id }) => id === step.operation);
  return backup === undefined || operation === undefined ? state : withOperation(state, { ...operation, snapshot: backup });
}

/** Records that the API server answers with the backup's data. */
function recordRestored(state: ClusterState): ClusterState {
  return withRecovery(state, { restored: true });
}

function withRecovery(state: ClusterState, progress: Partial<Recovery>): ClusterState {
  return state.recovery === undefined ? state : { ...state, recovery: { ...state.recovery, ...progress } };
}
