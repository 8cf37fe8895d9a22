import type { ClusterState } from '../state/cluster-state.ts';
import { isStaying } from '../state/machine.ts';
import type { Operation } from '../state/operation.ts';
import type { LanePlan } from '../state/plan-parts.ts';
import { remediationsUnderWay } from '../state/remediation.ts';

/**
 * Plans the restarts that remediations have decided on. Also returns why further remediations of this operation are
 * waiting.
 */
export function planRestarts(state: ClusterState, operation: Operation): LanePlan {
  const underWay = remediationsUnderWay(state).filter(({ machine }) =>
    state.machines.some((each) => each.name === machine && isStaying(each)),
  );
  return {
    start: underWay.flatMap((remediation) =>
      remediation.phase === 'Restarting'
        ? [{ kind: 'RestartMachine' as const, machine: remediation.machine, reasons: [remediation.message] }]
        : [],
    ),
    waiting: underWay.flatMap((remediation) =>
      remediation.phase === 'Waiting' && remediation.operation === operation.id
        ? [{ subject: remediation.machine, reasons: remediation.waitsFor ?? ['Slipway is checking whether the restart has helped'] }]
        : [],
    ),
  };
}
