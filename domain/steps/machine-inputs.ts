import type { DrainRule } from '../../api/drain-rule.ts';
import { defined } from '../../api/defined.ts';
import type { DeletionPolicy } from '../../api/desired-cluster.ts';
import { drainRulesOf } from '../drain/drain-rules.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { deletionPolicy } from '../state/deletion-policy.ts';
import { type Machine, isStaying, joinedControlPlanes } from '../state/machine.ts';
import type { PlannedStep } from '../state/plan-parts.ts';
import { isReused } from '../state/recovery.ts';
import { remediationOf } from '../state/remediation.ts';
import type { Step } from '../state/step.ts';
import { areAddonsBehind } from '../rollout/rollout-turn.ts';

export type MachineInput = { /** Name of the Machine that the step works on. */ readonly machine: string };

export function machineOfStep({ machines }: ClusterState, step: Pick<PlannedStep, 'machine'>): Machine | undefined {
  return machines.find(({ name }) => name === step.machine);
}

/** True if the step's Machine is to be removed, or is gone. */
export function isLeaving(state: ClusterState, step: Step): boolean {
  const machine = machineOfStep(state, step);
  return machine === undefined || !isStaying(machine);
}

export function machineInput(_state: ClusterState, { machine }: PlannedStep): MachineInput | undefined {
  return machine === undefined ? undefined : { machine };
}

export type NewMachineInput = MachineInput & {
  /** Names of the Machines from which the new one copies the container images of the add-ons. */
  readonly imagesFrom: readonly string[];
  /** True if a recovery reuses the Machine, so that no retry may delete it or its Node. */
  readonly isReused: boolean;
};

export function newMachineInput(state: ClusterState, { machine }: PlannedStep): NewMachineInput | undefined {
  return machine === undefined ? undefined : { machine, imagesFrom: addonImageSources(state, machine), isReused: isReused(state, machine) };
}

export type DrainInput = MachineInput & {
  /** Time limits for Pods, volumes and the Node's deletion, from the settings of the Machine's owner. */
  readonly limits: DeletionPolicy;
  /** The MachineDrainRules that select the Machine. Undefined: the manifest has none. */
  readonly drainRules?: readonly DrainRule[];
  /** True if the Machine's container or host no longer exists. Its Node stays Ready for 50 s after that. */
  readonly isGone?: true;
};

export function drainInput(state: ClusterState, planned: PlannedStep): DrainInput | undefined {
  const machine = machineOfStep(state, planned);
  if (machine === undefined) return undefined;
  const drainRules = state.desired.drainRules && drainRulesOf(state, machine);
  const isGone = remediationOf(state, machine.name)?.signal === 'MachineGone' || undefined;
  return { machine: machine.name, limits: deletionPolicy(state, machine), ...defined({ drainRules, isGone }) };
}

/**
 * Returns the control-plane Machines from which a new Machine copies the kube-proxy and CoreDNS images. Once the add-ons are upgraded, only
 * Machines with a different Kubernetes version are listed.
 */
export function addonImageSources(state: ClusterState, machine: string | undefined): readonly string[] {
  const own = state.machines.find(({ name }) => name === machine);
  if (own === undefined || own.phase === 'Running') return [];
  const areOutdated = areAddonsBehind(state);
  return joinedControlPlanes(state.machines)
    .filter(({ name, version }) => name !== own.name && (areOutdated || version !== own.version))
    .map(({ name }) => name);
}
