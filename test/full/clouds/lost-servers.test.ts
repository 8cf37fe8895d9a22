import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { randomBytes } from 'node:crypto';
import { afterAll, expect, test } from 'vitest';
import { docker, removeObjects } from '../../e2e/harness/docker.ts';
import type { Installation } from '../../e2e/harness/installation.ts';
import { getNodes, isReady, kubectlFor } from '../../e2e/harness/kubectl.ts';
import { note } from '../../e2e/harness/note.ts';
import { untilTrue } from '../../e2e/harness/until.ts';
import { type NodeHost, startDnsProbers, startOnlyPod } from '../hosts/outage-probes.ts';
import { startSingleWriter } from '../hosts/single-writer.ts';
import { containerGuests, sharedOfGuests } from './container-guests.ts';
import type { CloudConsole } from './stand-in.ts';
import { describeOwner, ownerLabel } from '../../e2e/harness/owner.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { gateway, useContainerCloud } from '../hosts/container-cloud.ts';
import { createNetwork } from '../hosts/test-hosts.ts';
import { startHetzner } from './hetzner-api.ts';
import { startProxmox } from './proxmox-api.ts';

const privateNetwork = `private-${randomBytes(3).toString('hex')}`;
afterAll(() => removeObjects(`test-network=${privateNetwork}`));
useContainerCloud();
const installed = useInstallation('lost-servers');
const slowly = { timeout: 30 * 60_000 };

type Cloud = CloudConsole & {
  readonly env: Readonly<Record<string, string>>;
  /** Flags of `generate cluster`. */ readonly flags: readonly string[];
};

async function expectNoFailure(dns: Awaited<ReturnType<typeof startDnsProbers>>, since: number): Promise<void> {
  const failures = (await dns.report(since)).flatMap(({ node, failedAt }) => failedAt.map((at) => `${node} after ${at - since} ms`));
  expect.soft(failures).toEqual([]);
}

/** Makes the README's cluster in a cloud, and loses a worker in three ways and a control plane in one. A StatefulSet's Pod must move each time, and never run twice. */
async function loseServers(installation: Installation, { env, flags, cutPower, deleteServer }: Cloud): Promise<void> {
  const { home, succeed } = installation;
  const [cluster, file] = [installation.clusterName('lost'), join(home.root, 'lost.yaml')];
  const endpoint = env['HCLOUD_ENDPOINT'] === undefined ? '' : `    - {name: HCLOUD_ENDPOINT, value: "${env['HCLOUD_ENDPOINT']}"}\n`;
  const manifest = await succeed(['generate', 'cluster', '--long', cluster, ...flags, '--worker-machine-count', '2']);
  await writeFile(file, manifest.replace('    env:\n', `$&${endpoint}`));
  await succeed(['apply', '-f', file, '--yes'], { env });
  const kubectl = await kubectlFor(installation, cluster);
  const findServer = async (node: string): Promise<NodeHost> => ({
    node,
    container: (await succeed(['ssh', node, '--', 'cat', '/etc/hostname'])).trim(),
  });
  const nodes = await Promise.all((await getNodes(kubectl)).map(({ metadata }) => findServer(metadata.name)));
  const [first, second] = nodes.filter(({ node }) => node.includes('-md-0-'));
  const controlPlane = nodes.find(({ node }) => node.includes('-control-plane-'));
  if (first === undefined || second === undefined || controlPlane === undefined) throw new Error('the cluster lacks a Node');
  note('created');

  async function lose(
    name: string,
    { node, container }: NodeHost,
    fail: (server: string) => Promise<unknown>,
    proof: string,
  ): Promise<number> {
    const writer = await startSingleWriter(kubectl, { name, on: node, folder: sharedOfGuests(home.root) });
    const since = Date.now();
    await fail(container);
    note(`${name}: the Pod writes again after ${((await writer.movedAt(300_000)) - since) / 1000} s`);
    await expect.poll(() => succeed(['history', 'cluster', cluster]), { timeout: 60_000, interval: 2000 }).toContain(`fence: ${proof}`);
    const isWhole = async () =>
      (await getNodes(kubectl)).filter((each) => isReady(each) && each.spec.taints.every(({ key }) => key.endsWith('control-plane')));
    await untilTrue('five Nodes in service', async () => (await isWhole()).length === 5, { everyMs: 3000, timeoutMs: 600_000 });
    expect(await writer.findOverlaps()).toEqual([]);
    await writer.stop();
    return since;
  }

  const dns = await startDnsProbers(kubectl, [controlPlane, second]);
  const onlyPod = await startOnlyPod(kubectl, { on: first.node, from: second });
  const since = await lose('off', first, cutPower, 'its host is off');
  note(`the Deployment serves again after ${((await onlyPod.servesAgainAt()) - since) / 1000} s`);
  await expectNoFailure(dns, since);
  await Promise.all([dns.stop(), onlyPod.stop()]);
  const ofWorkers = await startDnsProbers(kubectl, [first, second]);
  const lostAt = await lose('control-plane', controlPlane, cutPower, 'its host is off');
  await expectNoFailure(ofWorkers, lostAt);
  await ofWorkers.stop();
  await lose('frozen', second, (server) => docker.getContainer(server).pause(), 'Slipway has cut its power');
  await lose('deleted', first, deleteServer, 'its server is deleted');
  await succeed(['delete', 'cluster', cluster, '--yes', '--skip-backup']);
}

test('Pods get over the loss of a server at Hetzner', slowly, async ({ onTestFinished }) => {
  const Labels = { [ownerLabel]: describeOwner(), 'test-network': privateNetwork };
  const { network } = await createNetwork({ Name: privateNetwork, Internal: true, Labels });
  const range = (await network.inspect()).IPAM?.Config?.[0]?.Subnet;
  const cloud = await startHetzner({
    guests: await containerGuests(installed().home.root, privateNetwork),
    balancerAddress: await gateway(),
  });
  onTestFinished(() => cloud.close());
  await loseServers(installed(), { ...cloud, flags: ['-i', 'hetzner', '--parameter', `network=${range}`] });
  expect(cloud.listEverything()).toEqual([]);
});

test('Pods get over the loss of a virtual machine of Proxmox', slowly, async ({ onTestFinished }) => {
  const cloud = await startProxmox({ guests: await containerGuests(installed().home.root) });
  onTestFinished(() => cloud.close());
  const parameters = Object.entries(cloud.parameters).flatMap((parameter) => ['--parameter', parameter.join('=')]);
  const endpoint = (await gateway()).replace(/\d+$/, '200');
  await loseServers(installed(), { ...cloud, flags: ['-i', 'proxmox', '--virtual-address', endpoint, ...parameters] });
  expect(cloud.listEverything()).toEqual([]);
});
