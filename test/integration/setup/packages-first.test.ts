import { expect, test } from 'vitest';
import { parseSetupArguments } from '../../../setup/arguments.mjs';
import { planSteps } from '../../../setup/steps.mjs';
import { survey } from '../../../setup/survey.mjs';

test('set-up installs missing npm packages before it plans downloads, which need them', async () => {
  const wanted = parseSetupArguments(['--only', 'temporal']);
  const plan = await planSteps({ ...(await survey(wanted)), packages: false }, wanted.kubernetesVersion);
  expect(plan).toMatchObject({ steps: [{ name: 'npm' }], looksAgain: true });
});
