import { spawn } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { versions } from '../../../api/versions.mjs';
import { docker, readInside } from '../../e2e/harness/docker.ts';
import { findFreePorts } from '../../e2e/harness/free-ports.ts';
import { getNodes, isReady, kubectlFor } from '../../e2e/harness/kubectl.ts';
import { note } from '../../e2e/harness/note.ts';
import { describeOwner, ownerLabel } from '../../e2e/harness/owner.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { getMachines } from '../../e2e/harness/views.ts';
import { startTestHosts } from './test-hosts.ts';

const installed = useInstallation('two-networks');
const patiently = { interval: 2_000, timeout: 180_000 };

test('clusters run on the private network of hosts that the worker reaches only by SSH', { timeout: 25 * 60_000 }, async () => {
  const installation = installed();
  const inHome = (name: string): string => join(installation.home.root, name);
  const lent = await startTestHosts({ count: 2, label: 'nets' });
  const network = await docker.createNetwork({
    Name: `${lent.network}-private`,
    Internal: true,
    Labels: { [ownerLabel]: describeOwner() },
  });
  onTestFinished(async () => {
    await lent.remove();
    await network.remove();
  });
  const { Subnet: subnet = '' } = (await network.inspect()).IPAM?.Config?.[0] ?? {};
  const inside = (last: number): string => subnet.replace(/\d+\/\d+$/, String(last));
  const hosts = lent.hosts.map((host, index) => ({ ...host, nodeAddress: inside(index + 2) }));
  await writeFile(inHome('key'), lent.key.privateKey, { mode: 0o600 });
  const login = ['--user', lent.user, '--key-file', inHome('key'), '--trust-on-first-use'];
  for (const [index, { name, address }] of hosts.entries()) {
    await network.connect({ Container: name });
    // Only SSH comes in on the public network, and nothing from this machine on the private one.
    await readInside(
      name,
      `iptables -A INPUT -i eth0 -p tcp --dport 22 -j ACCEPT; iptables -A INPUT -i eth0 -m conntrack --ctstate NEW -j DROP
iptables -A INPUT -s ${inside(1)} -j DROP`,
    );
    await installation.succeed(['host', 'add', address, '--name', name, ...login, ...(index === 0 ? ['--node-address', subnet] : [])]);
  }
  await installation.succeed(['host', 'check', '--all']);

  const cluster = installation.clusterName('nets');
  await installation.succeed(['create', 'cluster', cluster, '--infrastructure', 'ssh', '--worker-machine-count', '1']);
  const machines = await getMachines(installation, cluster);
  const [first, second] = machines.map(({ address }) => hosts.find(({ nodeAddress }) => nodeAddress === address));
  if (first === undefined || second === undefined) throw new Error(`a Machine has no private address: ${JSON.stringify(machines)}`);

  // kubectl goes through the tunnel that `get kubeconfig` advises.
  const kubectl = await kubectlFor(installation, cluster);
  const advice = installation.transcript.at(-1)?.stderr ?? '';
  note(advice);
  expect(advice).toContain(`ssh -fN -D 1080 ${lent.user}@${first.address}\n`);
  const [port] = await findFreePorts(1);
  const trust = ['-o', `UserKnownHostsFile=${inHome('known')}`, '-o', 'StrictHostKeyChecking=accept-new'];
  const tunnel = spawn('ssh', [
    '-N',
    '-D',
    String(port),
    '-F',
    '/dev/null',
    '-i',
    inHome('key'),
    ...trust,
    `${lent.user}@${first.address}`,
  ]);
  onTestFinished(() => void tunnel.kill());
  await kubectl('config', 'set-cluster', `slipway-${cluster}`, '--proxy-url', `socks5://localhost:${port}`);

  const addresses = String.raw`{.status.addresses[?(@.type=="InternalIP")].address} {.metadata.annotations.flannel\.alpha\.coreos\.com/public-ip}`;
  for (const { name, address } of machines) {
    await expect.poll(() => kubectl('get', 'node', name, '-o', `jsonpath=${addresses}`), patiently).toBe(`${address} ${address}`);
    const overrides = JSON.stringify({ spec: { nodeName: name } });
    await kubectl('run', name, `--image=slipway.dev/probe:${versions.probe}`, `--overrides=${overrides}`);
  }
  expect(await readInside(first.name, 'cat /etc/kubernetes/manifests/etcd.yaml')).toContain(
    `--initial-advertise-peer-urls=https://${first.nodeAddress}:2380`,
  );
  const pods = machines.map(({ name }) => name);
  for (const [from = '', to = ''] of [pods, pods.toReversed()]) {
    const readAddress = () => kubectl('get', 'pod', to, '-o', 'jsonpath={.status.podIP}');
    await expect
      .poll(async () => kubectl('exec', from, '--', '/probe', 'fetch', `http://${await readAddress()}:8080/`), patiently)
      .toContain(to);
  }
  await installation.succeed(['backup', 'create', cluster]);
  await installation.succeed(['delete', 'cluster', cluster, '--yes']);
  note('the cluster without an endpoint is deleted');

  // The second cluster has a private endpoint, and kubectl takes the other advised way.
  const other = installation.clusterName('private');
  const documents = parseAllDocuments(
    await installation.succeed(['generate', 'cluster', '--long', other, '--infrastructure', 'ssh', '--worker-machine-count', '0']),
  );
  const spec = { controlPlaneEndpoint: { host: inside(100) }, loadBalancer: { hosts: [second.name] } };
  documents.find((each) => each.get('kind') === 'SSHCluster')?.set('spec', spec);
  await installation.succeed(['apply', '-f', '-', '--yes'], { stdin: documents.map(String).join('---\n') });
  const direct = await kubectlFor(installation, other);
  const [, command = ''] = /kubectl (.* --tls-server-name .*)/.exec(installation.transcript.at(-1)?.stderr ?? '') ?? [];
  await direct(...command.split(' '));
  await readInside(first.name, 'iptables -I INPUT -i eth0 -p tcp --dport 6443 -j ACCEPT');
  expect((await getNodes(direct)).map(isReady)).toEqual([true]);
  await installation.succeed(['delete', 'cluster', other, '--yes']);

  await readInside(first.name, `sed -i 's/^/restrict /' ~${lent.user}/.ssh/authorized_keys`);
  expect(await installation.succeed(['host', 'check', first.name])).toContain('its sshd refuses to forward');
});
