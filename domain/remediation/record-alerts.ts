import { alertKey, type AlertReport } from '../state/alert.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { bump } from '../state/update-state.ts';

/**
 * Maximum number of alerts that the cluster state keeps. More alerts at once have a common cause that no repair of a
 * Machine solves.
 */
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
  return bump(next.length === 0 ? rest : { ...rest, alerts: next });
}

/**
 * How long an alert counts after its newest report. If all alerts of a group are silenced, Alertmanager sends nothing
 * more, not even their end. It repeats other alerts every 4 hours, and every 12 in kube-prometheus.
 */
const validMs = 13 * 3_600_000;

/** Removes alerts that Alertmanager no longer repeats. For alerts that an older version stored, the time begins now. */
export function expireAlerts(state: ClusterState, now: number): ClusterState {
  const { identity, alerts } = state;
  if (alerts === undefined) return state;
  const firing = alerts.filter(({ heardAt }) => heardAt === undefined);
  return recordAlerts(state, { uid: identity.uid, firing, resolved: alerts.filter(({ heardAt = now }) => heardAt + validMs <= now) }, now);
}

/** Returns when the alerts expire (epoch milliseconds). */
export function alertExpiries({ alerts = [] }: ClusterState, now: number): readonly number[] {
  return alerts.map(({ heardAt = now }) => heardAt + validMs).filter((at) => at > now);
}
