import type { ClusterState } from '../state/cluster-state.ts';
import { openPatch } from '../state/patch.ts';
import type { Step, StepOutcome, StepReport } from '../state/step.ts';
import { changeMachine, withOperation } from '../state/update-state.ts';
import { defined } from '../../api/defined.ts';

/** Records on the Machine that the update of its host has ended, and whether the step has uncordoned the Node. */
export function recordPatchEnd(state: ClusterState, step: Step, { outcome, phases }: StepReport, now: number): ClusterState {
  if (outcome.kind === 'waiting') return state;
  const last = phases.at(-1);
  const isUncordoned = last?.name === 'uncordon' && last.gaveUp === undefined;
  // A step that is done but has no phases was only simulated by `slipway plan`.
  const isProjected = outcome.kind === 'done' && last === undefined;
  const ended = changeMachine(state, step.machine, (machine) => ({ ...machine, patchEndedAt: now }));
  const recorded = isUncordoned || isProjected ? recordUncordoned(ended, step.machine) : ended;
  if (step.kind === 'UpdateImage') return recordImage(recorded, step, outcome);
  return outcome.kind === 'done' ? passHost(recorded, step) : recorded;
}

function recordImage(state: ClusterState, { machine: name, brings = '' }: Step, { kind }: StepOutcome): ClusterState {
  if (kind === 'blocked') return changeMachine(state, name, (machine) => ({ ...machine, failedImage: brings }));
  return kind === 'done'
    ? changeMachine(state, name, ({ failedImage: _before, ...machine }) => ({ ...machine, hostImage: brings }))
    : state;
}

/** Records that a host's update may cordon the Node. A host's image counts as unknown until its update has succeeded. */
export function recordPatchStart(state: ClusterState, { kind, machine: name }: Pick<Step, 'kind' | 'machine'>): ClusterState {
  return changeMachine(state, name, ({ hostImage, ...machine }) => ({
    ...machine,
    ...(kind !== 'UpdateImage' && defined({ hostImage })),
    cordonedForPatch: true,
  }));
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
