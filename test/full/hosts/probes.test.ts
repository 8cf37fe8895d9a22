import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { readInside } from '../../e2e/harness/docker.ts';
import { until } from '../../e2e/harness/until.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { startTestHosts } from './test-hosts.ts';

const installed = useInstallation('probes');

/** Installs an HTTP service on port 8080 that needs the header of the probe. It starts at the next boot. */
const installService = String.raw`
cat >/usr/local/bin/health <<'END'
#!/bin/bash
status=401
while read -r line && [[ $line != $'\r' ]]; do [[ $line != *canary* ]] || status=200; done
printf 'HTTP/1.0 %s -\r\n\r\n' $status
END
chmod +x /usr/local/bin/health
printf '[Socket]\nListenStream=8080\nAccept=yes\n[Install]\nWantedBy=sockets.target\n' >/etc/systemd/system/health.socket
printf '[Service]\nExecStart=-/usr/local/bin/health\nStandardInput=socket\n' >/etc/systemd/system/health@.service
systemctl enable health.socket`;

test('a failing probe is not trusted until another one passes, and then reboots its host, which cures it', async () => {
  const installation = installed();
  const cluster = installation.clusterName('probed');
  const lent = await startTestHosts({ count: 1, label: 'probes' });
  onTestFinished(lent.remove);
  await readInside(lent.hosts[0]?.name ?? '', installService);
  const path = (name: string): string => join(installation.home.root, name);
  await writeFile(path('key'), lent.key.privateKey, { mode: 0o600 });
  const importPool = async (...probes: readonly object[]): Promise<void> => {
    const livenessProbes = probes.map((probe) => ({ ...probe, periodSeconds: 2, timeoutSeconds: 5 }));
    const spec = { user: lent.user, hosts: lent.hosts, livenessProbes };
    await writeFile(path('pool.yaml'), JSON.stringify({ ...head('SSHHostPool'), spec }));
    await installation.succeed(['host', 'import', '-f', path('pool.yaml'), '--key-file', path('key'), '--trust-on-first-use']);
  };
  const untilShown = (args: readonly string[], text: string): Promise<string> =>
    until(text, async () => [await installation.succeed(args)].find((shown) => shown.includes(text)), { everyMs: 5_000 });
  const httpGet = { port: 8080, path: '/healthz', httpHeaders: [{ name: 'Authorization', value: 'Bearer canary' }] };
  await importPool({ httpGet });
  const generated = await installation.succeed([
    'generate',
    'cluster',
    '--long',
    cluster,
    '--infrastructure',
    'ssh',
    '--worker-machine-count',
    '0',
  ]);
  const policy = {
    ...head('RemediationPolicy'),
    spec: { clusterName: cluster, rules: [{ signal: 'LivenessProbeFailed', action: 'restart' }] },
  };
  await writeFile(path('cluster.yaml'), `${generated}\n---\n${JSON.stringify(policy)}`);
  await installation.succeed(['apply', '-f', path('cluster.yaml'), '--yes']);
  const describe = ['describe', 'cluster', cluster];

  expect(await untilShown(describe, 'ProbeNotTrusted')).toContain('it fails (connection refused), but no probe of this worker succeeds');
  expect(await installation.succeed(['get', 'operations', '--cluster', cluster])).not.toContain('repair');

  await importPool({ httpGet }, { tcpSocket: { port: 22 } });
  expect(await untilShown(describe, 'LivenessProbeFailed')).toMatch(/httpGet :8080\/healthz of Machine \S+ fails: connection refused/);

  expect(await untilShown(['get', 'remediations', '--cluster', cluster], 'Recovered')).toContain('LivenessProbeFailed');
  expect(await readInside(lent.hosts[0]?.name ?? '', 'systemctl is-active health.socket')).toBe('active');
  expect(await installation.succeed(['history', `cluster/${cluster}`, '-o', 'wide'])).not.toContain('canary');
});

function head(kind: string): object {
  return { apiVersion: 'slipway.dev/v1alpha1', kind, metadata: { name: 'lab' } };
}
