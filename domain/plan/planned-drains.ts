import type { PlannedDrain } from '../drain/blocking-budgets.ts';
import { drainsForUpgrade } from '../drain/decide-drain.ts';
import { drainRulesOf } from '../drain/drain-rules.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Machine } from '../state/machine.ts';
import { describeOwner, ownerOf } from '../state/owner.ts';
import type { StepKind } from '../state/step.ts';
import { draining } from '../steps/step-kinds.ts';
import type { ProjectedStep } from './project-step.ts';

/** Returns the existing Machines that these steps drain, grouped by owner. */
export function plannedDrains(
  state: Pick<ClusterState, 'desired' | 'previous'> & { readonly machines: readonly Pick<Machine, 'name' | 'role' | 'owner'>[] },
  steps: readonly { readonly kind: StepKind; readonly machine?: string }[],
): readonly PlannedDrain[] {
  const drains = ({ kind }: (typeof steps)[number]): boolean =>
    draining.includes(kind) && (kind !== 'UpgradeMachine' || drainsForUpgrade(state.desired));
  const names = new Set(steps.filter(drains).map(({ machine }) => machine));
  const drained = state.machines.filter(({ name }) => names.has(name));
  return [...Map.groupBy(drained, (machine) => describeOwner(ownerOf(machine))).values()].map((own) => ({
    machines: own.map(({ name }) => name),
    rules: own[0] === undefined ? [] : drainRulesOf(state, own[0]),
  }));
}

/** Returns the Machines that these steps remove while they make others of that role. */
export function replacedMachines({ machines }: ClusterState, steps: readonly ProjectedStep[]): readonly Machine[] {
  const roles = new Set(steps.filter(({ kind }) => kind === 'ProvisionMachine').map(({ role }) => role));
  const removed = new Set(steps.filter(({ kind }) => kind === 'RemoveMachine').map(({ machine }) => machine));
  return machines.filter(({ name, role }) => removed.has(name) && roles.has(role));
}
