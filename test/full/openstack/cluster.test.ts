import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { docker, readInside } from '../../e2e/harness/docker.ts';
import { getNodes, isReady, kubectlFor } from '../../e2e/harness/kubectl.ts';
import { loseInstallation } from '../../e2e/harness/lose-installation.ts';
import { note } from '../../e2e/harness/note.ts';
import { until, untilTrue } from '../../e2e/harness/until.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { getMachines } from '../../e2e/harness/views.ts';
import { scratchOfFile } from '../../scratch.ts';
import { startCloud, type Cloud } from './cloud.ts';
import { GUEST_NETWORK, runGuests } from './guests.ts';
import { listEverything, listResources } from './inspect.ts';

const folder = scratchOfFile();
let cloud: Cloud;
let guests: Awaited<ReturnType<typeof runGuests>>;
beforeAll(async () => {
  cloud = await startCloud(folder, { floatingRange: GUEST_NETWORK.floating });
  // The Temporal worker inherits this PATH, and finds the `openstack` client there.
  process.env['PATH'] = cloud.env['PATH'];
  guests = await runGuests(cloud);
});
afterAll(async () => {
  try {
    await guests?.stop();
  } finally {
    await cloud?.stop();
  }
});
const installed = useInstallation('openstack');

/** Writes examples/openstack.yaml for the test's cloud, with one control plane and one worker, and returns the file's path. */
async function writeManifest(cluster: string, edit = (text: string) => text): Promise<string> {
  const example = (await readFile(new URL('../../../examples/openstack.yaml', import.meta.url), 'utf8'))
    .replace('cloudName: openstack', 'cloudName: test')
    .replaceAll(/(name|clusterName): openstack/g, `$1: ${cluster}`)
    .replaceAll(/replicas: \d/g, 'replicas: 1')
    .replace('10.6.0.0/24', GUEST_NETWORK.subnet)
    .replace('zone-a, zone-b, zone-c', 'south')
    .replace('m1.medium', 'small')
    .replace('m1.large', 'large')
    .replaceAll('debian-12', 'debian');
  const documents = [...parseAllDocuments(edit(example))];
  documents[0]?.setIn(['stringData', 'clouds.yaml'], cloud.cloudsYaml);
  const path = join(folder, 'cluster.yaml');
  await writeFile(path, documents.join(''));
  return path;
}

/** Longer than three health checks, each of which waits for its timeouts. Two that agree would start a remediation. */
const outageMs = 100_000;

test('machines behind a bastion get no floating IP, are left alone while it is down, and are reached through its replacement', async () => {
  const installation = installed();
  const cluster = installation.clusterName('gate');
  const manifest = await writeManifest(cluster, (text) =>
    text
      .replace(/ {2}apiServer:\n.*\n.*\n/, '  bastion: {spec: {flavor: {filter: {name: large}}, image: {filter: {name: ubuntu}}}}\n')
      .replace('replicas: 1\n  selector', 'replicas: 0\n  selector'),
  );
  await installation.succeed(['apply', '-f', manifest, '--yes']);
  note(await installation.succeed(['host', 'list']));
  const kubectl = await kubectlFor(installation, cluster);
  expect((await getNodes(kubectl)).map(isReady)).toEqual([true]);
  const servers = await listResources(cloud, 'servers');
  expect(servers.map(({ flavor }) => flavor.original_name).toSorted()).toEqual(['large', 'small', 'small']);
  const bastion = servers.find(({ flavor }) => flavor.original_name === 'large');
  const floating = (await listResources(cloud, 'floatingips')).map(({ fixed_ip_address }) => fixed_ip_address);
  const withFloatingIP = (await listResources(cloud, 'ports')).filter(({ fixed_ips }) => floating.includes(fixed_ips[0]?.ip_address ?? ''));
  // The endpoint's port belongs to no server.
  expect(withFloatingIP.map(({ device_id }) => device_id).toSorted()).toEqual(['', bastion?.id]);
  const machines = await getMachines(installation, cluster);
  const machine = machines[0]?.name ?? '';
  const logIn = ['ssh', machine, '--', 'echo', 'inside'];
  expect(await installation.succeed(logIn)).toBe('inside\n');

  const history = await installation.succeed(['get', 'operations', '-o', 'name']);
  await docker.getContainer(bastion?.name ?? '').kill();
  await delay(outageMs);
  const isUnknown = async () => (await installation.succeed(['host', 'list'])).includes(`${machine} (unknown)`);
  await untilTrue('the host to be unknown', isUnknown, { everyMs: 3_000 });
  note((await installation.run(['describe', 'cluster', cluster])).stdout);
  note(await installation.succeed(['host', 'remove', bastion?.name ?? '']));
  await untilTrue('a new bastion', async () => !(await isUnknown()), { everyMs: 5_000 });
  note(await installation.succeed(['host', 'list']));
  expect(await installation.succeed(logIn)).toBe('inside\n');
  expect(await installation.succeed(['get', 'operations', '-o', 'name'])).toBe(history);
  expect(await getMachines(installation, cluster)).toEqual(machines);

  expect(await listEverything(cloud)).not.toContain(`servers/${bastion?.name}`);

  await installation.succeed(['delete', 'cluster', cluster, '--yes']);
  expect(await listEverything(cloud)).toEqual([]);
});

test("a manifest with Cluster API's OpenStack kinds creates a cluster behind a floating IP, a new installation recovers it on the same servers, and deleting it leaves nothing in the cloud", async () => {
  const first = installed();
  const cluster = first.clusterName('os');
  await first.succeed(['apply', '-f', await writeManifest(cluster), '--yes']);
  note('the cluster is made');
  const kubectl = await kubectlFor(first, cluster);
  expect((await getNodes(kubectl)).map(isReady)).toEqual([true, true]);
  const servers = await listResources(cloud, 'servers');
  expect(servers.map(({ flavor }) => flavor.original_name).toSorted()).toEqual(['large', 'small', 'small', 'small']);
  expect(await kubectl('get', 'nodes', '--selector', 'topology.kubernetes.io/zone=south', '-o', 'name')).toContain('control-plane');

  const ports = (await listResources(cloud, 'ports')).filter((port) => port.allowed_address_pairs.length > 0);
  const virtualAddress = ports[0]?.allowed_address_pairs[0]?.ip_address;
  const endpoint = (await listResources(cloud, 'floatingips')).find(({ fixed_ip_address }) => fixed_ip_address === virtualAddress);
  expect(await kubectl('config', 'view')).toContain(`https://${endpoint?.floating_ip_address}:6443`);

  const worker = servers.find(({ flavor }) => flavor.original_name === 'large')?.name ?? '';
  const before = await listEverything(cloud);
  await first.succeed(['backup', 'create', cluster]);
  const { installation, key } = await loseInstallation(first);
  await installation.succeed(['recover', `cluster/${cluster}`, '--key', key, '--yes']);
  expect((await getNodes(kubectl)).map(isReady)).toEqual([true, true]);
  expect(await listEverything(cloud)).toEqual(before);
  note('a new installation has recovered the cluster');

  await installation.succeed(['scale', `md/${cluster}-md-0`, '--replicas', '0', '--yes']);
  const listGone = async () => {
    const now = await listEverything(cloud);
    return before.filter((name) => !now.includes(name));
  };
  await expect
    .poll(listGone, { interval: 3_000 })
    .toEqual([expect.stringMatching(/^floatingips\//), expect.stringContaining(`ports/${worker}`), `servers/${worker}`]);
  note("the worker's server is gone");

  const balancers = servers.filter(({ id }) => ports.some(({ device_id }) => device_id === id)).map(({ name }) => name);
  const holds = await Promise.all(
    balancers.map(async (name) => (await readInside(name, `ip -4 -o address show to ${virtualAddress}`)) !== ''),
  );
  expect(holds.toSorted((a, b) => Number(a) - Number(b))).toEqual([false, true]);
  await docker.getContainer(balancers[holds.indexOf(true)] ?? '').kill();
  await until('the other server to hold the address', async () => ((await kubectl('get', '--raw', '/readyz')) === 'ok' ? true : undefined));

  await installation.succeed(['delete', 'cluster', cluster, '--yes']);
  expect(await listEverything(cloud)).toEqual([]);
});
