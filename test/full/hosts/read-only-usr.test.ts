import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { versions } from '../../../api/versions.mjs';
import { readInside } from '../../e2e/harness/docker.ts';
import { kubectlFor } from '../../e2e/harness/kubectl.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { startTestHosts } from './test-hosts.ts';

const installed = useInstallation('immutable');

/** Gives a host ostree's layout: /usr is read-only, and /opt is a link into /var. kube-proxy mounts the folder of kernel modules. */
const makeImmutable = `set -eu
mkdir -p /usr/lib/modules /var/opt; cp -a /opt/. /var/opt; rm -r /opt; ln -s var/opt /opt
mount --rbind /usr /usr; mount -o remount,bind,ro /usr`;

test('a cluster runs on hosts with a read-only /usr, and host check names a tool that such a host lacks', async () => {
  const installation = installed();
  const { succeed, home } = installation;
  const cluster = installation.clusterName('fixed');
  const lent = await startTestHosts({ count: 2, label: 'immutable' });
  onTestFinished(lent.remove);
  const [keyFile, manifest] = [join(home.root, 'owner-key'), join(home.root, 'fixed.yaml')];
  await writeFile(keyFile, lent.key.privateKey, { mode: 0o600 });
  const onAll = (script: string) => Promise.all(lent.hosts.map(({ name }) => readInside(name, script)));
  await onAll(`mv /usr/bin/curl /var/curl; ln -s /run/curl /usr/bin/curl\n${makeImmutable}`);
  for (const { address } of lent.hosts) {
    await installation.run(['host', 'add', address, '--user', lent.user, '--key-file', keyFile, '--trust-on-first-use']);
  }
  expect((await installation.run(['host', 'check', '--all'])).stdout).toContain('it lacks curl, and its /usr is read-only');
  await onAll('ln -s /var/curl /run/curl; mount -o bind,ro /var/opt /var/opt');
  expect((await installation.run(['host', 'check', '--all'])).stdout).toContain('/opt/cni, where the file system is read-only');
  await onAll('umount /var/opt');
  await succeed(['host', 'check', '--all']);

  await writeFile(manifest, await succeed(['generate', 'cluster', cluster, '--infrastructure', 'ssh', '--worker-machine-count', '1']));
  await succeed(['apply', '-f', manifest, '--yes']);
  const kubectl = await kubectlFor(installation, cluster);
  await kubectl('run', 'probe', `--image=slipway.dev/probe:${versions.probe}`);
  await kubectl('wait', '--for=condition=Ready', 'pod/probe', '--timeout=5m');
  await expect.poll(() => kubectl('exec', 'probe', '--', '/probe', 'resolve', 'kubernetes.default.svc.cluster.local')).toMatch(/^\d+\./);
  for (const path of await onAll("systemctl start slipway-images.service && sh -lc 'command -v kubeadm'")) {
    expect(path.trim()).toBe('/opt/slipway/usr/bin/kubeadm');
  }
  await succeed(['backup', 'create', cluster]);
  await expect(succeed(['host', 'patch', cluster, '--yes'])).rejects.toThrow('its /usr is read-only');

  await succeed(['delete', 'cluster', cluster, '--yes']);
  expect(await succeed(['host', 'list'])).not.toContain('quarantined');
});
