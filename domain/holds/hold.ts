import type { ClusterState } from '../state/cluster-state.ts';
import { type DatedWait, type Wait, type WaitCause, type WindowWait, heldMachines } from '../state/wait.ts';
import type { Estimate } from '../progress/durations.ts';
import type { ExplainedWait } from './explained-wait.ts';
import { type Machine, isUntouched } from '../state/machine.ts';
import type { Operation } from '../state/operation.ts';
import { type Owner, describeOwner } from '../state/owner.ts';
import type { PlanFacts } from './facts.ts';
import type { PlannedStep, Purpose, WantedStep } from '../state/plan-parts.ts';
import { defined } from '../../api/defined.ts';
import { isReused } from '../state/recovery.ts';
import { operationOfOwner } from '../state/operations-of.ts';

/** What the planner asks the table about: one step, or without `step` all work that has this purpose. */
export type Work = {
  readonly purpose: Purpose;
  /** Undefined: the question is about a whole operation. */
  readonly owner?: Owner;
  readonly step?: WantedStep;
  /** The operation that would do the work. Undefined: the question is about the cluster, whichever operation asks. */
  readonly operation?: Operation;
  /** Set if the step drains, changes or removes its Machine. A preview leaves it out, and so shows the steps after such a wait too. */
  readonly disruption?: Disruption;
  /** Waits of the control planes and MachineDeployments whose new Machines have no host yet. */
  readonly hostless?: readonly Wait[];
  /** ID of the renewal or defragmentation whose step runs, or starts in this pass. */
  readonly maintaining?: string | undefined;
  /** True if a rollout would begin another Machine, and not only finish those that it has begun. */
  readonly beginsMachine?: true;
  /** True if a pool's rollout has an available Machine of the new template. */
  readonly isPastCanary?: boolean;
};

export type Disruption = {
  readonly machine: Machine;
  readonly facts: PlanFacts | undefined;
  /** Names of the Machines that other steps drain now, or start to drain in the same pass. */
  readonly disrupted: ReadonlySet<string>;
};

/** A reason to hold work back: one row of the table in `holds.ts`. */
export type Hold = HoldRule & {
  readonly holds: readonly Purpose[];
  /** True for a step that passes although it has such a purpose. */
  readonly lets?: (step: WantedStep) => boolean;
};

export type HoldRule = {
  /** Returns the wait that the hold shows. Undefined: it is not in force for this work. */
  readonly wait: (state: ClusterState, work: Work) => Wait | undefined;
  /**
   * Explains its present waits for `describe` and notices.
   * @param waysOut returns the commands that continue or end a stopped operation
   */
  readonly explain?: (state: ClusterState, waysOut: (operation: Operation) => readonly string[]) => readonly ExplainedWait[];
  /** Says for `plan` where it will hold an operation. */
  readonly predict?: (state: ClusterState, preview: Preview) => Prediction;
};

/** What an operation would do. */
export type Preview = {
  readonly facts: PlanFacts;
  readonly steps: readonly (PlannedStep & { readonly from?: string })[];
  /** The existing Machines that it removes, including those whose steps cannot be predicted yet. */
  readonly leaving: readonly Machine[];
  /** Its work that must fit into a maintenance window. */
  readonly windowWork: readonly WindowWork[];
};

export type Prediction = {
  /** Points at which a person will have to approve before the rollout continues. */
  readonly gates?: readonly string[];
  /**
   * Claims that no person has given up, on Machines that the plan removes. Each removal waits for its claims to go, unless the machine is
   * already `gone`.
   */
  readonly data?: readonly { readonly machine: string; readonly claims: readonly string[]; readonly gone?: true }[];
  /** Maintenance windows, hooks and ClusterChecks that will hold steps of the plan, one line each. */
  readonly holds?: readonly string[];
};

/** The next Machine of a rollout or patch, or steps that disturb the whole cluster. It must fit into a maintenance window. */
export type WindowWork = Pick<WindowWait, 'subject' | 'role' | 'finishing' | 'ofClusterSteps'> & { readonly estimate: Estimate };

export function waitOf({ name: subject, role }: Owner, cause: WaitCause, reason: string): Wait {
  return { subject, role, cause, reasons: [reason] };
}

type Explanation = Partial<ExplainedWait> & Pick<ExplainedWait, 'next'>;

/**
 * Explains the recorded waits that have this cause. `explain` returns undefined for one that a command has ended, because the record
 * changes only when the planner runs again.
 */
export function explainRecorded(
  { holdUps = [], desired }: ClusterState,
  type: WaitCause['type'] | undefined,
  explain: (wait: DatedWait, owner: Owner) => Explanation | undefined,
): readonly ExplainedWait[] {
  return holdUps.flatMap((wait) => {
    const { subject: name, role = name === desired.controlPlane.name ? 'control-plane' : 'worker', cause, reasons, since } = wait;
    const [own, subject] = [cause?.type === type ? explain(wait, { role, name }) : undefined, describeOwner({ role, name })];
    return own === undefined ? [] : { kind: 'HeldUp', subject, what: `a change of ${subject}`, reasons, since, ...own };
  });
}

/** Returns a wait that the cluster workflow polls for, because no event reports a moved volume or a passing check. */
export function waitOfMachine(type: 'data' | 'hook' | 'check', machine: Machine, reasons: readonly string[]): Wait {
  return { subject: machine.owner, role: machine.role, reasons, cause: { type, machines: [machine.name] }, recheck: true };
}

/** True if kubeadm has never run on the Machine, so that it has neither Pods nor data. */
export function isBlank(state: ClusterState, machine: Machine): boolean {
  return isUntouched(machine) && !isReused(state, machine.name);
}

type HeldMachines = { readonly machines: readonly Machine[]; readonly since: number; readonly running: Operation | undefined };

/** Explains why Machines of an owner wait. `advise` gets the first three of them. The cancel of their operation is added to its advice. */
export function explainMachines(
  state: ClusterState,
  type: 'data' | 'hook' | 'check',
  advise: (held: HeldMachines) => Explanation | undefined,
) {
  return explainRecorded(state, type, (wait, owner) => {
    const [named, operation] = [heldMachines(wait).slice(0, 3), operationOfOwner(state, owner)];
    const running = operation?.phase === 'Running' ? operation : undefined;
    const advice = advise({ machines: state.machines.filter(({ name }) => named.includes(name)), since: wait.since, running });
    const cancel = running === undefined ? [] : [`slipway cancel ${running.id}   (removes no more Machines)`];
    return (
      advice && {
        ...defined({ cause: wait.cause }),
        ...advice,
        next: type === 'check' ? [...cancel, ...advice.next] : [...advice.next, ...cancel],
      }
    );
  });
}
