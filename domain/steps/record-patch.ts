import type { ClusterState } from '../state/cluster-state.ts';
import { openPatch } from '../state/patch.ts';
import type { Step } from '../state/step.ts';
import { changeMachine, withOperation } from '../state/update-state.ts';
import type { Machine } from '../state/machine.ts';
import { unknownRuntime } from '../rollout/host-images.ts';
import { describeRuntime } from '../../api/runtime.ts';

/** Records on the Machine that the update of its host has ended, and whether the step has uncordoned the Node. */
export function recordPatchEnd(state: ClusterState, step: Step, now: number): ClusterState {
  const last = step.phases.at(-1);
  const isUncordoned = last?.name === 'uncordon' && last.gaveUp === undefined;
  // A step that is done but has no phases was only simulated by `slipway plan`.
  const isProjected = step.state === 'Done' && last === undefined;
  const ended = changeMachine(state, step.machine, (machine) => ({ ...machine, patchEndedAt: now }));
  return isUncordoned || isProjected ? recordUncordoned(ended, step.machine) : ended;
}

export function recordImage(state: ClusterState, { kind, machine: name, brings = '', state: end }: Step): ClusterState {
  if (end === 'Blocked') return changeMachine(state, name, (machine) => ({ ...machine, failedImage: brings }));
  if (end !== 'Done') return state;
  return changeMachine(state, name, ({ failedImage: _before, ...machine }) =>
    kind === 'UpdateImage' ? { ...machine, hostImage: brings } : withRuntime(machine, brings),
  );
}

const withRuntime = ({ runtime: _before, ...machine }: Machine, runtime: string): Machine => ({
  ...machine,
  ...(runtime !== '' && { runtime }),
});

export function recordRuntimeStart(state: ClusterState, { machine: name }: Pick<Step, 'machine'>): ClusterState {
  return changeMachine(state, name, (machine) => ({ ...machine, runtime: unknownRuntime, cordonedForPatch: true }));
}

/** Records that a new Machine's host gets the manifest's runtime with its software. */
export function recordProvisionStart(state: ClusterState, { machine: name }: Pick<Step, 'machine'>): ClusterState {
  const { runtime } = state.desired;
  return runtime === undefined ? state : changeMachine(state, name, (machine) => withRuntime(machine, describeRuntime(runtime)));
}

/** Records that a host's update may cordon the Node. */
export function recordPatchStart(state: ClusterState, { machine: name }: Pick<Step, 'machine'>): ClusterState {
  return changeMachine(state, name, (machine) => ({ ...machine, cordonedForPatch: true }));
}

/** Also forgets the host's image, which is unknown until its update has succeeded. */
export function recordImageStart(state: ClusterState, { machine: name }: Pick<Step, 'machine'>): ClusterState {
  return changeMachine(state, name, ({ hostImage: _before, ...machine }) => ({ ...machine, cordonedForPatch: true }));
}

export function recordUncordoned(state: ClusterState, name: string | undefined): ClusterState {
  return changeMachine(state, name, ({ cordonedForPatch: _before, ...machine }) => machine);
}

/** Removes a Machine from the list of hosts that the current patch operation still has to update. */
export function passHost(state: ClusterState, { machine }: Pick<Step, 'machine'>): ClusterState {
  const patch = openPatch(state);
  if (patch === undefined) return state;
  return withOperation(state, { ...patch, unpatched: (patch.unpatched ?? []).filter((name) => name !== machine) });
}
