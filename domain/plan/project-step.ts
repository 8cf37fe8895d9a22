import { defined } from '../../api/defined.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { isStaying, mayHaveJoined, type Machine, type MachineRole } from '../state/machine.ts';
import type { PlannedStep } from '../state/plan-parts.ts';
import { measure, type Membership } from '../quorum/membership.ts';
import type { StepKind } from '../state/step.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { decideUpgradeWay, choiceOf } from '../rollout/upgrade-way.ts';
import { findOwner } from '../state/owner.ts';
import { bootstraps } from '../steps/step-kinds.ts';

/** Describes what a step would do, for the output of `plan` and for the order that a person confirms. */
export function projectStep(state: ClusterState, planned: PlannedStep): Omit<ProjectedStep, 'round'> {
  const machine = state.machines.find(({ name }) => name === planned.machine);
  const change = membershipChange(state, planned, machine);
  const voters = state.machines.filter((each) => isVoter(state, each)).length;
  return {
    kind: planned.kind,
    ...defined({ release: planned.release, isFirstFirewall: planned.isFirstFirewall }),
    reasons: [...planned.reasons, ...whyNotInPlace(state, planned, machine)],
    ...(machine === undefined ? {} : { machine: machine.name, owner: machine.owner, role: machine.role, ...templates(planned, machine) }),
    ...(planned.kind === 'ProvisionMachine' && machine?.infrastructure.ssh && defined({ failureDomain: machine.failureDomain })),
    ...(change === 0 ? {} : { quorum: { before: healthy(voters), after: healthy(voters + change) } }),
  };
}

/** Returns why a Machine on an SSH host is replaced instead of upgraded in place. Empty unless the step removes it for a new template. */
function whyNotInPlace(state: ClusterState, { kind }: PlannedStep, machine: Machine | undefined): readonly string[] {
  if (kind !== 'RemoveMachine' || machine === undefined || !isStaying(machine)) return [];
  if (machine.infrastructure.ssh === undefined && choiceOf(state, machine) !== 'in-place') return [];
  const isNewVersion = machine.version !== (findOwner(state.desired, machine) ?? machine).version;
  if (!isNewVersion && (machine.parts === undefined || findOwner(state.desired, machine) === undefined)) return [];
  const { action, reasons } = decideUpgradeWay(state, machine);
  return action === 'replace' ? reasons.map((reason) => `not ${isNewVersion ? 'upgraded' : 'changed'} in place: ${reason}`) : [];
}

function healthy(voters: number): Membership {
  return measure({ voters, learners: 0, unhealthy: 0 });
}

function membershipChange(state: ClusterState, { kind }: PlannedStep, machine: Machine | undefined): number {
  if (machine?.role !== 'control-plane') return 0;
  if (kind === 'RemoveMachine') return isVoter(state, machine) ? -1 : 0;
  return bootstraps.includes(kind) && !isVoter(state, machine) ? 1 : 0;
}

/** True if the Machine has an etcd member that votes. Machines that a recovery has put out of service have none. */
function isVoter({ recovery }: ClusterState, machine: Machine): boolean {
  return machine.role === 'control-plane' && mayHaveJoined(machine) && recovery?.lost.includes(machine.name) !== true;
}

/** Returns version and template hash of the Machine that the step adds or removes, for example "v1.34.4/v2:0f3a52c1d7". */
function templates({ kind, upgrade }: PlannedStep, { version, template }: Machine): Pick<ProjectedStep, 'from' | 'to'> {
  const text = template === undefined ? version : `${version}/${template}`;
  if (upgrade !== undefined) return { from: text, to: `${upgrade.version}/${upgrade.template}` };
  if (kind === 'RemoveMachine') return { from: text };
  return kind === 'RemoveEtcdMember' ? {} : { to: text };
}

/** A step that the plan would take. */
export type ProjectedStep = {
  readonly kind: StepKind;
  /** Name of the Machine, for example "demo-cp-x2f9k", or "demo-cp-(new 1)" if it does not exist yet. */
  readonly machine?: string;
  /** The Helm release that the step installs or uninstalls, as "namespace/name". */
  readonly release?: string;
  readonly isFirstFirewall?: true;
  /** Name of the KubeadmControlPlane or MachineDeployment; `role` tells which. */
  readonly owner?: string;
  readonly role?: MachineRole;
  /** Host of the inventory on which the step creates its Machine, if that is known, and the failure domain that it must be in. */
  readonly host?: string;
  readonly failureDomain?: string;
  /**
   * Version and template hash of the Machine that is removed (`from`) or added (`to`), for example
   * "v1.33.13/v2:4f0c9a1b22". An upgrade in place has both.
   */
  readonly from?: string;
  readonly to?: string;
  readonly reasons: readonly string[];
  /** etcd's membership before and after the step. Undefined if the step does not change it. */
  readonly quorum?: { readonly before: Membership; readonly after: Membership };
  /** Number of the planning round. Steps of the same round run in parallel. */
  readonly round: number;
};

/**
 * Returns the intermediate Kubernetes versions: Machines have these versions before the desired version is reached.
 */
export function versionsOnTheWay({ controlPlane }: DesiredCluster, steps: readonly ProjectedStep[]): readonly string[] {
  const made = steps
    .filter(({ kind, role }) => kind === 'UpgradeMachine' || (kind === 'ProvisionMachine' && role === 'control-plane'))
    .flatMap(({ to }) => to?.split('/')[0] ?? []);
  return [...new Set(made)].filter((version) => version !== controlPlane.version);
}
