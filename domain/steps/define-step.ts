import type { ClusterState } from '../state/cluster-state.ts';
import type { MachinePhase } from '../state/machine.ts';
import type { PhaseName } from '../state/phase.ts';
import type { PlannedStep } from '../state/plan-parts.ts';
import type { DoneOutcome, Step, StoppedOutcome } from '../state/step.ts';

/**
 * Everything that the planner, the cluster workflow and the CLI ask about a kind of step. `Input` is what its workflow gets besides the
 * `StepContext`, and `Result` what it adds to its report. All fields of a result are optional, because `slipway plan` predicts none.
 */
export type StepDefinition<Input = object, Result = object, Skippable = PhaseName, Workflow = string> = {
  /** Its workflow's ID after "cluster/NAME/", with "*" for the Machine's name, etcd member's ID or Helm release. */
  readonly id: string;
  /** Its workflow's type, which `workflows/all.ts` exports. */
  readonly workflow: Workflow;
  readonly shown: StepWords;
  readonly onMachine: keyof typeof machineWork;
  /** The worst interruption that it causes, apart from the workloads of ClusterResourceSets. Anything but `nothing` needs a window. */
  readonly disturbs: 'nothing' | 'Pods' | 'API';
  /** What may be gone for good afterwards. Commands ask first, and a Machine's volumes need the agreement to lose data. */
  readonly destroys: 'nothing' | 'Machine' | 'Helm release' | "etcd's data" | 'cluster';
  /** Phases that a person may skip, because no later phase needs their result. A final "*" stands for any name. */
  readonly skippable: readonly Skippable[];
  /** Its place in the plan that a user confirms. `ordered`: it must come next there. `listed`: it may run at any time. */
  readonly inPlan: 'ordered' | 'listed' | 'unlisted';
  /** How long it is assumed to take until the cluster has measured it. `orDays`: it can wait without a limit. */
  readonly takes: { readonly minutes: number; readonly orDays?: true };
  /** The Machines in its input, besides its own. Hundreds of them in every input would be too large. */
  readonly sees: 'control planes' | 'all Machines';
  /** Returns its own input. Undefined: the state lacks what it should work on, which blocks the step. */
  input(state: ClusterState, planned: PlannedStep, now: number): Input | undefined;
  /** What it changes in the cluster's state, besides the phase of its Machine. */
  readonly record: {
    started?(state: ClusterState, planned: PlannedStep, now: number): ClusterState;
    joined?(state: ClusterState): ClusterState;
    done?(state: ClusterState, step: Step, result: Result, now: number): ClusterState;
    /** Called if it is blocked or cancelled. */
    stopped?(state: ClusterState, step: Step, outcome: StoppedOutcome, now: number): ClusterState;
  };
  /** True if the running step is no longer wanted as it was started. The cluster workflow then cancels it. */
  isObsolete(state: ClusterState, step: Step): boolean;
};

/** How the CLI shows a step. No decision reads this. */
type StepWords = {
  /** Whether it adds, changes or removes something. */
  readonly mark: '+' | '~' | '-';
  readonly plan: string;
  /** Replaces `plan` in a list of one Machine's steps. */
  readonly short?: string;
  /** Its name while it runs. */
  readonly progress: string;
  /** Replaces `progress` in "the … of Machine x". */
  readonly noun?: string;
  readonly history: string;
  /** True if its reasons only explain the order, which a plan's summary shows by itself. */
  readonly isRoutine?: true;
  /** Set if a plan counts its subjects, as in "2 Machines removed". */
  readonly total?: readonly [noun: string, fate: string];
};

export type MachineWork = {
  /** The Machine's phases when the step starts and when it succeeds. */
  readonly start?: MachinePhase;
  readonly done?: MachinePhase;
  /** Set if the Machine is new. `ahead`: the step does not change the running cluster, and so need not wait for its turn. */
  readonly adds?: 'ahead' | 'in turn';
  /** Set if the Machine is out of service meanwhile. `drained`: its Pods are evicted first. */
  readonly outOfService?: 'drained' | 'at once';
};

/** What a step can do with its one Machine. */
export const machineWork = {
  nothing: {},
  provision: { start: 'Provisioning', done: 'Provisioned', adds: 'ahead' },
  /** Makes a Machine that has a Node ready for another bootstrap. */
  reset: { start: 'Provisioning', done: 'Provisioned', adds: 'ahead' },
  preparation: { adds: 'ahead' },
  bootstrap: { start: 'Bootstrapping', done: 'Running', adds: 'in turn' },
  /** A remediation that fails blocks no operation, because the next action follows. */
  remediation: { outOfService: 'at once' },
  upgrade: { outOfService: 'drained' },
  /** Kubernetes' own programs restart, and Pods keep running. */
  settings: { outOfService: 'at once' },
  /** It may reboot the host, and uncordons the Node however it ends. */
  'host update': { outOfService: 'drained' },
  removal: { start: 'Deleting', outOfService: 'drained' },
  uncordon: {},
} as const satisfies Record<string, MachineWork>;

/** Returns its argument, with the types of input, result, skippable phases and workflow inferred from it. */
export function defineStep<
  Input extends object,
  const Workflow extends string,
  const Skippable extends PhaseName = never,
  Result extends object = NoResult,
>(definition: StepDefinition<Input, Result, Skippable, Workflow>): StepDefinition<Input, Result, Skippable, Workflow> {
  return definition;
}

/** The result of a step that reports only what every step may. */
type NoResult = Pick<DoneOutcome, 'did'>;

/** For `input`: the `StepContext` is enough. */
export const noInput = (): object => ({});
