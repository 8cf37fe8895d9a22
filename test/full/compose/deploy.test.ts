import { expect, onTestFinished, test } from 'vitest';
import { compileFlags } from '../../../setup/go-build.mjs';
import { toolPath } from '../../../config/tool-paths.mjs';
import { readInside } from '../../e2e/harness/docker.ts';
import { until } from '../../e2e/harness/until.ts';
import { scratchOfTest } from '../../scratch.ts';
import { startTestHosts } from '../hosts/test-hosts.ts';
import { shellIn } from './compose.ts';
import { installPrometheus } from './programs.ts';
import { searchAttributes } from '../../../client/temporal/search-attributes.ts';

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

test("Slipway's dashboard is valid under Grafana's schema", async () => {
  const folder = scratchOfTest();
  const sdk = 'github.com/grafana/grafana-foundation-sdk/go@v0.0.22';
  await sh(
    `cp check-dashboard.go "$1"; cd "$1"; go mod init check; go get ${sdk}; CGO_ENABLED=0 go build ${compileFlags.join(' ')} -mod=mod -o check .`,
    folder,
  );
  await sh('"$1/check" < "$DEPLOY/grafana-dashboard.json"', folder);
  await expect(sh('sed s/gridPos/grid/ "$DEPLOY/grafana-dashboard.json" | "$1/check"', folder)).rejects.toThrow('unexpected field');
});

test('systemd runs two workers of the installed package, and restarts one that is killed', async () => {
  const lent = await startTestHosts({ count: 1, label: 'unit' });
  onTestFinished(lent.remove);
  const host = lent.hosts[0]?.name ?? '';
  await sh(
    `package=$(cd "$DEPLOY/.."; npm pack --silent --pack-destination "$2" | tail -n 1)
    npm install --no-audit --no-fund --prefix "$2/slipway" "$2/$package"
    docker cp "$2/slipway" "$1:/opt"; docker cp "$3" "$1:/usr/local/bin"; docker cp "$4" "$1:/usr/local/bin/node"
    docker cp --follow-link "$(ldd "$4" | awk '/libatomic/ { print $3 }')" "$1:/usr/lib/libatomic.so.1"
    docker cp "$DEPLOY/slipway-worker@.service" "$1:/etc/systemd/system"`,
    host,
    scratchOfTest(),
    toolPath('temporal'),
    process.execPath,
  );
  const attributes = Object.entries(searchAttributes).map(([name, type]) => `--search-attribute ${name}=${type}`);
  await readInside(
    host,
    `set -e; useradd --system slipway; groupadd --force docker
    mkdir -p /etc/slipway; echo TEMPORAL_ADDRESS=127.0.0.1:7233 >/etc/slipway/worker.env
    systemd-run temporal server start-dev --headless ${attributes.join(' ')}
    systemctl enable --now slipway-worker@9464 slipway-worker@9465`,
  );
  const untilStarts = (count: number) =>
    until(`${count} starts of workers`, async () => {
      const log = await readInside(host, 'journalctl -t slipway-worker -o cat');
      if (log.match(/^worker ready/gm)?.length !== count) throw new Error(log);
      return log;
    });
  await untilStarts(2);
  await readInside(host, 'systemctl kill --signal=KILL slipway-worker@9464');
  await untilStarts(3);
  expect(await readInside(host, 'systemctl is-active slipway-worker@9464 slipway-worker@9465')).toBe('active\nactive');
});
