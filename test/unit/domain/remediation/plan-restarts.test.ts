import { expect, test } from 'vitest';
import { beginRemediations } from '../../../../domain/commands/remediate.ts';
import { planSteps } from '../../../../domain/plan/plan-steps.ts';
import { planRestarts } from '../../../../domain/remediation/plan-restarts.ts';
import { stepKinds } from '../../../../domain/steps/step-kinds.ts';
import { poolOwner, wholeCluster } from '../rollout/support/rolling.ts';
import { clusterWith, machine, now } from '../support/clusters.ts';
import { scaled, replaced } from '../support/commands.ts';
import { newestOperation } from '../support/newest-operation.ts';
import { startStep, endSteps, starts } from '../support/steps.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { findWaits } from '../../../../domain/status/waits.ts';
import { nextRemediation } from '../../../../domain/remediation/decide-remediation.ts';

test.for([
  { phase: 'Running', restarted: [] },
  { phase: 'Deleting', restarted: ['cp-2'] },
] as const)(
  'a leaving control plane without a Node, beside one that is $phase, leads to the restarts $restarted',
  ({ phase, restarted }) => {
    const machines = [machine('cp-1', phase), { ...machine('cp-2', 'Running'), deletion: { actor: 'admin', at: now } }];
    const health = { lost: [], nodes: [{ machine: 'cp-2', signal: 'NodeGone', message: 'deleted', since: now }] };
    const state = clusterWith(machines, { health });
    expect(planRestarts(state, newestOperation(state)).start.map((step) => step.machine)).toEqual(restarted);
  },
);

test.for([
  { phase: 'Running', restarted: [] },
  { phase: 'Joined', restarted: ['cp-1'] },
] as const)('a leaving control plane that is off, beside two that are $phase, leads to the restarts $restarted', ({ phase, restarted }) => {
  const leaving = { ...machine('cp-1', 'Running'), deletion: { actor: 'admin', at: now } };
  const health = { lost: [{ name: 'cp-1', state: 'stopped', since: now }] } as const;
  const state = clusterWith([leaving, machine('cp-2', phase), machine('cp-3', phase)], { health });
  expect(planRestarts(state, newestOperation(state)).start.map((step) => step.machine)).toEqual(restarted);
});

const stopped = { lost: [{ name: 'w-1', state: 'stopped', since: now }] } as const;

test('a stopped Machine is started while its MachineDeployment waits for ordered hosts', () => {
  const state = beginRemediations({ ...scaled(wholeCluster(), poolOwner, 3), health: stopped }, now);
  const ordered = { subject: poolOwner.name, role: poolOwner.role, reasons: ['a host is ordered'] };
  expect(planSteps(state, undefined, [ordered]).start).toMatchObject([{ kind: 'RestartMachine', machine: 'w-1' }]);
});

test.for([
  ['stopped', 'w-1', true, stopped],
  ['stopped', 'w-2', false, stopped],
  ['running', 'w-1', false, { lost: [] }],
] as const)('w-1 is %s and a step works on %s: its restart only starts it (%s)', ([, worked, onlyStarts, health]) => {
  const state = { ...startStep(scaled(wholeCluster(), poolOwner, 3), 'UncordonNode', worked), health };
  expect(stepKinds.RestartMachine.input(state, { kind: 'RestartMachine', machine: 'w-1', reasons: [] }, now)).toMatchObject({ onlyStarts });
});

test('a leaving control plane whose restart has failed gets another, after pauses that double', () => {
  const health = { lost: [{ name: 'cp-1', state: 'stopped', since: now }] } as const;
  const failed = { kind: 'blocked', evidence: { at: 'cp-1', error: 'PowerError', message: 'no answer', attempts: 1 } } as const;
  let state: ClusterState = { ...replaced(wholeCluster(1, 0), 'cp-1'), health };
  let at = now;
  const pauses = [1, 2, 3, 4].map(() => {
    state = beginRemediations(state, at);
    expect(starts(state)).toContain('RestartMachine cp-1');
    state = endSteps(startStep(state, 'RestartMachine', 'cp-1', at), failed, [], at);
    const next = nextRemediation(state, at) ?? NaN;
    expect(starts(beginRemediations(state, next - 1))).not.toContain('RestartMachine cp-1');
    expect(findWaits({ state }, at)).toContainEqual(expect.objectContaining({ subject: 'cp-1', until: next }));
    const pause = next - at;
    at = next;
    return pause / 60_000;
  });
  expect(pauses).toEqual([1, 1, 2, 4]);
});
