import pc from 'picocolors';
import { expect, test } from 'vitest';
import { renderOperationTree } from '../../../cli/follow/operation-tree.ts';
import { paintLines } from '../../../cli/render/text.ts';
import { at, runningState, sampleMachine, sampleStep } from './support/sample-cluster.ts';

const plain = pc.createColors(false);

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
