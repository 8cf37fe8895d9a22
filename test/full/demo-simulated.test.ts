import { expect, test } from 'vitest';
import { newestRelease } from '../../api/kubernetes-releases.mjs';
import { useInstallation } from '../e2e/harness/use-installation.ts';
import { getMachines } from '../e2e/harness/views.ts';

const installed = useInstallation('demo-simulated');

test.for(['first', 'second'])('the simulated demo creates, remediates and upgrades a cluster, in its %s run', async () => {
  const operations = await installed().succeed(['demo', '--simulated']);
  expect(operations).toMatch(/create +Succeeded.*\n.*repair +Succeeded.* slipway\n.*apply +Succeeded/);
  expect(`${installed().transcript.at(-1)?.stderr}${operations}`.split('\n').length).toBeLessThan(150);
  const machines = await getMachines(installed(), 'demo-simulated');
  expect(machines).toMatchObject(Array.from({ length: 6 }, () => ({ phase: 'Running', version: newestRelease })));
});
