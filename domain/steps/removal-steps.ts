import { staysIfReady, isWellAgain } from '../signals/well-again.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { hooksOf } from '../state/machine-annotations.ts';
import type { PlannedStep } from '../state/plan-parts.ts';
import type { Step, StoppedOutcome } from '../state/step.ts';
import { defineStep } from './define-step.ts';
import { type HostFate, decideHostFate } from './host-fate.ts';
import { type DrainInput, machineInput, machineOfStep, drainInput } from './machine-inputs.ts';
import { recordUncordoned } from './record-patch.ts';
import { describeClaims } from '../state/machine-data.ts';
import type { BreakfixTicket } from '../state/breakfix.ts';
import type { Machine } from '../state/machine.ts';
import { automatic } from '../state/operation.ts';
import { defined } from '../../api/defined.ts';
import { drainPhases } from '../state/phase.ts';
import { forgetIfTooFar, keepMachine, rememberWhereFrom, takeBack } from './take-back.ts';

type RemovalInput = DrainInput &
  Pick<PlannedStep, 'data' | 'endsAfterDrain' | 'expectedMembers'> & {
    /** True if the Machine is removed only because its Node is not Ready. */
    readonly staysIfReady: boolean;
    /** What becomes of a host that has a reinstall program. Undefined: it is only cleaned. */
    readonly hostFate?: HostFate;
  };

type RemovalResult = { /** Last lines of the system journal of a Machine that is kept. */ readonly journal?: readonly string[] };

export const removeMachineStep = defineStep({
  id: 'machine/*/remove',
  workflow: 'removeMachine',
  shown: { mark: '-', plan: 'remove', progress: 'remove', history: 'remove', total: ['Machine', 'removed'], noun: 'removal' },
  onMachine: 'removal',
  disturbs: 'Pods',
  destroys: 'Machine',
  skippable: [...drainPhases, 'audit log'],
  inPlan: 'ordered',
  takes: { minutes: 5, orDays: true },
  sees: 'control planes',
  input: removalInput,
  record: {
    started: (state, planned, now) => ({
      ...state,
      machines: rememberWhereFrom(keepForData(state.machines, planned, now), planned.machine),
    }),
    // The Machine leaves the state only now, so that its address is not reused too early.
    done: (state, { machine }, { journal }: RemovalResult, now) => ({
      ...openTicket(state, machine, { now, ...defined({ journal }) }),
      machines: state.machines.filter(({ name }) => name !== machine),
    }),
    stopped: recordStoppedRemoval,
  },
  isObsolete: (state, step) => isWellAgain(state, step.machine ?? '') || hasNewHook(state, step),
});

export const uncordonNodeStep = defineStep({
  id: 'machine/*/uncordon',
  workflow: 'uncordonNode',
  shown: { mark: '~', plan: 'uncordon its Node', progress: 'uncordon', history: 'uncordon' },
  onMachine: 'uncordon',
  disturbs: 'nothing',
  destroys: 'nothing',
  skippable: [],
  inPlan: 'listed',
  takes: { minutes: 1 },
  sees: 'control planes',
  input: machineInput,
  record: { done: (state, { machine }) => recordUncordoned(state, machine) },
  isObsolete: () => false,
});

export const removeEtcdMemberStep = defineStep({
  id: 'etcd-member/*/remove',
  workflow: 'removeEtcdMember',
  shown: { mark: '-', plan: 'remove an etcd member without a Machine', progress: 'remove etcd member', history: 'remove etcd member' },
  onMachine: 'nothing',
  disturbs: 'nothing',
  destroys: 'nothing',
  skippable: [],
  inPlan: 'listed',
  takes: { minutes: 1 },
  sees: 'control planes',
  input: (_state, { member, expectedMembers = [] }) => (member === undefined ? undefined : { member, expectedMembers }),
  record: {},
  isObsolete: () => false,
});

function removalInput(state: ClusterState, planned: PlannedStep, now: number): RemovalInput | undefined {
  const input = drainInput(state, planned);
  if (input === undefined) return undefined;
  const { data, endsAfterDrain, expectedMembers } = planned;
  const hostFate = decideHostFate(state, planned, now);
  return { ...input, staysIfReady: staysIfReady(state, input.machine), ...defined({ data, endsAfterDrain, expectedMembers, hostFate }) };
}

function recordStoppedRemoval(state: ClusterState, step: Step, outcome: StoppedOutcome, now: number): ClusterState {
  const stopped = { ...state, machines: forgetIfTooFar(state.machines, step) };
  if (outcome.kind === 'blocked' || outcome.reasons === undefined) return stopped;
  if (outcome.drained === true) {
    return { ...stopped, machines: stopped.machines.map((each) => (each.name === step.machine ? { ...each, drained: true } : each)) };
  }
  // A Machine whose removal was postponed returns to service meanwhile, because it may be the only healthy Machine.
  const back = { ...state, machines: takeBack(state.machines, { names: [step.machine], now, postponed: outcome.recovered !== true }) };
  return outcome.recovered === true ? keepMachine(back, step.machine ?? '', now) : back;
}

/** True if a Machine has got a pre-terminate hook since its removal started. The planner then restarts the removal, to end after the drain. */
function hasNewHook(state: ClusterState, step: Step): boolean {
  const machine = step.endsAfterDrain === true ? undefined : machineOfStep(state, step);
  return machine !== undefined && machine.deletion?.keep !== true && hooksOf(state, machine, 'pre-terminate').length > 0;
}

/** Turns a Machine's removal into a breakfix if the planner has found data on it that must be kept. */
function keepForData(machines: readonly Machine[], { machine: name, data }: PlannedStep, now: number): readonly Machine[] {
  if (data?.kept === undefined) return machines;
  const holds = `it holds the data of ${describeClaims(data.kept)}`;
  return machines.map((machine) => {
    const { deletion = { actor: automatic, at: now } } = machine;
    if (machine.name !== name || deletion.keep === true) return machine;
    const reason = deletion.reason === undefined ? holds : `${deletion.reason}; ${holds}`;
    return { ...machine, deletion: { ...deletion, reason, keep: true } };
  });
}

/** Records a breakfix ticket after a removal that has kept the Machine's infrastructure for a person to examine. */
function openTicket(
  state: ClusterState,
  name: string | undefined,
  { journal, now }: { readonly journal?: readonly string[]; readonly now: number },
): ClusterState {
  const machine = state.machines.find((each) => each.name === name);
  if (machine?.deletion?.keep !== true) return state;
  const { actor, reason = 'it is unhealthy' } = machine.deletion;
  const ticket: BreakfixTicket = { machine, since: now, actor, reason, ...(journal === undefined ? {} : { journal }) };
  return { ...state, breakfix: [...(state.breakfix ?? []), ticket] };
}
