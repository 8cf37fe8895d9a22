import type { ClusterState } from '../state/cluster-state.ts';
import type { Machine } from '../state/machine.ts';
import type { PlannedStep } from '../state/plan-parts.ts';
import { lastAction, remediationOf } from '../state/remediation.ts';

/** What becomes of a host that has a reinstall program, once its Machine is removed. */
export type HostFate = 'reinstall' | 'quarantine';

/** If a host fails within this time after a reinstall, its system is not the cause. */
const againMs = 24 * 3_600_000;

export function isJustReinstalled({ reinstalledAt }: Machine, now: number): boolean {
  return reinstalledAt !== undefined && now - reinstalledAt < againMs;
}

/**
 * Decides what a removal does with its Machine's host. Only a reprovision installs it anew, and never if it holds data, even data that a
 * person has given up. A Machine that has not even joined on a new system cannot go to breakfix, so its host is quarantined instead.
 */
export function decideHostFate(state: ClusterState, { machine: name = '', data }: PlannedStep, now: number): HostFate | undefined {
  const remediation = data === undefined ? remediationOf(state, name) : undefined;
  if (remediation === undefined || lastAction(remediation) !== 'reprovision') return undefined;
  const machine = state.machines.find((each) => each.name === name);
  if (machine?.infrastructure.ssh === undefined) return undefined;
  return remediation.asked !== true && isJustReinstalled(machine, now) ? 'quarantine' : 'reinstall';
}
