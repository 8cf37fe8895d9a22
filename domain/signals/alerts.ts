import type { Signal } from '../../api/remediation.ts';
import { alertKey, type MachineAlert, type AlertReport } from '../state/alert.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { isSeenNotReady } from '../state/control-plane-health.ts';
import type { Machine } from '../state/machine.ts';
import { actionFor } from './rules.ts';

/**
 * How long an alert may continue after its Machine has recovered, because Prometheus evaluates its rules only at
 * intervals.
 */
const lagMs = 60_000;

/** Alerts about the readiness of a Node, which the health watch can check itself. */
const sayNotReady: readonly Signal[] = ['alert/KubeNodeNotReady', 'alert/KubeNodeUnreachable'];

/**
 * Returns the alerts that Slipway acts on. Alerts can outlast their cause by minutes, so an alert is ignored if it began before its Machine
 * returned to service. An alert from before the last remediation ended counts only if its rule asks for more than a restart.
 */
export function currentAlerts(
  state: Pick<ClusterState, 'alerts' | 'machines' | 'desired' | 'remediations' | 'health'>,
): readonly MachineAlert[] {
  const { alerts = [], machines, desired, remediations = [] } = state;
  return alerts.filter((alert) => {
    const { machine: name, signal, since } = alert;
    const machine = machines.find((each) => each.name === name);
    if (machine === undefined || machine.phaseSince > since || isRebuilding(machine, alert) || isUnconfirmed(state, alert)) return false;
    const action = actionFor(desired, machine, signal);
    if (action === undefined) return false;
    const hasRecovered = remediations.some(
      (each) => each.machine === name && each.phase === 'Recovered' && (each.endedAt ?? 0) + lagMs >= since,
    );
    return !hasRecovered || action !== 'restart';
  });
}

/** How long after a return from breakfix NodeRAIDDegraded may begin because of the repair. Prometheus waits 15 minutes before it fires. */
const rebuildAlertWithinMs = 60 * 60_000;

/**
 * True if the alert is about an array that rebuilds onto the disk that the Machine got in breakfix. A shutdown for the repair ends the
 * alert, so it begins again after the return. A disk that fails meanwhile has its own alert, NodeRAIDDiskFailure.
 */
function isRebuilding({ returnedAt }: Machine, { signal, since }: MachineAlert): boolean {
  return signal === 'alert/NodeRAIDDegraded' && returnedAt !== undefined && since <= returnedAt + rebuildAlertWithinMs;
}

/**
 * True if an alert says that a Node is not Ready, but the health watch does not see that. Slipway does nothing then, because the alert may
 * be outdated or about another Node.
 */
export function isUnconfirmed({ health }: Pick<ClusterState, 'health'>, { machine, signal }: MachineAlert): boolean {
  if (!sayNotReady.includes(signal)) return false;
  return !isSeenNotReady(health, machine) && health?.lost.some(({ name }) => name === machine) !== true;
}

/** Maximum number of alerts stored per cluster. So many alerts at once have a common cause that repairing Machines would not fix. */
const mostAlerts = 250;

/**
 * Stores an alert report. A resolved alert does not prove that its Machine is healthy, because a cordon resolves it too,
 * so a drain that has started continues.
 */
export function recordAlerts(state: ClusterState, { uid, firing, resolved }: AlertReport, now: number): ClusterState {
  if (uid !== state.identity.uid || state.phase === 'Deleting') return state;
  const { alerts: before = [], ...rest } = state;
  const alerts = new Map(before.map((alert) => [alertKey(alert), alert]));
  for (const alert of resolved) alerts.delete(alertKey(alert));
  for (const alert of firing) alerts.set(alertKey(alert), { ...alert, since: Math.min(alert.since, now), heardAt: now });
  const names = new Set(state.machines.map(({ name }) => name));
  const next = [...alerts.values()].filter(({ machine }) => names.has(machine)).slice(-mostAlerts);
  if (JSON.stringify(next) === JSON.stringify(before)) return state;
  return next.length === 0 ? rest : { ...rest, alerts: next };
}

/**
 * How long an alert stays valid unless Alertmanager repeats it (every 4 hours, or 12 in kube-prometheus). Alerts must expire, because
 * Alertmanager never reports the end of a fully silenced group.
 */
const validMs = 13 * 3_600_000;

/** Removes alerts that Alertmanager no longer repeats. */
export function expireAlerts(state: ClusterState, now: number): ClusterState {
  const { identity, alerts } = state;
  if (alerts === undefined) return state;
  return recordAlerts(state, { uid: identity.uid, firing: [], resolved: alerts.filter(({ heardAt }) => heardAt + validMs <= now) }, now);
}

/** Returns when the alerts expire (epoch milliseconds). */
export function alertExpiries({ alerts = [] }: ClusterState, now: number): readonly number[] {
  return alerts.map(({ heardAt }) => heardAt + validMs).filter((at) => at > now);
}
