import type { ClusterState } from './cluster-state.ts';
import type { Machine, MachineRole, MachineUpgrade } from './machine.ts';
import type { Owner } from './owner.ts';
import { once } from './once.ts';
import { isOfBefore } from './recovery.ts';
import type { Step, StepKind, RemovalData } from './step.ts';
import type { Wait } from './wait.ts';

/** Why a step is wanted. The table in `domain/holds/holds.ts` says what holds each purpose back. */
export type Purpose =
  // A person's change: a new or recovered cluster, other templates, other settings or keys, images of hosts, replicas, or its end.
  | 'creation'
  | 'rollout'
  | 'settings'
  | 'keys'
  | 'image'
  | 'scale'
  | 'deletion'
  // A remediation: a Machine that is off is switched on, a sick one is restarted, or one that must go is replaced.
  | 'power-on'
  | 'restart'
  | 'replacement'
  // A patch of hosts, a renewal of certificates or a defragmentation.
  | 'maintenance';

/** A step that the planner wants, with the reasons for it. */
export type WantedStep = PlannedStep & { readonly purpose: Purpose };

/** What a step works on, and what it does there. */
export type PlannedStep = {
  readonly kind: StepKind;
  readonly machine?: string;
  /** ID of the etcd member that a RemoveEtcdMember step removes. Undefined for other steps. */
  readonly member?: string;
  /** The Helm release that the step installs or uninstalls, as "namespace/name". */
  readonly release?: string;
  /** IDs of etcd's members when the removal was planned. The removal is refused if the member list has changed since. */
  readonly expectedMembers?: readonly string[];
  /** Hash of the configuration, add-ons or Node settings that the step writes into the cluster, or the commit of a host's image. */
  readonly brings?: string;
  /** True if an InstallAddons step leaves out the ClusterResourceSets that follow the Helm releases. */
  readonly beforeCharts?: true;
  /** True if a ConfigureFirewall step walls hosts that have been open. Later changes of the rules need no maintenance window. */
  readonly isFirstFirewall?: true;
  /** Target of an UpgradeMachine or ConfigureMachine step. Undefined for other steps. */
  readonly upgrade?: MachineUpgrade;
  /** Data on the Machine that a RemoveMachine step removes. Undefined: none. */
  readonly data?: RemovalData;
  /** True if a RemoveMachine step ends after the drain, because a pre-terminate hook holds the rest. */
  readonly endsAfterDrain?: true;
  /** Set if the cluster workflow runs the step itself instead of starting a child workflow. */
  readonly runsIn?: 'cluster';
  readonly reasons: readonly string[];
};

/** Machines that a rollout creates beyond the replicas before it removes old ones. */
export type PlannedSurge = {
  readonly owner: string;
  readonly role: MachineRole;
  readonly count: number;
  readonly reasons: readonly string[];
  /** True if the surge Machine is created before it may join, to save time. If no host is free now, it is created only when it may join. */
  readonly ahead?: true;
};

/** True if both steps have the same kind and subject, and so the same workflow ID. */
export function isSameWork(a: PlannedStep, b: PlannedStep): boolean {
  return a.kind === b.kind && a.machine === b.machine && a.member === b.member && a.release === b.release;
}

/** Returns a wait of the control plane for checks of the running cluster, which the cluster workflow has to repeat. */
export function controlPlaneWait({ desired }: ClusterState, { reasons, checks = [] }: Pick<Wait, 'reasons' | 'checks'>): Wait {
  return { subject: desired.controlPlane.name, role: 'control-plane', reasons, recheck: true, ...(checks.length === 0 ? {} : { checks }) };
}

/**
 * Next steps of one lane: the sequence of steps for one control plane or MachineDeployment. Lanes run independently, unless one lists a
 * wait for another.
 */
export type LanePlan = {
  /** The control plane or MachineDeployment that these steps change. Undefined if they are not specific to one. */
  readonly owner?: Owner;
  readonly start: readonly WantedStep[];
  readonly waiting: readonly Wait[];
  readonly surge?: PlannedSurge;
  /** True if the planner needs facts from the running cluster to decide these steps. */
  readonly needsFacts?: true;
  /** Why no step can help. A person has to decide. */
  readonly stuck?: readonly string[];
};

export function runningSteps({ steps }: Pick<ClusterState, 'steps'>): readonly Step[] {
  return running(steps);
}

const running = once((steps: readonly Step[]) => steps.filter((step) => step.state === 'Running'));

export function isStepRunning(state: ClusterState, machine: Pick<Machine, 'name'>, kinds: readonly StepKind[]): boolean {
  return runningSteps(state).some((step) => step.machine === machine.name && kinds.includes(step.kind));
}

/**
 * True once the PrepareControlPlane step of a Machine is done: the part of a join that does not change etcd's
 * membership.
 */
export function hasPrepared(state: ClusterState, machine: string | undefined): boolean {
  return state.steps.some(
    (step) => step.kind === 'PrepareControlPlane' && step.machine === machine && step.state === 'Done' && !isOfBefore(state, step),
  );
}

/**
 * Returns the Machines on which a bootstrap step may start. Includes Bootstrapping Machines, whose step was blocked or
 * cancelled; they come first.
 */
export function readyToBootstrap(state: ClusterState, role: Machine['role']): readonly Machine[] {
  return state.machines
    .filter(
      (machine) =>
        machine.role === role && machine.deletion === undefined && (machine.phase === 'Provisioned' || machine.phase === 'Bootstrapping'),
    )
    .toSorted((a, b) => Number(b.phase === 'Bootstrapping') - Number(a.phase === 'Bootstrapping'));
}
