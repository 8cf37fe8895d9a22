import { expect, test } from 'vitest';
import { compileFlags } from '../../../node-image/setup/go-build.mjs';
import { scratchOfTest } from '../../scratch.ts';
import { shellIn } from './compose.ts';
import { installPrometheus } from './programs.ts';

const sh = shellIn(import.meta.dirname, { ...process.env, DEPLOY: `${import.meta.dirname}/../../../deploy` });

test('systemd reports no warnings for the unit files of the worker and the backup', async () => {
  const units = '"$DEPLOY/slipway-worker@9464.service" "$DEPLOY/slipway-backup.service" "$DEPLOY/slipway-backup.timer"';
  // A host that runs Docker without systemd has no docker.service.
  const engine = `printf '[Service]\\nExecStart=/bin/true\\n' > "$1/docker.service"`;
  expect(await sh(`${engine}; SYSTEMD_UNIT_PATH="$1:" systemd-analyze verify ${units} 2>&1`, scratchOfTest())).toBe('');
});

test('every Prometheus alert rule fires for its cause, and none fires for a healthy installation', async () => {
  await installPrometheus();
  expect(await sh('promtool test rules alerts.yml')).toContain('SUCCESS');
});

test("the dashboard follows Grafana's schema", async () => {
  const folder = scratchOfTest();
  const sdk = 'github.com/grafana/grafana-foundation-sdk/go@v0.0.22';
  await sh(
    `cp check-dashboard.go "$1"; cd "$1"; go mod init check; go get ${sdk}; CGO_ENABLED=0 go build ${compileFlags.join(' ')} -mod=mod -o check .`,
    folder,
  );
  await sh('"$1/check" < "$DEPLOY/grafana-dashboard.json"', folder);
  await expect(sh('sed s/gridPos/grid/ "$DEPLOY/grafana-dashboard.json" | "$1/check"', folder)).rejects.toThrow('unexpected field');
});
