import { expect, test } from 'vitest';
import { checkTimeZone } from '../../../api/validation/time-zones.ts';
import { generateManifest } from '../../../api/generate/manifest.ts';
import { versions } from '../../../api/versions.mjs';
import { adviceOf } from './support/parse-good.ts';

test('the abbreviation of a time zone is refused, unless it stands for one set of rules', () => {
  const names = ['BST', 'est', 'IST', 'PST', 'UTC', 'CET', 'Japan', 'Europe/London'];
  expect(names.filter((name) => checkTimeZone(name) === undefined)).toEqual(['UTC', 'CET', 'Japan', 'Europe/London']);
});

const options = { name: 'demo', kubernetesVersion: versions.kubernetes, controlPlaneMachineCount: 1, workerMachineCount: 0 };

test.for(['283746501928374651', '1.10', '0644', '1e3', '0x1F', 'True'])('the advice for the unquoted %s quotes that', (written) => {
  const manifest = generateManifest(options).replace('metadata:\n', `$&  labels: {version: ${written}}\n`);
  expect(adviceOf(manifest).join()).toContain(`quote it: "${written}"`);
});
