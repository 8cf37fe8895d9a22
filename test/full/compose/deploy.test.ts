import { expect, test } from 'vitest';
import { scratchOfTest } from '../../scratch.ts';
import { shellIn } from './compose.ts';
import { installPrometheus } from './programs.ts';

const sh = shellIn(import.meta.dirname, { ...process.env, DEPLOY: `${import.meta.dirname}/../../../deploy` });

test("systemd reports no warnings for the unit file of Slipway's worker", async () => {
  const units = '"$DEPLOY/slipway-worker@9464.service"';
  // A host that runs Docker without systemd has no docker.service.
  const engine = `printf '[Service]\\nExecStart=/bin/true\\n' > "$1/docker.service"`;
  expect(await sh(`${engine}; SYSTEMD_UNIT_PATH="$1:" systemd-analyze verify ${units} 2>&1`, scratchOfTest())).toBe('');
});

test('every Prometheus alert rule fires for its cause, and none fires for a healthy installation', async () => {
  await installPrometheus();
  expect(await sh('promtool test rules alerts.yml')).toContain('SUCCESS');
});
