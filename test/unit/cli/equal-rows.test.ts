import pc from 'picocolors';
import { describe, expect, test } from 'vitest';
import { renderOperationTree } from '../../../cli/follow/operation-tree.ts';
import { renderPlan } from '../../../cli/render/plan.ts';
import { paintLines } from '../../../cli/render/text.ts';
import type { ClusterPlan } from '../../../domain/plan/cluster-plan.ts';
import { at, runningState, sampleMachine, sampleStep } from './support/sample-cluster.ts';

const plain = pc.createColors(false);

function planOf(workers: number): ClusterPlan {
  const machines = Array.from({ length: workers }, (_, index) => `demo-md-0-(new ${index + 1})`);
  const step = { owner: 'demo-md-0', role: 'worker' as const, to: 'v1.34.4/a', reasons: ['replicas'] };
  const steps = machines.flatMap((machine, index) => [
    { ...step, kind: 'ProvisionMachine' as const, machine, round: index },
    { ...step, kind: 'JoinWorker' as const, machine, round: index + 1 },
  ]);
  return { cluster: 'demo', action: 'change', reasons: [], changes: [], steps, waiting: [] };
}

const stepsIn = (text: string): readonly string[] =>
  text
    .split('\n')
    .slice(1)
    .map((line) => line.trim().replaceAll(/ {2,}/g, ' | '));

describe('equal steps of several Machines in a printed plan', () => {
  test('a printed plan shows one line with a count if more than ten Machines have the same step', () => {
    expect(stepsIn(renderPlan(planOf(400), plain))).toEqual([
      '+ 400 Machines of demo-md-0 | provision | replicas',
      '+ 400 Machines of demo-md-0 | join | replicas',
    ]);
  });

  test("a printed plan lists each Machine's steps separately for up to ten Machines, and always with -o wide", () => {
    expect(stepsIn(renderPlan(planOf(10), plain))).toHaveLength(20);
    expect(stepsIn(renderPlan(planOf(400), plain, { wide: true }))).toHaveLength(800);
  });
});

test("an operation's progress shows many healthy Machines as a number, and names one that is Blocked", () => {
  const workers = Array.from({ length: 40 }, (_, index) => sampleMachine(`demo-md-0-${index}`, 'Running'));
  const state = { ...runningState(), machines: workers };
  const step = sampleStep({
    id: 'cluster/demo/machine/demo-md-0-7/remove',
    kind: 'RemoveMachine',
    machine: 'demo-md-0-7',
    state: 'Blocked',
    operation: state.operations.at(-1)?.id ?? '',
  });
  const lines = paintLines(renderOperationTree({ at: at(60), state: { ...state, steps: [step] }, steps: {} }), plain).split('\n');
  expect(lines.filter((line) => line.includes('39 Machines'))).toEqual([expect.stringMatching(/✓ 39 Machines +Running$/)]);
  expect(lines.filter((line) => line.includes('demo-md-0-'))).toEqual([expect.stringContaining('✗ demo-md-0-7')]);
});
