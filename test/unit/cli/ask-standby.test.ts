import { expect, test } from 'vitest';
import { isForStandby } from '../../../cli/ask-standby.mjs';

test.for([
  ['get clusters', true],
  ['get machines --cluster=prod -o wide', true],
  ['describe prod -ojson', true],
  ['get kubeconfig prod', false],
  ['get Kubeconfig/prod', false],
  ['get manifest prod', false],
  ['get clusters -w', false],
  ['get clusters --help', false],
  ['-v get clusters', false],
  ['delete cluster prod', false],
] as const)('the standby takes "%s": %s', ([line, isTaken]) => {
  expect(isForStandby(line.split(' '))).toBe(isTaken);
});
