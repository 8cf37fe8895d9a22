import type { MachineHealthCheck } from '../../../../../api/remediation.ts';
import { recordHealth } from '../../../../../domain/health/record-health.ts';
import { decideRemediation, type RemediationDecision } from '../../../../../domain/remediation/decide-remediation.ts';
import type { ClusterState } from '../../../../../domain/state/cluster-state.ts';
import type { ControlPlaneHealth } from '../../../../../domain/state/control-plane-health.ts';
import { lastAction, phaseDuring, type Remediation } from '../../../../../domain/state/remediation.ts';
import { poolOwner } from '../../rollout/support/rolling.ts';
import { now } from '../../support/clusters.ts';

export const second = 1000;
export const minute = 60 * second;

export const stopped = (...names: readonly string[]): ControlPlaneHealth => ({
  lost: names.map((name) => ({ name, state: 'stopped', since: now })),
});
export const absent = (...names: readonly string[]): ControlPlaneHealth => ({
  lost: names.map((name) => ({ name, state: 'absent', since: now })),
});

/** Returns a health report in which the Nodes of these Machines show the fault `signal`, such as "Ready=Unknown". */
export function tells(signal: string, ...names: readonly string[]): Required<Pick<ControlPlaneHealth, 'lost' | 'nodes'>> {
  return { lost: [], nodes: names.map((machine) => ({ machine, signal, message: `${machine}: ${signal}`, since: now })) };
}

/** Returns the cluster's state after a health report in which exactly the named Machines have the Node condition Ready=Unknown. */
export function reportSilent(state: ClusterState, at: number, ...names: readonly string[]): ClusterState {
  const nodes = names.map((machine) => ({ machine, signal: 'Ready=Unknown', message: `Node ${machine} is silent` }));
  return recordHealth(state, { uid: state.identity.uid, lost: [], nodes }, at);
}

/** Adds a MachineHealthCheck to a cluster. By default it selects the worker pool and lists no Node conditions. */
export function withCheck(state: ClusterState, check: Partial<MachineHealthCheck>): ClusterState {
  const healthChecks = [{ name: 'check', owners: [poolOwner], nodeConditions: [], ...check }];
  return { ...state, desired: { ...state.desired, remediation: { healthChecks } } };
}

/** Returns the record of a worker Machine's remediation that has tried the given actions and, by default, is still running. */
export function remediation(machine: string, tried: Remediation['tried'], facts: Partial<Remediation> = {}): Remediation {
  const phase = tried.at(-1)?.endedAt === undefined ? phaseDuring(lastAction({ tried })) : 'Waiting';
  return {
    machine,
    owner: poolOwner,
    operation: 'demo-repair-2',
    signal: 'Ready=Unknown',
    message: '',
    since: now,
    attempt: 1,
    phase,
    tried,
    ...facts,
  };
}

/** Returns the record of a finished remediation in which the Machine recovered after a restart. */
export function restarted(machine: string, at: number, endedAt: number): Remediation {
  return remediation(machine, [{ action: 'restart', at, endedAt }], { endedAt, phase: 'Recovered' });
}

/** Returns a cluster in which remediation has replaced a Machine `attempt` times in a row, and the newest replacement is gone too. */
export function afterReplacements(state: ClusterState, attempt: number): ClusterState {
  const tried = [{ action: 'reprovision', at: now - 10 * minute, endedAt: now - 9 * minute }] as const;
  return {
    ...state,
    health: absent('w-1'),
    machines: state.machines.map((machine) => ({ ...machine, createdAt: now - 5 * minute })),
    remediations: [remediation(`old-${attempt}`, tried, { attempt, endedAt: now, phase: 'Replaced' })],
  };
}

export function decide(state: ClusterState, name: string, at = now + 20 * second): RemediationDecision {
  const machine = state.machines.find((each) => each.name === name);
  if (machine === undefined) throw new Error(`the example has no ${name}`);
  return decideRemediation(state, machine, at);
}
