import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { MachineHealthCheck } from '../../api/remediation.ts';
import { usualReplicas } from '../../api/usual-replicas.ts';
import { amountOf } from '../state/resolve-amount.ts';
import { describeOwner, findDesired } from '../state/owner.ts';

/** Returns warnings about limits in the manifest that do not have the effect that users expect. */
export function warnOfLimits(desired: DesiredCluster): readonly string[] {
  return [...warnOfChecks(desired), ...warnOfSizes(desired)];
}

/** Returns a warning for each pool whose replicas lie outside of the autoscaler's sizes. As in Cluster API, the replicas win. */
function warnOfSizes({ machineDeployments }: DesiredCluster): readonly string[] {
  return machineDeployments.flatMap(({ name, replicas, metadata }) => {
    const size = usualReplicas(metadata?.annotations, replicas);
    const outside = replicas < size ? 'below its min-size' : 'above its max-size';
    return size === replicas
      ? []
      : `MachineDeployment ${name}: replicas ${replicas} is ${outside} ${size}; apply the manifest without replicas to get ${size}`;
  });
}

/**
 * Returns a warning for each MachineHealthCheck whose limit allows no remediation at all. For example, 40 % of one Machine
 * is none.
 */
function warnOfChecks(desired: DesiredCluster): readonly string[] {
  return (desired.remediation?.healthChecks ?? []).flatMap((check) => {
    const count = check.owners.reduce((sum, owner) => sum + (findDesired(desired, owner)?.replicas ?? 0), 0);
    const limit = limitOf(check, count);
    if (count === 0 || limit === undefined || limit.max > 0) return [];
    const machines = `the ${count === 1 ? 'only Machine' : `${count} Machines`} of ${check.owners.map(describeOwner).join(', ')}`;
    return [
      `MachineHealthCheck ${check.name}: ${limit.said} of ${machines} rounds down to 0, so Slipway remediates no Machine by itself; ${limit.advice}`,
    ];
  });
}

function limitOf(
  { maxUnhealthy, unhealthyRange }: MachineHealthCheck,
  count: number,
): { readonly max: number; readonly said: string; readonly advice: string } | undefined {
  if (unhealthyRange !== undefined) {
    const { min, max } = unhealthyRange;
    return { max, said: `unhealthyInRange [${min}-${max}]`, advice: 'set the upper end of the range to 1 or more' };
  }
  if (maxUnhealthy === undefined) return undefined;
  const max = amountOf(maxUnhealthy, count, Math.floor);
  return { max, said: `unhealthyLessThanOrEqualTo ${maxUnhealthy}`, advice: 'set it to 1, or to a larger share' };
}
