import { abilitiesOf } from '../../api/provider-abilities.ts';
import { choosePrecautions } from '../lost-host/precautions.ts';
import { addonImageSources } from '../steps/machine-inputs.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { PlannedStep } from '../state/plan-parts.ts';
import { plannedId } from '../steps/step-kinds.ts';

/**
 * True if the step is a single short activity. The cluster workflow runs such a step itself, because a child workflow costs several times
 * as much. A step that was Blocked always gets a child workflow, which can wait out an outage.
 */
export function isOneActivity(state: ClusterState, planned: PlannedStep): boolean {
  const { identity, desired, machines, steps, earlierSets } = state;
  const { kind, machine: name } = planned;
  const id = plannedId(identity.name, planned);
  if (steps.some((step) => step.id === id && step.state === 'Blocked')) return false;
  if (kind === 'EnsureInfrastructure') return true;
  if (kind === 'InstallAddons' && choosePrecautions(state) !== undefined) return false;
  if (kind === 'InstallAddons') return desired.networkAddon === undefined && (desired.resourceSets ?? earlierSets ?? []).length === 0;
  const machine = kind === 'ProvisionMachine' ? machines.find((candidate) => candidate.name === name) : undefined;
  if (machine !== undefined && abilitiesOf(machine.infrastructure).lacksSoftware === true) return false;
  // Steps that load images, or copy them from other Machines, have several phases and need their own
  // workflow.
  if (machine === undefined || machine.infrastructure.preLoadImages !== undefined) return false;
  return machine.role === 'control-plane' || addonImageSources(state, machine.name).length === 0;
}
