import { preflight } from '../quorum/preflight.ts';
import type { ControlPlaneView } from '../quorum/control-plane-view.ts';
import { endsWayBack } from '../rollout/point-of-no-return.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { runningSteps, type LanePlan, type PlannedStep } from '../state/plan-parts.ts';

/**
 * Plans the upgrade in place of the next control-plane Machine, if etcd and the other Machines can do without it.
 * @param upgrades upgrades that are left, in their order
 */
export function planControlPlaneUpgrade(state: ClusterState, view: ControlPlaneView, upgrades: readonly PlannedStep[]): LanePlan {
  const [next] = upgrades;
  const machine = view.machines.find(({ name }) => name === next?.machine);
  if (next?.upgrade === undefined || machine === undefined) return { start: [], waiting: [] };
  const subject = state.desired.controlPlane.name;
  const busy = runningSteps(state).find((step) => step.machine === machine.name);
  if (busy !== undefined) return { start: [], waiting: [{ subject: machine.name, reasons: [`${busy.id} ends first`] }] };
  const { action, checks, reasons } = preflight(view, { kind: 'upgrade', machine });
  if (action !== 'go') return { start: [], waiting: [{ subject, role: 'control-plane', reasons, recheck: true, checks }] };
  const warning = endsWayBack(state, machine.name, next.upgrade.version) ? ['point of no return: the start of kubeadm upgrade here'] : [];
  return { start: [{ ...next, reasons: [...next.reasons, ...warning] }], waiting: [] };
}
