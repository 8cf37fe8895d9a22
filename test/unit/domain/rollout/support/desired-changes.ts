import * as fc from 'fast-check';
import type { DesiredCluster, DesiredControlPlane, DesiredMachineDeployment } from '../../../../../api/desired-cluster.ts';
import type { Amount } from '../../../../../api/rollout-settings.ts';
import { firstPool, desired } from '../../support/clusters.ts';
import type { Happening } from './happenings.ts';
import { defined } from '../../../../../api/defined.ts';
import { withVersion } from './rolling.ts';

export const [older, newer] = ['v1.33.13', 'v1.34.4'];
export const pool = 'demo-md-0';
export const controlPlane = 'demo-control-plane';

export type PoolOptions = Partial<DesiredMachineDeployment> & { readonly maxSurge?: Amount; readonly maxUnavailable?: Amount };

/** Returns the specification of a cluster with these control planes and pools, at the Kubernetes version before the upgrade. */
export function wanted(controlPlanes: number, pools: readonly PoolOptions[], facts: Partial<DesiredControlPlane> = {}): DesiredCluster {
  const base = desired(controlPlanes, 1);
  return {
    ...base,
    controlPlane: { ...base.controlPlane, version: older, ...facts },
    machineDeployments: pools.map(({ maxSurge, maxUnavailable, rollout, ...options }, index) => ({
      ...firstPool(base),
      name: `demo-md-${index}`,
      version: older,
      ...options,
      rollout: { ...rollout, ...defined({ maxSurge, maxUnavailable }) },
    })),
  };
}

export function withControlPlane(facts: Partial<DesiredControlPlane>): (before: DesiredCluster) => DesiredCluster {
  return (before) => ({ ...before, controlPlane: { ...before.controlPlane, ...facts } });
}

/**
 * Returns a function that sets the given fields of MachineDeployments in a cluster's specification.
 * @param name of the MachineDeployment to change; undefined changes all
 */
export function withPools(facts: Partial<DesiredMachineDeployment>, name?: string): (before: DesiredCluster) => DesiredCluster {
  return (before) => ({
    ...before,
    machineDeployments: before.machineDeployments.map((deployment) =>
      name === undefined || deployment.name === name ? { ...deployment, ...facts } : deployment,
    ),
  });
}

export const upgraded = (before: DesiredCluster): DesiredCluster => withVersion(before, newer);
export const image = (customImage: string) => ({ infrastructure: { extraMounts: [], customImage } });

const pick = fc.nat({ max: 20 });
const owner = fc.constantFrom(controlPlane, pool, 'demo-md-1');
export const want = (what: string, change: (before: DesiredCluster) => DesiredCluster): Happening => ({
  kind: 'want',
  what,
  desired: change,
});

const changeRequests: fc.Arbitrary<Happening> = fc.oneof(
  fc.constant(want('upgrade', upgraded)),
  fc.record({ kind: fc.constant('undo' as const) }),
  fc
    .tuple(fc.constantFrom('a', 'b', 'c'), owner)
    .map(([name, whose]) =>
      want(`image ${name} of ${whose}`, whose === controlPlane ? withControlPlane(image(name)) : withPools(image(name), whose)),
    ),
  fc
    .tuple(fc.nat({ max: 8 }), owner)
    .map(([replicas, whose]) =>
      want(`${replicas} of ${whose}`, whose === controlPlane ? (before) => scaled(before, replicas) : withPools({ replicas }, whose)),
    ),
);

/** Scales the control plane to 1, 3 or 5 Machines, chosen by `count`, but to at least 3 if maxSurge is 0. */
function scaled(before: DesiredCluster, count: number): DesiredCluster {
  const least = before.controlPlane.rollout?.maxSurge === 0 ? 3 : 1;
  return withControlPlane({ replicas: Math.max(least, [1, 3, 5][count % 3] ?? 3) })(before);
}

export const happenings: fc.Arbitrary<readonly Happening[]> = fc.array(
  fc.oneof(
    { weight: 40, arbitrary: fc.record({ kind: fc.constant('step' as const), pick }) },
    { weight: 4, arbitrary: fc.record({ kind: fc.constant('time' as const), seconds: fc.constantFrom(5, 30, 700) }) },
    { weight: 4, arbitrary: fc.record({ kind: fc.constantFrom('ready', 'unready'), pick }) },
    { weight: 1, arbitrary: fc.record({ kind: fc.constant('blocked' as const), pick }) },
    { weight: 2, arbitrary: fc.record({ kind: fc.constant('retry' as const) }) },
    { weight: 3, arbitrary: fc.record({ kind: fc.constantFrom('pause', 'unpause'), owner }) },
    { weight: 1, arbitrary: fc.record({ kind: fc.constant('replace' as const), pick }) },
    { weight: 1, arbitrary: fc.record({ kind: fc.constant('cancel' as const), pick }) },
    { weight: 4, arbitrary: changeRequests },
  ),
  { minLength: 5, maxLength: 80, size: 'max' },
);

const amount: fc.Arbitrary<Amount> = fc.constantFrom<Amount>(0, 1, 2, '25%', '50%');
const poolOptions = fc.record({
  replicas: fc.nat({ max: 7 }),
  maxSurge: amount,
  maxUnavailable: amount,
  minReadySeconds: fc.constantFrom(0, 30),
});

/** Describes the size of a generated cluster, for the output of a failed property. */
export type ClusterOptions = { readonly controlPlanes: number; readonly pools: readonly PoolOptions[]; readonly surge: 0 | 1 };

export const clusters: fc.Arbitrary<ClusterOptions> = fc.record({
  controlPlanes: fc.constantFrom(1, 3, 3, 5),
  pools: fc.array(poolOptions, { minLength: 1, maxLength: 2 }),
  surge: fc.constantFrom<0 | 1>(0, 1),
});

export function clusterOf({ controlPlanes, pools, surge }: ClusterOptions): DesiredCluster {
  return wanted(controlPlanes, pools, controlPlanes > 1 ? { rollout: { maxSurge: surge } } : {});
}
