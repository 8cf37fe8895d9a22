import { describe, expect, test } from 'vitest';
import { applyReport } from '../../../../domain/progress/apply-report.ts';
import { recordStarted } from '../../../../domain/progress/record-started.ts';
import type { PlannedStep } from '../../../../domain/state/plan-parts.ts';
import { beginAtOnce, isForLater, workersAtOnce } from '../../../../domain/plan/begin-at-once.ts';
import type { StepReport } from '../../../../domain/state/step.ts';
import { planSteps } from '../../../../domain/plan/plan-steps.ts';
import { clusterWith, machine, now } from '../support/clusters.ts';
import { finish } from '../support/lifecycle.ts';

const pool = Array.from({ length: 60 }, (_, index) => machine(`w-${index + 1}`, 'Pending'));
const of = (kind: PlannedStep['kind'], name: string): PlannedStep => ({ kind, machine: name, reasons: [] });

describe('limiting how many steps begin at once', () => {
  test('the cluster workflow limits how many steps run on worker Machines at the same time', () => {
    const state = clusterWith([machine('cp-1', 'Running'), ...pool]);
    const planned = planSteps(state).start.filter(({ machine: name }) => name?.startsWith('w-'));
    const begun = beginAtOnce(state, planned);
    expect(begun).toHaveLength(workersAtOnce);
    const after = begun.reduce((before, step) => recordStarted(before, step, now), state);
    expect(beginAtOnce(after, planned)).toEqual([]);
    const ended = (count: number) => ({
      ...after,
      steps: after.steps.map((step, index) => (index < count ? { ...step, state: 'Done' as const } : step)),
    });
    expect(beginAtOnce(ended(19), planned)).toEqual([]);
    expect(beginAtOnce(ended(20), planned)).toHaveLength(20);
  });

  test('the cluster workflow begins joins of workers before it creates new Machines', () => {
    const state = clusterWith([machine('cp-1', 'Running'), ...pool]);
    const join = of('JoinWorker', 'w-60');
    expect(beginAtOnce(state, [...pool.slice(0, 59).map(({ name }) => of('ProvisionMachine', name)), join])).toContain(join);
  });

  test('the limit on simultaneous worker steps does not delay steps on the control plane or the cluster', () => {
    const others = [of('JoinControlPlane', 'cp-2'), { kind: 'InstallAddons', reasons: [] }] as const;
    const state = clusterWith([machine('cp-1', 'Running'), machine('cp-2', 'Provisioned'), ...pool]);
    expect(beginAtOnce(state, [...pool.map(({ name }) => of('ProvisionMachine', name)), ...others])).toEqual(
      expect.arrayContaining([...others]),
    );
  });
});

test('a small pool begins all planned steps at once', () => {
  const state = clusterWith([machine('cp-1', 'Running'), ...pool.slice(0, 3)]);
  const { start } = planSteps(state);
  expect(beginAtOnce(state, start)).toBe(start);
  expect(finish(state).machines.every(({ phase }) => phase === 'Running')).toBe(true);
});

describe("after a step on a worker Machine has ended, the cluster's workflow", () => {
  const hundred = Array.from({ length: 100 }, (_, index) => machine(`w-${index + 1}`, 'Pending'));

  test('while 100 worker Machines join, the cluster workflow skips a reconciliation only if it would start no step', () => {
    let state = clusterWith([machine('cp-1', 'Running'), ...hundred]);
    const turns = { made: 0, spared: 0 };
    for (let isTurn = true; ;) {
      const begun = beginAtOnce(state, planSteps(state).start);
      expect(isTurn || begun.length === 0).toBe(true);
      turns[isTurn ? 'made' : 'spared'] += 1;
      if (isTurn) state = begun.reduce((before, step) => recordStarted(before, step, now), state);
      const next = state.steps.find((step) => step.state === 'Running');
      if (next === undefined) break;
      const report: StepReport = { stepId: next.id, generation: next.generation, outcome: { kind: 'done' }, phases: [] };
      state = applyReport(state, report, now);
      isTurn = !isForLater(state, report);
    }
    expect(state.machines.every(({ phase }) => phase === 'Running')).toBe(true);
    expect(turns.spared).toBeGreaterThan(turns.made);
  });

  test("the cluster workflow reconciles at once if a worker's step is Blocked or no worker is waiting to begin", () => {
    const many = clusterWith([machine('cp-1', 'Running'), ...hundred]);
    const begun = beginAtOnce(many, planSteps(many).start).reduce((before, step) => recordStarted(before, step, now), many);
    const [step] = begun.steps;
    const report = { stepId: step?.id ?? '', generation: step?.generation ?? 0, phases: [] };
    expect(isForLater(begun, { ...report, outcome: { kind: 'done' } })).toBe(true);
    expect(
      isForLater(begun, { ...report, outcome: { kind: 'blocked', evidence: { at: 'w-1', error: 'Error', message: 'no', attempts: 1 } } }),
    ).toBe(false);
    // If no worker Machine is waiting for a step, the cluster workflow plans again as soon as a step succeeds.
    const few = { ...begun, machines: begun.machines.slice(0, 1 + workersAtOnce) };
    const done = { ...report, outcome: { kind: 'done' } } as const;
    expect(isForLater(applyReport(few, done, now), done)).toBe(false);
  });
});
