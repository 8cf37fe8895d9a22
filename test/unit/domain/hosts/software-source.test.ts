import { expect, test } from 'vitest';
import { decideSource } from '../../../../domain/hosts/software-source.ts';

const upstream = { pinned: { files: {}, images: [] } };

test.for([
  ['a new cluster asks the sites, also if a software file exists', { isSetUp: true }, 'ask'],
  ['a second architecture gets the source of the first', { earlier: [upstream], isRunning: true, isSetUp: true }, 'upstream'],
  ['a cluster keeps its software file', { earlier: [{}] }, 'file'],
  ['a cluster of 0.4.0 keeps its software file until its upgrade', { isRunning: true, isSetUp: true }, 'file'],
  ['a cluster in a new installation asks the sites, because nothing is set up', { isRunning: true }, 'ask'],
  ['SLIPWAY_SOFTWARE is the way out if upstream has withdrawn a release', { isFileOnly: true, earlier: [upstream] }, 'file'],
] as const)('%s', ([, facts, action]) => {
  expect(decideSource({ isFileOnly: false, earlier: [], isRunning: false, isSetUp: false, ...facts }).action).toBe(action);
});
