import { DEFAULT_REMEDIATION } from '../../api/defaults.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { isStaying, type Machine } from '../state/machine.ts';
import type { Step } from '../state/step.ts';
import type { SeenSignal } from '../signals/signals.ts';
import { healthChecksOf } from '../signals/rules.ts';
import { ownerOf } from '../state/owner.ts';
import { bootstraps } from '../steps/step-kinds.ts';

/**
 * Returns the Machines that have no Node yet, each with the deadline from its MachineHealthCheck's nodeStartupTimeout. The timeout runs
 * from the start of the join, so time in the queue does not count, and restarts if the Machine has to be recreated, or after a gap
 * in watching.
 */
export function lateStarts({ machines, desired, steps, health, watchedSince = 0 }: ClusterState): readonly SeenSignal[] {
  const haveNodes = new Set((health?.nodes ?? []).map(({ machine }) => machine));
  const joinedAt = new Map(steps.flatMap((step) => (isJoin(step) ? [[step.machine, step.provisionedAt ?? step.startedAt] as const] : [])));
  return machines.flatMap((machine): readonly SeenSignal[] => {
    const isStarting = machine.phase !== 'Running' && isStaying(machine) && !haveNodes.has(machine.name);
    const seconds = isStarting ? startupSeconds(desired, machine) : undefined;
    const begunAt = joinedAt.get(machine.name);
    if (seconds === undefined || begunAt === undefined) return [];
    const message = `Machine ${machine.name} has no Node ${seconds} s after its join began (nodeStartupTimeoutSeconds)`;
    return [{ machine: machine.name, signal: 'NodeStartupTimeout', message, since: Math.max(begunAt, watchedSince) + seconds * 1000 }];
  });
}

function isJoin({ kind, state, provisioning }: Step): boolean {
  return state === 'Running' && bootstraps.includes(kind) && provisioning !== true;
}

/**
 * Returns the shortest nodeStartupTimeout of the Machine's health checks in seconds. Undefined: there is none, or all
 * are 0, which means no limit.
 */
function startupSeconds(desired: DesiredCluster, machine: Machine): number | undefined {
  const limits = healthChecksOf(desired, ownerOf(machine))
    .map(({ nodeStartupTimeoutSeconds = DEFAULT_REMEDIATION.nodeStartupTimeoutSeconds }) => nodeStartupTimeoutSeconds)
    .filter((seconds) => seconds > 0);
  return limits.length === 0 ? undefined : Math.min(...limits);
}
