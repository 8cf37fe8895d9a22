import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { versions } from '../../../api/versions.mjs';
import { kubectlFor } from '../../e2e/harness/kubectl.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { getMachines } from '../../e2e/harness/views.ts';
import { startTestHosts } from './test-hosts.ts';
import { createVirtualHost } from './virtual-host.ts';

const installed = useInstallation('arm64');
/** An emulated processor is some twenty times slower. */
const patiently = { timeout: 10 * 60_000, interval: 3000 };
// The first run also builds the host's disk, and compiles Kubernetes for arm64 if it cannot download the release.
vi.setConfig({ testTimeout: 120 * 60_000 });

test('an arm64 host without a container runtime joins an amd64 control plane, and their Pods reach each other', async () => {
  const installation = installed();
  const { root } = installation.home;
  const cluster = installation.clusterName('mixed');
  const lent = await startTestHosts({ count: 1, label: 'arm64' });
  onTestFinished(lent.remove);
  const [keyFile, manifest] = [join(root, 'owner-key'), join(root, 'mixed.yaml')];
  await writeFile(keyFile, lent.key.privateKey, { mode: 0o600 });
  const virtual = await createVirtualHost(lent, { folder: root, keyFile, architecture: 'arm64' });
  onTestFinished(virtual.remove);
  const add = (address: string) =>
    installation.succeed(['host', 'add', address, '--user', lent.user, '--key-file', keyFile, '--trust-on-first-use']);

  await add(lent.hosts[0]?.address ?? '');
  const generate = ['generate', 'cluster', '--long', cluster, '--infrastructure', 'ssh', '--worker-machine-count', '0'];
  await writeFile(manifest, await installation.succeed(generate));
  await installation.succeed(['apply', '-f', manifest, '--yes']);
  await add(await virtual.boot(200));
  // Unpacking an image takes the emulated processor longer than the kubelet's default of two minutes.
  await virtual.run('echo KUBELET_EXTRA_ARGS=--runtime-request-timeout=15m >/etc/default/kubelet');
  await installation.succeed(['scale', `machinedeployment/${cluster}-md-0`, '--replicas', '1'], { silenceMs: 30 * 60_000 });

  const kubectl = await kubectlFor(installation, cluster);
  const facts = '{range .items[*].status.nodeInfo}{.architecture} {.containerRuntimeVersion}{"\\n"}{end}';
  expect((await kubectl('get', 'nodes', '-o', `jsonpath=${facts}`)).trim().split('\n').toSorted()).toEqual(
    ['amd64', 'arm64'].map((architecture) => `${architecture} containerd://${versions.containerd.slice(1)}`),
  );
  expect(await virtual.run('runc --version')).toContain(`runc version ${versions.runc.slice(1)}`);
  const securityContext = { seccompProfile: { type: 'RuntimeDefault' } };
  for (const { name, role } of await getMachines(installation, cluster)) {
    const overrides = JSON.stringify({ spec: { nodeName: name, securityContext } });
    await kubectl('run', `on-${role}`, `--image=slipway.dev/probe:${versions.probe}`, `--overrides=${overrides}`);
  }
  await expect.poll(() => kubectl('get', 'pods', '-o', 'jsonpath={.items[*].status.phase}'), patiently).toBe('Running Running');
  await kubectl('expose', 'pod', 'on-control-plane', '--port=8080');
  await expect
    .poll(() => kubectl('exec', 'on-worker', '--', '/probe', 'fetch', 'http://on-control-plane:8080/'), patiently)
    .toContain('on-control-plane');

  await installation.succeed(['delete', 'cluster', cluster, '--yes']);
  expect(await installation.succeed(['host', 'list'])).not.toContain('quarantined');
  expect(await virtual.run('pgrep containerd || echo none')).toBe('none');
});
