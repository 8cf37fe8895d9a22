import { PROBE_FAILED } from '../../api/remediation.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { condition, type Condition } from '../state/conditions.ts';
import type { Machine } from '../state/machine.ts';
import { describeTimeLeft } from '../state/time-left.ts';
import { lastAction, runningRemediation } from '../state/remediation.ts';
import { decideRemediation, isRemediable, mayRemediate } from './decide-remediation.ts';
import { isUnconfirmed } from '../signals/alerts.ts';
import { signalsOf } from '../signals/signals.ts';

/**
 * Returns Cluster API's conditions for an unhealthy Machine: what is wrong, and what Slipway does about it. If the Machine has no health
 * signals, reports the alerts that Slipway's own health checks do not confirm instead.
 */
export function remediationConditions(state: ClusterState, machine: Machine, now: number): readonly Condition[] {
  const signals = signalsOf(state).filter((signal) => signal.machine === machine.name);
  const [first] = signals;
  if (!isRemediable(machine)) return [];
  if (first === undefined) {
    const untrusted = probeConditions(state, [machine]).map((found) => ({ ...found, type: 'HealthCheckSucceeded' }));
    return untrusted.length > 0 ? untrusted : unconfirmedAlerts(state, machine);
  }
  const { signal, since } = first;
  const message = signals.map((each) => each.message).join('; ');
  const running = runningRemediation(state, machine.name);
  const next =
    running === undefined
      ? { reason: 'Waiting', message: describeWait(state, machine, now) }
      : { reason: 'InProgress', message: `${lastAction(running)}, operation ${running.operation}` };
  return [
    condition('HealthCheckSucceeded', 'False', { reason: signal.replace(/^alert\/|=/g, ''), message, since }),
    condition('OwnerRemediated', 'False', next),
  ];
}

/** Number of different messages that the condition of liveness probes lists. */
const listedAtMost = 3;

/** Returns the condition ProbesSucceed if liveness probes of these Machines fail (False) or are not trusted (Unknown). */
export function probeConditions({ health }: ClusterState, machines: readonly Machine[]): readonly Condition[] {
  const signals = (health?.nodes ?? []).filter(
    ({ machine, probe }) => probe !== undefined && machines.some(({ name }) => name === machine),
  );
  const sorted = signals.toSorted((a, b) => Number(b.signal === PROBE_FAILED) - Number(a.signal === PROBE_FAILED));
  const [first] = sorted;
  if (first === undefined) return [];
  const messages = [...new Set(sorted.map(({ message }) => message))];
  const more = messages.length > listedAtMost ? [`and ${messages.length - listedAtMost} more`] : [];
  const facts = { reason: first.signal, message: [...messages.slice(0, listedAtMost), ...more].join('; '), since: first.since };
  return [condition('ProbesSucceed', first.signal === PROBE_FAILED ? 'False' : 'Unknown', facts)];
}

function unconfirmedAlerts(state: ClusterState, { name }: Machine): readonly Condition[] {
  const alerts = (state.alerts ?? []).filter((alert) => alert.machine === name && isUnconfirmed(state, alert));
  if (alerts.length === 0) return [];
  const message = `${alerts.map((alert) => alert.message).join('; ')}: Slipway cannot confirm that Node ${name} is not Ready, so it starts no remediation`;
  return [condition('HealthCheckSucceeded', 'True', { reason: 'AlertNotConfirmed', message })];
}

function describeWait(state: ClusterState, machine: Machine, now: number): string {
  if (!mayRemediate(state)) return state.paused === undefined ? 'another operation changes the whole cluster' : 'the cluster is paused';
  const decision = decideRemediation(state, machine, now);
  if (decision.action === 'none') return 'no remediation rule applies to it';
  if (decision.action !== 'wait') return `the next action is ${decision.action}`;
  const until = decision.until === undefined ? '' : `; continues ${describeTimeLeft(decision.until, now)}`;
  return `${decision.reasons.join('; ')}${until}`;
}
