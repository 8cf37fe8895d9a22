import { upgradePartNames } from '../kubeadm/upgrade-scripts.ts';
import type { Machine } from '../state/machine.ts';
import type { PlannedStep } from '../state/plan-parts.ts';
import type { Step, StepReport } from '../state/step.ts';

/** Marks a Machine when its in-place upgrade starts. If it is already marked, an earlier attempt may have run kubeadm. */
export function recordUpgradeStarted(machines: readonly Machine[], { machine: name, upgrade }: PlannedStep): readonly Machine[] {
  if (upgrade === undefined) return machines;
  return machines.map((machine) =>
    machine.name === name
      ? { ...machine, upgrading: { ...upgrade, ...(machine.upgrading === undefined ? {} : { again: true }) } }
      : machine,
  );
}

/**
 * Records the end of an UpgradeMachine step. If it is done, the Machine gets its new version. If it stopped after kubeadm may have started,
 * `upgrading` stays set, because the host may have parts of both versions.
 */
export function recordUpgradeEnded(
  machines: readonly Machine[],
  step: Step,
  { outcome, phases }: StepReport,
  now: number,
): readonly Machine[] {
  if (step.kind !== 'UpgradeMachine' || !['done', 'blocked', 'cancelled'].includes(outcome.kind)) return machines;
  return machines.map((machine): Machine => {
    const { upgrading, ...unmarked } = machine;
    if (machine.name !== step.machine || upgrading === undefined) return machine;
    if (outcome.kind === 'done') {
      const { etcd: _before, ...upgraded } = unmarked;
      return { ...upgraded, version: upgrading.version, template: upgrading.template, upgradedAt: now };
    }
    // A terminated upgrade step reports no phases, so assume that it has run kubeadm.
    const mayHaveRun = phases.length === 0 || phases.some(({ name }) => name === upgradePartNames.node);
    if (mayHaveRun || upgrading.again === true) return machine;
    // If the uncordon failed, this flag makes the planner retry it in a separate step.
    return phases.some(({ name, failed }) => name === 'uncordon' && failed === true) ? { ...unmarked, takenBack: true } : unmarked;
  });
}
