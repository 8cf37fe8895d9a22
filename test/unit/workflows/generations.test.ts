import { expect, test } from 'vitest';
import {
  controlTaskQueue,
  generationOf,
  hostTaskQueue,
  makingTaskQueue,
  waitingTaskQueue,
  workflowGeneration,
} from '../../../workflows/contracts/contracts.ts';

/** Workflow generation of each release. The next release needs a higher one, so that its workers take over existing clusters. */
const released = { '8bf4e5a': 1, '8f7c8551': 9, '244a7d0f': 15, d916cd7a: 20, deb28ec8: 27 };

test('the version number (generation) of the current workflow code is higher than that of every release', () => {
  expect(workflowGeneration).toBeGreaterThan(Math.max(...Object.values(released)));
});

test.each([
  ['workflow code version (generation) 1', 'slipway', 1],
  ['workflow code version (generation) 1', 'slipway-host-local', 1],
  ['workflow code version (generation) 1', 'slipway-host-3', 1],
  ['workflow code version (generation) 3', 'slipway-3', 3],
  ['workflow code version (generation) 3', 'slipway-3-host-local', 3],
  ['the current workflow code version (generation)', controlTaskQueue, workflowGeneration],
  ['the current workflow code version (generation)', hostTaskQueue('rack-7'), workflowGeneration],
  ['no workflow code version (generation)', 'orders', undefined],
  ['no workflow code version (generation)', 'slipway-orders', undefined],
  ['no workflow code version (generation)', 'my-slipway', undefined],
])('%s is read from the task queue name %j', (_what, queue, generation) => {
  expect(generationOf(queue)).toBe(generation);
});

test('task queues that only run activities have no workflow code version (generation) in their names', () => {
  expect([waitingTaskQueue('local'), makingTaskQueue('local')]).toEqual(['slipway-host-local', 'slipway-host-local-machines']);
});
