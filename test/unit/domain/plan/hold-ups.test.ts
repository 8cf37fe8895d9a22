import { expect, test } from 'vitest';
import { beginRemediations } from '../../../../domain/commands/remediate.ts';
import { clusterConditions } from '../../../../domain/status/cluster-conditions.ts';
import { condition, type Condition } from '../../../../domain/state/conditions.ts';
import { recheckAfterMs, recordHoldUps } from '../../../../domain/plan/hold-ups.ts';
import { planSteps } from '../../../../domain/plan/plan-steps.ts';
import type { StepPlan } from '../../../../domain/plan/step-plan.ts';
import { wholeCluster } from '../rollout/support/rolling.ts';
import { acceptedCluster, now, step } from '../support/clusters.ts';

const plan = (...reasons: readonly string[]): StepPlan => ({
  action: 'wait',
  start: [],
  waiting: [
    { subject: 'cp-1', reasons: ['a step is running'] },
    ...(reasons.length === 0 ? [] : [{ subject: 'demo-control-plane', reasons, recheck: true as const }]),
  ],
  reasons: [],
});

const check = (type: string, status: Condition['status']) => condition(type, status, { reason: type });
const held = (checks: readonly Condition[]): StepPlan => {
  const reasons = checks.filter(({ status }) => status !== 'True').map(({ type }) => type);
  return { action: 'wait', start: [], waiting: [{ subject: 'demo-control-plane', reasons, recheck: true, checks }], reasons: [] };
};

test('a preflight check keeps its timestamp until its status changes', () => {
  const first = recordHoldUps(acceptedCluster(), held([check('NoMachineDeleting', 'True'), check('NodeExists', 'False')]), now);
  const second = recordHoldUps(first, held([check('NoMachineDeleting', 'False'), check('NodeExists', 'False')]), now + 5000);
  expect(second.holdUps?.[0]?.checks).toMatchObject([
    { type: 'NoMachineDeleting', since: now + 5000 },
    { type: 'NodeExists', since: now },
  ]);
  expect(clusterConditions(second).controlPlane.preflight).toHaveLength(2);
  expect(clusterConditions(second).machineDeployments[0]?.preflight).toEqual([]);
  expect(clusterConditions(second).controlPlane.conditions).toEqual(clusterConditions(acceptedCluster()).controlPlane.conditions);
});

test('the cluster records since when its next step has been held up, and forgets that when the reason is gone', () => {
  const first = recordHoldUps(acceptedCluster(), plan('EtcdMemberHealthy: no answer'), now);
  expect(first.holdUps).toEqual([{ subject: 'demo-control-plane', reasons: ['EtcdMemberHealthy: no answer'], recheck: true, since: now }]);
  expect(recordHoldUps(first, plan('EtcdMemberHealthy: no answer'), now + 5000)).toBe(first);
  const other = recordHoldUps(first, plan('EtcdHasQuorum: lost'), now + 9000);
  expect(other.holdUps).toMatchObject([{ since: now + 9000 }]);
  const free = recordHoldUps(other, plan(), now + 10_000);
  expect(free.holdUps).toBeUndefined();
  expect(recordHoldUps(free, plan(), now + 11_000)).toBe(free);
});

test('a waiting cluster is rechecked every 500 ms for the first 15 s of a wait, and every 5 s after that or while steps run', () => {
  const starting = recordHoldUps(acceptedCluster(), plan('EtcdPodHealthy: it starts'), now);
  const after = (seconds: number, state = starting) => recheckAfterMs(state, { recheckMs: 5000 }, now + seconds * 1000);
  expect([after(0), after(14), after(15), after(3600)]).toEqual([500, 500, 5000, 5000]);
  expect(after(0, { ...starting, steps: [step('RemoveMachine')] })).toBe(5000);
  expect(recheckAfterMs(starting, {}, now)).toBeUndefined();
});

test("two remediations that wait for etcd's quorum are recorded as one wait, which later reconciliations do not rewrite", () => {
  const atRest = wholeCluster(1, 3);
  const health = {
    lost: ['w-1', 'w-2'].map((name) => ({ name, state: 'stopped' as const, since: now })),
    quorumLost: { message: 'etcd has lost its majority', since: now },
  };
  const repairing = beginRemediations({ ...atRest, health }, now + 1);
  expect(repairing.operations.filter(({ phase }) => phase === 'Running')).toHaveLength(2);
  const turn = (state: typeof repairing) => recordHoldUps(state, planSteps(state), now + 2);
  const once = turn(repairing);
  expect(once.holdUps).toHaveLength(1);
  expect(turn(once)).toBe(once);
});

test("an idle cluster forgets why its control plane was waiting, unless the wait needs a user's action", () => {
  const wait = { subject: 'demo-control-plane', role: 'control-plane', reasons: ['why'] } as const;
  const left = (how: { readonly recheck?: true; readonly person?: true }) =>
    recordHoldUps(recordHoldUps(wholeCluster(3, 1), { ...plan(), waiting: [{ ...wait, ...how }] }, now), plan(), now + 1).holdUps;
  expect(left({ recheck: true })).toBeUndefined();
  expect(left({ person: true })).toMatchObject([wait]);
});
