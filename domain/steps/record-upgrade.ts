import { upgradePartNames } from '../kubeadm/upgrade-scripts.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { PlannedStep } from '../state/plan-parts.ts';
import type { Step } from '../state/step.ts';
import { changeMachine } from '../state/update-state.ts';

/** Marks a Machine when its in-place upgrade starts. If it is already marked, an earlier attempt may have run kubeadm. */
export function recordUpgradeStarted(state: ClusterState, { machine: name, upgrade }: PlannedStep): ClusterState {
  if (upgrade === undefined) return state;
  return changeMachine(state, name, (machine) => ({ ...machine, upgrading: { ...upgrade, ...(machine.upgrading && { again: true }) } }));
}

export function recordUpgraded(state: ClusterState, step: Step, now: number): ClusterState {
  return changeMachine(state, step.machine, (machine) => {
    const { upgrading, etcd: _before, ...rest } = machine;
    return upgrading === undefined ? machine : { ...rest, version: upgrading.version, template: upgrading.template, upgradedAt: now };
  });
}

/** If the upgrade has stopped after kubeadm may have started, `upgrading` stays set, because the host may have parts of both versions. */
export function recordUpgradeStopped(state: ClusterState, { machine: subject, phases }: Step): ClusterState {
  // A terminated upgrade step reports no phases, so assume that it has run kubeadm.
  if (phases.length === 0 || phases.some(({ name }) => name === upgradePartNames.node)) return state;
  return changeMachine(state, subject, (machine) => {
    const { upgrading, ...unmarked } = machine;
    if (upgrading === undefined || upgrading.again === true) return machine;
    // If the uncordon failed, this flag makes the planner retry it in a separate step.
    return phases.some(({ name, failed }) => name === 'uncordon' && failed === true) ? { ...unmarked, takenBack: true } : unmarked;
  });
}
