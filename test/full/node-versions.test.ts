import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { findFreePorts } from '../e2e/harness/free-ports.ts';
import { createInstallation } from '../e2e/harness/installation.ts';
import { unpackReleasedHome } from '../e2e/harness/released-home.ts';
import { scratchOfTest } from '../scratch.ts';
import { shellIn } from './compose/compose.ts';
import { installFromConda } from './conda.ts';

/** The oldest Node.js of conda-forge that README.md allows, the oldest that runs Slipway without the bundled one, and the newest. */
test.each(['20.1', '24.3', '26'])('with Node.js %s, set-up runs and `slipway up` opens a released installation', async (version) => {
  const programs = await installFromConda(scratchOfTest(), `nodejs=${version}`);
  const installation = await createInstallation('node');
  onTestFinished(installation.remove);
  await unpackReleasedHome('8bf4e5a', installation.home.root);
  const checkout = fileURLToPath(new URL('../../', import.meta.url));
  const sh = shellIn(checkout, { ...installation.env, PATH: `${programs}${delimiter}${process.env['PATH']}` });

  expect(await sh('command -v node')).toContain(join(programs, 'node'));
  await sh('node setup/main.mjs --check --only tools');
  await sh('node cli/slipway.mjs up --port "$1" --ui-port "$2"', ...(await findFreePorts(2)).map(String));
  expect(await sh('node cli/slipway.mjs get clusters -o name')).toContain('rested');
});
