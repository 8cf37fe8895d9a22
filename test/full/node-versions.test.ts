import { spawnSync } from 'node:child_process';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { findFreePorts } from '../e2e/harness/free-ports.ts';
import { createInstallation } from '../e2e/harness/installation.ts';
import { unpackReleasedHome } from '../e2e/harness/released-home.ts';
import { scratchOfTest } from '../scratch.ts';
import { shellIn } from './compose/compose.ts';
import { installFromConda } from '../conda.ts';

const checkout = fileURLToPath(new URL('../../', import.meta.url));

test.each(['20', '24'])('with Node.js %s, the CLI, a provisioner and set-up say which version they need', async (version) => {
  const node = join(await installFromConda(scratchOfTest(), `nodejs=${version}`), 'node');
  for (const program of ['cli/slipway.mjs', 'provisioners/slipway-hetzner.mjs', 'setup/main.mjs']) {
    const { status, stderr } = spawnSync(node, [program], { cwd: checkout, encoding: 'utf8' });
    expect(stderr).toContain(`Slipway needs Node.js 26 or later, and this is ${version}.`);
    expect(status).toBe(program.startsWith('setup') ? 10 : 22);
  }
});

test('with an early Node.js 26, set-up runs and `slipway up` opens a released installation', async () => {
  const programs = await installFromConda(scratchOfTest(), 'nodejs=26.1');
  const installation = await createInstallation('node');
  onTestFinished(installation.remove);
  await unpackReleasedHome('8bf4e5a', installation.home.root);
  const sh = shellIn(checkout, { ...installation.env, PATH: `${programs}${delimiter}${process.env['PATH']}` });

  expect(await sh('command -v node')).toContain(join(programs, 'node'));
  await sh('node setup/main.mjs --check --only tools');
  await sh('node cli/slipway.mjs up --port "$1" --ui-port "$2"', ...(await findFreePorts(2)).map(String));
  expect(await sh('node cli/slipway.mjs get clusters -o name')).toContain('rested');
});
