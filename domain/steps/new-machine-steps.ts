import type { ClusterState } from '../state/cluster-state.ts';
import { hasPrepared } from '../state/plan-parts.ts';
import { isGivenUp } from '../state/remediation.ts';
import type { Step } from '../state/step.ts';
import { defineStep } from './define-step.ts';
import { isLeaving, newMachineInput } from './machine-inputs.ts';
import { recordProvisionStart } from './record-patch.ts';

/** Steps that make a Machine and its Node. */

export const provisionMachineStep = defineStep({
  id: 'machine/*/provision',
  workflow: 'provisionMachine',
  shown: { mark: '+', plan: 'provision', progress: 'provision', history: 'provision', isRoutine: true, total: ['Machine', 'made'] },
  onMachine: 'provision',
  disturbs: 'nothing',
  destroys: 'nothing',
  skippable: ['add-on images'],
  inPlan: 'unlisted',
  takes: { minutes: 5 },
  sees: 'control planes',
  input: newMachineInput,
  record: { started: recordProvisionStart },
  isObsolete: isAbandoned,
});

export const initControlPlaneStep = defineStep({
  id: 'machine/*/init',
  workflow: 'initControlPlane',
  shown: { mark: '+', plan: 'kubeadm init', progress: 'init', history: 'init', isRoutine: true },
  onMachine: 'bootstrap',
  disturbs: 'nothing',
  destroys: 'nothing',
  skippable: ['add-on images', 'Node ready'],
  inPlan: 'listed',
  takes: { minutes: 5 },
  sees: 'control planes',
  input: newMachineInput,
  record: {},
  isObsolete: () => false,
});

/** The part of a join that does not change etcd's membership. */
export const prepareControlPlaneStep = defineStep({
  id: 'machine/*/prepare',
  workflow: 'prepareControlPlane',
  shown: {
    mark: '+',
    plan: 'prepare to join the control plane',
    progress: 'prepare',
    history: 'prepare',
    isRoutine: true,
    short: 'prepare',
  },
  onMachine: 'preparation',
  disturbs: 'nothing',
  destroys: 'nothing',
  skippable: ['add-on images'],
  inPlan: 'unlisted',
  takes: { minutes: 0 },
  sees: 'control planes',
  input: newMachineInput,
  record: {},
  isObsolete: isAbandoned,
});

export const joinControlPlaneStep = defineStep({
  id: 'machine/*/join',
  workflow: 'joinMachine',
  shown: { mark: '+', plan: 'join the control plane', progress: 'join', history: 'join', isRoutine: true },
  onMachine: 'bootstrap',
  disturbs: 'nothing',
  destroys: 'nothing',
  skippable: ['add-on images', 'flannel images', 'Node ready'],
  inPlan: 'listed',
  takes: { minutes: 5 },
  sees: 'control planes',
  input: (state, planned) => {
    const input = newMachineInput(state, planned);
    return input && { ...input, prepared: hasPrepared(state, input.machine) };
  },
  record: {},
  isObsolete: isAbandoned,
});

export const joinWorkerStep = defineStep({
  id: 'machine/*/join',
  workflow: 'joinMachine',
  shown: { mark: '+', plan: 'join', progress: 'join', history: 'join', isRoutine: true },
  onMachine: 'bootstrap',
  disturbs: 'nothing',
  destroys: 'nothing',
  skippable: ['add-on images', 'flannel images', 'Node ready'],
  inPlan: 'listed',
  takes: { minutes: 5 },
  sees: 'control planes',
  input: newMachineInput,
  record: {},
  isObsolete: isAbandoned,
});

/** True if a remediation has given up on the step's Machine. The joins of other Machines that are to be removed may finish. */
function isAbandoned(state: ClusterState, step: Step): boolean {
  return isGivenUp(state, step.machine ?? '') && isLeaving(state, step);
}
