import { expect, test } from 'vitest';
import { planSteps } from '../../../../domain/plan/plan-steps.ts';
import { applyReport } from '../../../../domain/progress/apply-report.ts';
import { stepsToStop } from '../../../../domain/progress/steps-to-stop.ts';
import { addonsHash } from '../../../../domain/rollout/published.ts';
import { clusterWith, machine, now, step, withOperations } from '../support/clusters.ts';

const cluster = clusterWith([machine('cp-1', 'Running'), machine('w-1', 'Running')]);

test.each([
  ['create', true, ['AwaitResourceSets']],
  ['apply', true, ['AwaitResourceSets']],
  ['apply', false, []],
  ['repair', true, []],
  ['adopt', true, []],
] as const)('after a %s has applied sets (with workloads: %s), the steps left are %j', (verb, hasWorkloads, kinds) => {
  const install = step('InstallAddons', { brings: addonsHash(cluster.desired) });
  const outcome = { kind: 'done', ...(hasWorkloads && { hasWorkloads }) } as const;
  const before = withOperations({ ...cluster, steps: [install] }, { verb });
  const after = applyReport(before, { stepId: install.id, generation: 1, phases: [], outcome }, now);
  expect(planSteps(after).start.map(({ kind }) => kind)).toEqual(kinds);
  expect(after.awaitsSets).toBe(kinds.length > 0 ? true : undefined);
});

test('a wait for sets is stopped when a manifest changes them', () => {
  const stopped = (brings: string) => stepsToStop({ ...cluster, steps: [step('AwaitResourceSets', { brings })] }).length;
  expect([stopped(addonsHash(cluster.desired)), stopped('older')]).toEqual([0, 1]);
});
