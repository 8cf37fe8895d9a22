import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { versions } from '../../../api/versions.mjs';
import { readInside } from '../../e2e/harness/docker.ts';
import { kubectlFor } from '../../e2e/harness/kubectl.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { getMachines } from '../../e2e/harness/views.ts';
import { ensureDebian13 } from './other-systems.ts';
import { startTestHosts } from './test-hosts.ts';

const installed = useInstallation('systems');

/** Removes the package managers, makes bash the shell as on Red Hat and SUSE, and switches to the Rust programs of Ubuntu 26.04. */
const makeForeign = `set -eu
rm /usr/bin/apt-get /usr/bin/dnf /usr/bin/zypper
ln -sf bash /usr/bin/sh
ln -sf sudo-rs /usr/bin/sudo
for program in /usr/lib/cargo/bin/coreutils/*; do
  case \${program##*/} in cp | df | mv | rm | true) ;; *) cp -sf "$program" /usr/bin ;; esac
done`;

test("a cluster runs behind firewalld after host check's remedies, on Debian 13 and on a host without a package manager", async () => {
  const installation = installed();
  const cluster = installation.clusterName('mixed');
  const lent = await startTestHosts({ count: 2, label: 'systems', image: await ensureDebian13() });
  onTestFinished(lent.remove);
  const [keyFile, manifest] = [join(installation.home.root, 'owner-key'), join(installation.home.root, 'mixed.yaml')];
  await writeFile(keyFile, lent.key.privateKey, { mode: 0o600 });
  await readInside(lent.hosts[0]?.name ?? '', makeForeign);
  for (const { name, address } of lent.hosts) {
    await readInside(name, 'systemctl start firewalld');
    const login = ['--user', lent.user, '--key-file', keyFile, '--trust-on-first-use'];
    await installation.succeed(['host', 'add', address, '--name', name, ...login]);
  }

  const { stdout } = await installation.run(['host', 'check', '--all']);
  expect(stdout).toMatch(/TCP 10250.* cannot be reached/);
  const [openPorts = '', trustPods = ''] = stdout.match(/sudo firewall-cmd .*/g) ?? [];
  expect([openPorts, trustPods]).toEqual([expect.stringContaining('--zone=public'), expect.stringContaining('--zone=trusted')]);
  const onAll = (script: string) => Promise.all(lent.hosts.map(({ name }) => readInside(name, script)));
  await onAll(openPorts);
  const foreign = lent.hosts[0]?.name ?? '';
  await readInside(foreign, 'mv /usr/sbin/nft /root');
  expect(await installation.succeed(['host', 'check', '--all'])).toContain('it lacks nft');
  await readInside(foreign, 'mv /root/nft /usr/sbin');

  await writeFile(
    manifest,
    await installation.succeed(['generate', 'cluster', '--long', cluster, '--infrastructure', 'ssh', '--worker-machine-count', '1']),
  );
  expect((await installation.run(['apply', '-f', manifest, '--yes'])).stderr).toContain('firewalld trusts no Pod network');
  await onAll(trustPods);
  await installation.succeed(['host', 'check', '--all']);
  await installation.succeed(['apply', '-f', manifest, '--yes']);
  const kubectl = await kubectlFor(installation, cluster);
  for (const { name, role } of await getMachines(installation, cluster)) {
    const overrides = JSON.stringify({ spec: { nodeName: name } });
    await kubectl('run', `on-${role}`, `--image=slipway.dev/probe:${versions.probe}`, `--overrides=${overrides}`);
  }
  await kubectl('wait', '--for=condition=Ready', 'pods', '--all', '--timeout=5m');
  const podIP = await kubectl('get', 'pod', 'on-control-plane', '-o', 'jsonpath={.status.podIP}');
  const askOtherPod = () => kubectl('exec', 'on-worker', '--', '/probe', 'fetch', `http://${podIP}:8080/`);
  expect(await askOtherPod()).toContain('on-control-plane');
  await expect
    .poll(() => kubectl('exec', 'on-worker', '--', '/probe', 'resolve', 'kubernetes.default.svc.cluster.local'))
    .toMatch(/^\d+\./);
  expect(await installation.succeed(['host', 'check', '--all'])).not.toMatch(/firewall|has been run only/);

  await installation.succeed(['delete', 'cluster', cluster, '--yes']);
  expect(await installation.succeed(['host', 'list'])).not.toContain('quarantined');
});
