import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { readInside } from '../../e2e/harness/docker.ts';
import { kubectlFor } from '../../e2e/harness/kubectl.ts';
import { untilTrue } from '../../e2e/harness/until.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { getMachines } from '../../e2e/harness/views.ts';
import { startTestHosts } from './test-hosts.ts';

const installed = useInstallation('new-address');

test("after a worker's host has got a new address, the API server reaches its kubelet there", async () => {
  const installation = installed();
  const lent = await startTestHosts({ count: 2, label: 'moved' });
  onTestFinished(lent.remove);
  const keyFile = join(installation.home.root, 'owner-key');
  await writeFile(keyFile, lent.key.privateKey, { mode: 0o600 });
  const login = ['--user', lent.user, '--key-file', keyFile, '--trust-on-first-use'];
  for (const { name, address } of lent.hosts) await installation.succeed(['host', 'add', address, '--name', name, ...login]);
  const cluster = installation.clusterName('moved');
  await installation.succeed(['create', 'cluster', cluster, '--infrastructure', 'ssh', '--worker-machine-count', '1']);
  const kubectl = await kubectlFor(installation, cluster);
  const [, worker] = await getMachines(installation, cluster);
  const host = lent.hosts.find(({ address }) => address === worker?.address);
  if (host === undefined) throw new Error('no host has the worker');

  const address = host.address.replace(/\d+$/, '200');
  const script = `route=$(ip route show default); ip address flush dev eth0; ip address add ${address}/16 dev eth0; ip route add $route`;
  await readInside(host.name, script);
  await installation.succeed(['host', 'add', address, '--name', host.name, ...login]);

  const ofNode = ['get', 'node', worker?.name ?? '', '-o', 'jsonpath={.status.addresses[?(@.type=="InternalIP")].address}'];
  await untilTrue('the Node to report the new address', async () => (await kubectl(...ofNode)) === address);
  const askKubelet = () => kubectl('get', '--raw', `/api/v1/nodes/${worker?.name}/proxy/healthz`);
  await expect.poll(askKubelet, { interval: 2000, timeout: 150_000 }).toBe('ok');
});
