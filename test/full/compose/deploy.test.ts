import { expect, test } from 'vitest';
import { scratchOfTest } from '../../scratch.ts';
import { shellIn } from './compose.ts';
import { installPrometheus } from './programs.ts';

const sh = shellIn(import.meta.dirname, { ...process.env, DEPLOY: `${import.meta.dirname}/../../../deploy` });

test('systemd finds nothing to warn of in the unit', async () => {
  const units = '"$DEPLOY/slipway-worker@9464.service"';
  // A host that runs Docker without systemd has no docker.service.
  const engine = `printf '[Service]\\nExecStart=/bin/true\\n' > "$1/docker.service"`;
  expect(await sh(`${engine}; SYSTEMD_UNIT_PATH="$1:" systemd-analyze verify ${units} 2>&1`, scratchOfTest())).toBe('');
});

test('every alert fires for its cause, and none for a healthy installation', async () => {
  await installPrometheus();
  expect(await sh('promtool test rules alerts.yml')).toContain('SUCCESS');
});
