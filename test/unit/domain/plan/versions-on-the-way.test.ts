import { expect, test } from 'vitest';
import { versionsOnTheWay, type ProjectedStep } from '../../../../domain/plan/project-step.ts';
import { desired } from '../support/clusters.ts';
import { withVersion } from '../rollout/support/rolling.ts';

const wanted = withVersion(desired(), 'v1.35.1');
const made = (role: 'control-plane' | 'worker', to: string): ProjectedStep => ({
  kind: 'ProvisionMachine',
  role,
  to,
  reasons: [],
  round: 1,
});

test("an upgrade's plan lists each Kubernetes version that the control plane passes through before the target version", () => {
  const steps = [
    made('control-plane', 'v1.33.13/0f3a52c1d7'),
    made('control-plane', 'v1.34.4/a'),
    made('control-plane', 'v1.34.4/a'),
    made('worker', 'v1.32.0/b'),
    made('control-plane', 'v1.35.1/c'),
  ];
  expect(versionsOnTheWay(wanted, steps)).toEqual(['v1.33.13', 'v1.34.4']);
  expect(versionsOnTheWay(wanted, [made('control-plane', 'v1.35.1')])).toEqual([]);
});
