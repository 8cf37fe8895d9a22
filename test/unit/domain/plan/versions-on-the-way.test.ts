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

test("the intermediate Kubernetes versions of an upgrade plan are those of its control planes, each once, without the target or the workers' versions", () => {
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
