import { expect, test } from 'vitest';
import type { MachineHealthCheck } from '../../../../api/remediation.ts';
import { warnOfLimits } from '../../../../domain/remediation/warn-of-limits.ts';
import { controlPlaneOwner, poolOwner } from '../rollout/support/rolling.ts';
import { desired } from '../support/clusters.ts';

const check = (limit: Partial<MachineHealthCheck>): MachineHealthCheck => ({
  name: 'check',
  owners: [poolOwner],
  nodeConditions: [],
  ...limit,
});

test.each<readonly [string, number, Partial<MachineHealthCheck>, RegExp]>([
  [
    '40 % of one Machine round down to 0, which causes the warning',
    1,
    { maxUnhealthy: '40%' },
    /unhealthyLessThanOrEqualTo 40% of the only Machine of machinedeployment\/demo-md-0 rounds down to 0/,
  ],
  ['40 % of two Machines round down to 0, which causes the warning', 2, { maxUnhealthy: '40%' }, /of the 2 Machines/],
  ['40 % of three Machines allow one, so there is no warning', 3, { maxUnhealthy: '40%' }, /^$/],
  [
    'no warning if 40 % of all selected Machines, across pools, allow one',
    1,
    { maxUnhealthy: '40%', owners: [poolOwner, controlPlaneOwner] },
    /^$/,
  ],
  ['a limit of 0 causes the warning', 5, { maxUnhealthy: 0 }, /unhealthyLessThanOrEqualTo 0/],
  ['no warning if unhealthyRange overrides a limit of 0', 5, { maxUnhealthy: 0, unhealthyRange: { min: 1, max: 2 } }, /^$/],
  ['no warning if no limit is set', 1, {}, /^$/],
  ['a pool without Machines causes no warning', 0, { maxUnhealthy: '40%' }, /^$/],
])('warns if maxUnhealthy allows no remediation: %s', (_what, workers, limit, warning) => {
  const warnings = warnOfLimits({ ...desired(3, workers), remediation: { healthChecks: [check(limit)] } });
  expect(warnings.join('\n')).toMatch(warning);
});

test.each([
  [1, /replicas 1 is below its min-size 2/],
  [2, /^$/],
  [5, /replicas 5 is above its max-size 4/],
])(
  'a MachineDeployment causes a warning only if its replicas are outside its autoscaler sizes of 2 to 4 (replicas: %i)',
  (workers, warning) => {
    const size = 'cluster.x-k8s.io/cluster-api-autoscaler-node-group-';
    const metadata = { labels: {}, annotations: { [`${size}min-size`]: '2', [`${size}max-size`]: '4' } };
    const machineDeployments = desired(1, workers).machineDeployments.map((deployment) => ({ ...deployment, metadata }));
    expect(warnOfLimits({ ...desired(), machineDeployments }).join()).toMatch(warning);
  },
);
