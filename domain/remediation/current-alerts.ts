import type { Signal } from '../../api/remediation.ts';
import type { MachineAlert } from '../state/alert.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { isSeenNotReady } from '../state/control-plane-health.ts';
import { ownerOf } from '../state/owner.ts';
import { rulesOf } from './rules.ts';

/**
 * How long an alert may continue after its Machine has recovered, because Prometheus evaluates its rules only at
 * intervals.
 */
const lagMs = 60_000;

/** Alerts about the readiness of a Node, which the watch can check itself. */
const sayNotReady: readonly Signal[] = ['alert/KubeNodeNotReady', 'alert/KubeNodeUnreachable'];

/**
 * Returns the alerts that Slipway acts on. An alert that began before its Machine was repaired or returned to service
 * is ignored, because it may continue for minutes after its cause has ended. This does not apply to alerts whose rule
 * asks for more than a restart.
 */
export function currentAlerts(
  state: Pick<ClusterState, 'alerts' | 'machines' | 'desired' | 'remediations' | 'health'>,
): readonly MachineAlert[] {
  const { alerts = [], machines, desired, remediations = [] } = state;
  return alerts.filter((alert) => {
    const { machine: name, signal, since } = alert;
    const machine = machines.find((each) => each.name === name);
    if (machine === undefined || machine.phaseSince > since || isUnconfirmed(state, alert)) return false;
    const { rung = 'ignore' } = rulesOf(desired, ownerOf(machine)).get(signal) ?? {};
    if (rung === 'ignore') return false;
    const wasRepaired = remediations.some(
      (each) => each.machine === name && each.phase === 'Recovered' && (each.endedAt ?? 0) + lagMs >= since,
    );
    return !wasRepaired || rung !== 'restart';
  });
}

/**
 * True if an alert says that a Node is not Ready, but the watch does not see that. Slipway does nothing then, because
 * the alert may be outdated or about another Node.
 */
export function isUnconfirmed({ health }: Pick<ClusterState, 'health'>, { machine, signal }: MachineAlert): boolean {
  if (!sayNotReady.includes(signal)) return false;
  return !isSeenNotReady(health, machine) && health?.lost.some(({ name }) => name === machine) !== true;
}
