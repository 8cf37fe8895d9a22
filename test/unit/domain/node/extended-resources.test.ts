import { expect, test } from 'vitest';
import { EXTENDED_RESOURCES_ANNOTATION, readExtendedResources } from '../../../../api/extended-resources.ts';
import { decideCapacity } from '../../../../domain/node/node-labels.ts';

const having = (text: string) => ({ annotations: { [EXTENDED_RESOURCES_ANNOTATION]: text } });

test('reads the extended-resources annotation as resource names with integer amounts', () => {
  expect(readExtendedResources(having('example.com/cpu=8k, example.com/fpga=2').annotations)).toEqual({
    'example.com/cpu': 8000,
    'example.com/fpga': 2,
  });
});

test.for(['fpga=2', 'kubernetes.io/fpga=2', 'example.com/fpga=0.5', 'example.com/fpga', 'example.com/a=1,example.com/a=2'])(
  'refuses %j as the value of the extended-resources annotation',
  (text) => {
    expect(readExtendedResources(having(text).annotations)).toBeUndefined();
  },
);

test("updating a Node's extended resources follows the manifest, and does not touch resources of device plugins", () => {
  const capacity = { 'example.com/a': 0, 'example.com/b': 2, 'example.com/c': 3, 'example.com/gpu': 1 };
  const node = { ...having('example.com/a=1,example.com/b=2,example.com/c=3'), capacity };
  expect(decideCapacity(node, having('example.com/a=1,example.com/b=2'))).toEqual({ 'example.com/a': 1, 'example.com/c': null });
});
