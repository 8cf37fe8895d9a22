import { upgradePartNames } from '../kubeadm/upgrade-scripts.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { PlannedStep } from '../state/plan-parts.ts';
import type { Step, StoppedOutcome } from '../state/step.ts';
import { changeMachine } from '../state/update-state.ts';
import { withParts } from '../rollout/template-parts.ts';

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

export function recordConfigured(state: ClusterState, step: Step, now: number): ClusterState {
  return changeMachine(state, step.machine, ({ upgrading, ...machine }) =>
    upgrading === undefined
      ? machine
      : withParts({ ...machine, template: upgrading.template, configuredAt: now }, upgrading.settings?.parts, state.desired),
  );
}

export const settingsRestoredError = 'SettingsRestoredError';

/** `upgrading` stays set unless the Machine is known to run with its former settings again. */
export function recordSettingsStopped(state: ClusterState, step: Step, outcome: StoppedOutcome, now: number): ClusterState {
  if (outcome.kind !== 'blocked' || outcome.evidence.error !== settingsRestoredError) return state;
  return changeMachine(state, step.machine, (machine) => {
    const { upgrading, ...unmarked } = machine;
    return upgrading?.again === true ? machine : { ...unmarked, configuredAt: now };
  });
}
