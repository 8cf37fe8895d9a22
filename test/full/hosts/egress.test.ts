import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { docker, readInside } from '../../e2e/harness/docker.ts';
import { kubectlFor } from '../../e2e/harness/kubectl.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { getMachines } from '../../e2e/harness/views.ts';
import { set, withSettings, writeDocuments } from '../../unit/api/support/small-manifest.ts';
import { readValues } from '../../unit/api/support/to-v1beta2.ts';
import { login, registries, runBox, startCompany } from './company.ts';
import { useOnly } from './package-repository.ts';
import { startTestHosts, type TestHosts } from './test-hosts.ts';

const installed = useInstallation('egress');
let lent: TestHosts;
let company: Awaited<ReturnType<typeof startCompany>>;

beforeAll(async () => {
  lent = await startTestHosts({ count: 2, label: 'egress' });
  company = await startCompany(lent.network, ['curl', 'libcurl4', 'socat']);
});
afterAll(async () => {
  await company.repository.remove();
  await lent.remove();
});

const egressOf = async (...args: Parameters<typeof company.describeEgress>): Promise<string> =>
  `---\n${writeDocuments(await company.describeEgress(...args))}`;

async function apply(manifest: string): Promise<string> {
  const path = join(installed().home.root, 'cluster.yaml');
  await writeFile(path, manifest);
  await installed().succeed(['apply', '-f', path, '--yes']);
  const output = installed().transcript.at(-1)?.stderr ?? '';
  expect(output).not.toContain(login.password.slice(0, 8));
  return output;
}

const runFrom = async (cluster: string, registry: string, nodeName?: string): Promise<string> =>
  runBox(await kubectlFor(installed(), cluster), registry, nodeName);

test("hosts get their packages through the proxy and their Pods from the company's registries, and are given back as they were", async () => {
  const { succeed, home } = installed();
  const cluster = installed().clusterName('hosts');
  const [host = '', balancer = ''] = lent.hosts.map(({ name }) => name);
  await readInside(balancer, `${useOnly(company.repository)}\napt-get purge --yes socat; apt-get clean`);
  await readInside(
    host,
    `${useOnly(company.repository)}
apt-get purge --yes curl; apt-get clean
mkdir -p /etc/containerd/certs.d/${registries.own} /etc/containerd/certs.d/owner.test; cd /etc/containerd/certs.d
echo '# of the owner' >${registries.own}/hosts.toml
printf '[host."https://${registries.company}"]\\n' >owner.test/hosts.toml`,
  );
  const readFiles = () =>
    readInside(host, 'find /etc/containerd /etc/ssl/certs/*.crt /etc/systemd/system/containerd* -type f,l -exec sha256sum {} + | sort');
  const before = await readFiles();
  await writeFile(join(home.root, 'key'), lent.key.privateKey, { mode: 0o600 });
  const flags = ['--user', lent.user, '--key-file', join(home.root, 'key'), '--trust-on-first-use'];
  for (const { name, address } of lent.hosts) await succeed(['host', 'add', address, '--name', name, ...flags]);
  const plain = await succeed(['generate', 'cluster', '--long', cluster, '--infrastructure', 'ssh', '--worker-machine-count', '0']);
  const endpoint = { controlPlaneEndpoint: { host: company.address.replace(/\d+$/, '200') }, loadBalancer: { hosts: [balancer] } };
  const generated = writeDocuments(readValues(plain).map((document) => withSettings(document, set('SSHCluster', 'spec', endpoint))));

  await apply(generated + (await egressOf(cluster, company.address)));
  expect(await company.readProxyLog()).toMatch(/packages.company.test\/pool\/socat[^]*pool\/curl/);
  for (const registry of [...Object.values(registries), 'owner.test']) expect(await runFrom(cluster, registry)).toBe('Running');
  const pull = (registry: string) => installed().run(['host', 'check', host, '--pull', `${registry}/tools/box:1`]);
  expect(await pull(registries.own)).toMatchObject({ code: 0 });
  expect(await pull('far.test')).toMatchObject({ code: 1, stdout: expect.stringMatching(/cannot pull far.test[^]*Forbidden/) });
  expect(await readInside(host, `grep -rlsF -e 'p@ss' -e 'p%40ss' /etc /run/*.toml | xargs stat -c %a | sort -u`)).toBe('600');

  const kubectl = await kubectlFor(installed(), cluster);
  const readContainers = () => kubectl('get', 'pod', 'box-1', '-o', 'jsonpath={.status.containerStatuses[0].containerID}');
  const containers = await readContainers();
  expect(await apply(generated + (await egressOf(cluster, company.address, '*')))).toContain('need no new Machine');
  expect(await runFrom(cluster, 'far.test')).toBe('Running');
  expect(await readContainers()).toBe(containers);
  // Nothing of the cluster's own traffic has gone to the proxy.
  expect(await company.readProxyLog()).not.toMatch(/CONNECT \d/);

  await succeed(['delete', 'cluster', cluster, '--yes']);
  expect(await succeed(['host', 'list'])).not.toContain('quarantined');
  expect(await readFiles()).toBe(before);
  expect(await readInside(balancer, 'find /etc/slipway /usr/local/share/ca-certificates -name "*slipway*" 2>/dev/null || true')).toBe('');
}, 900_000);

test('a running cluster in Docker gets a ClusterEgress, passes it on to a new Machine, and loses it again', async () => {
  const { succeed } = installed();
  const cluster = installed().clusterName('docker');
  const generate = (workers: number) => succeed(['generate', 'cluster', '--long', cluster, '--worker-machine-count', String(workers)]);
  await apply(await generate(0));
  const [first] = await getMachines(installed(), cluster);
  const [container] = await docker.listContainers({ filters: { name: [first?.name ?? ''] } });
  const [network = ''] = Object.keys(container?.NetworkSettings.Networks ?? {});
  const proxy = first?.address.replace(/\d+$/, '250') ?? '';
  await docker.getNetwork(network).connect({ Container: company.container, EndpointConfig: { IPAMConfig: { IPv4Address: proxy } } });

  const egress = await egressOf(cluster, proxy, 'far.test');
  await apply((await generate(1)) + egress);
  const machines = await getMachines(installed(), cluster);
  expect(machines.map(({ name }) => name)).toEqual([first?.name, expect.any(String)]);
  for (const { name } of machines) {
    for (const registry of [registries.company, 'far.test']) expect(await runFrom(cluster, registry, name)).toBe('Running');
  }

  await apply(await generate(1));
  expect(await runFrom(cluster, registries.company)).toContain('lookup registry.company.test');
  await docker.getNetwork(network).disconnect({ Container: company.container });
  await succeed(['delete', 'cluster', cluster, '--yes']);
}, 900_000);
