import type { HostImage } from '../../api/desired-cluster.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { isMaintenanceStep } from '../state/maintenance.ts';
import { findOwner } from '../state/owner.ts';
import { drainPhases } from '../state/phase.ts';
import { runningSteps } from '../state/plan-parts.ts';
import type { Step } from '../state/step.ts';
import { defineStep } from './define-step.ts';
import { drainInput, isLeaving, machineOfStep, machineInput } from './machine-inputs.ts';
import { recordImage, recordImageStart, recordPatchEnd, passHost, recordPatchStart, recordRuntimeStart } from './record-patch.ts';
import { recordUpgradeStarted, recordConfigured, recordSettingsStopped, recordUpgradeStopped, recordUpgraded } from './record-upgrade.ts';
import { isOff } from '../state/lost-machines.ts';
import { isStaying } from '../state/machine.ts';
import { machinesToPatch, openPatch } from '../state/patch.ts';
import { planUpgrade } from '../rollout/upgrade-way.ts';
import { probesToCure } from '../signals/signals.ts';
import { recordRestart, recordRestartOfLeaving } from '../state/record-remediation.ts';
import { describeRuntime } from '../../api/runtime.ts';

/** Steps that work on a Machine which stays. */

type RestartResult = { /** Why the Machine is still unhealthy. */ readonly notHelped?: string };

export const restartMachineStep = defineStep({
  id: 'machine/*/repair',
  workflow: 'restartMachine',
  shown: { mark: '~', plan: 'restart', progress: 'restart', history: 'restart' },
  onMachine: 'remediation',
  disturbs: 'Pods',
  destroys: 'nothing',
  skippable: [],
  inPlan: 'listed',
  takes: { minutes: 5 },
  sees: 'control planes',
  input: (state, planned) => {
    const { machine } = planned;
    if (machine === undefined) return undefined;
    return { machine, probes: probesToCure(state, machine), onlyStarts: isOff(state, machine) && isWorkedOn(state, machine) };
  },
  record: {
    started: recordRestartOfLeaving,
    done: (state, step, result: RestartResult, now) => recordRestart(state, step, { ...result, kind: 'done' }, now),
    stopped: recordRestart,
  },
  isObsolete: (state, step) => isLeaving(state, step) && machineOfStep(state, step)?.restartedToLeaveAt === undefined,
});

/** True if a restart would interrupt a running step: one on this Machine, a renewal of certificates, or a defragmentation. */
function isWorkedOn(state: ClusterState, machine: string): boolean {
  return runningSteps(state).some((step) => step.kind !== 'RestartMachine' && (step.machine === machine || isMaintenanceStep(step)));
}

export const upgradeMachineStep = defineStep({
  id: 'machine/*/upgrade',
  workflow: 'upgradeMachine',
  shown: { mark: '~', plan: 'upgrade in place', progress: 'upgrade', history: 'upgrade', total: ['Machine', 'upgraded in place'] },
  onMachine: 'upgrade',
  disturbs: 'API',
  destroys: 'nothing',
  skippable: [...drainPhases, 'flannel images', 'Node ready'],
  inPlan: 'listed',
  takes: { minutes: 15, orDays: true },
  sees: 'control planes',
  input: (state, planned) => {
    const [input, upgrading] = [drainInput(state, planned), machineOfStep(state, planned)?.upgrading];
    return input && upgrading && { ...input, upgrading };
  },
  record: {
    started: recordUpgradeStarted,
    done: (state, step, _result, now) => recordUpgraded(state, step, now),
    stopped: recordUpgradeStopped,
  },
  isObsolete: (state, step) => {
    const machine = machineOfStep(state, step);
    return machine !== undefined && (!isStaying(machine) || planUpgrade(state, machine)?.upgrade?.template !== machine.upgrading?.template);
  },
});

export const configureMachineStep = defineStep({
  id: 'machine/*/settings',
  workflow: 'configureMachine',
  shown: {
    mark: '~',
    plan: 'change settings in place',
    progress: 'change settings',
    noun: 'change of settings',
    history: 'configure',
    total: ['Machine', 'changed in place'],
  },
  onMachine: 'settings',
  disturbs: 'API',
  destroys: 'nothing',
  skippable: ['Node ready'],
  inPlan: 'listed',
  takes: { minutes: 5 },
  sees: 'control planes',
  input: (state, planned) => {
    const [input, changed] = [machineInput(state, planned), machineOfStep(state, planned)?.upgrading?.settings?.changed];
    return input && changed && { ...input, changed };
  },
  record: {
    started: recordUpgradeStarted,
    done: (state, step, _result, now) => recordConfigured(state, step, now),
    stopped: recordSettingsStopped,
  },
  isObsolete: isLeaving,
});

export const patchMachineStep = defineStep({
  id: 'machine/*/patch',
  workflow: 'patchMachine',
  shown: { mark: '~', plan: 'if it has updates: drain, update, reboot if required, uncordon', progress: 'patch', history: 'patch' },
  onMachine: 'host update',
  disturbs: 'API',
  destroys: 'nothing',
  skippable: drainPhases,
  inPlan: 'listed',
  takes: { minutes: 15, orDays: true },
  sees: 'control planes',
  input: drainInput,
  record: {
    started: recordPatchStart,
    done: (state, step, _result, now) => passHost(recordPatchEnd(state, step, now), step),
    stopped: (state, step, _outcome, now) => recordPatchEnd(state, step, now),
  },
  isObsolete: (state, { machine }) => {
    const patch = openPatch(state);
    return patch === undefined || !machinesToPatch(state, patch).some(({ name }) => name === machine);
  },
});

export const updateImageStep = defineStep({
  id: 'machine/*/image',
  workflow: 'updateImage',
  shown: {
    mark: '~',
    plan: 'drain, boot the new image once, keep it if the Node is Ready',
    progress: 'update image',
    history: 'update image',
  },
  onMachine: 'host update',
  disturbs: 'API',
  destroys: 'nothing',
  skippable: drainPhases,
  inPlan: 'listed',
  takes: { minutes: 15, orDays: true },
  sees: 'control planes',
  input: (state, planned) => {
    const [input, image] = [drainInput(state, planned), wantedImage(state, planned)];
    return input && image && { ...input, image };
  },
  record: {
    started: recordImageStart,
    done: (state, step, _result, now) => recordImage(recordPatchEnd(state, step, now), step),
    stopped: (state, step, _outcome, now) => recordImage(recordPatchEnd(state, step, now), step),
  },
  isObsolete: (state, step) => isLeaving(state, step) || wantedImage(state, step)?.commit !== step.brings,
});

export const updateRuntimeStep = defineStep({
  id: 'machine/*/runtime',
  workflow: 'updateRuntime',
  shown: { mark: '~', plan: 'drain, change the runtime, restart all containers', progress: 'update runtime', history: 'update runtime' },
  onMachine: 'host update',
  disturbs: 'API',
  destroys: 'nothing',
  skippable: drainPhases,
  inPlan: 'listed',
  takes: { minutes: 5, orDays: true },
  sees: 'control planes',
  input: drainInput,
  record: {
    started: recordRuntimeStart,
    done: (state, step, _result, now) => recordImage(recordPatchEnd(state, step, now), step),
    stopped: (state, step, _outcome, now) => recordImage(recordPatchEnd(state, step, now), step),
  },
  isObsolete: (state, step) => isLeaving(state, step) || describeRuntime(state.desired.runtime) !== step.brings,
});

function wantedImage(state: ClusterState, step: Pick<Step, 'machine'>): HostImage | undefined {
  const machine = machineOfStep(state, step);
  return machine && findOwner(state.desired, machine)?.hostImage;
}
