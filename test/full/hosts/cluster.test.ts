import { newestRelease, releaseBefore } from '../../../api/kubernetes-releases.mjs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { isMap, parseAllDocuments } from 'yaml';
import { z } from 'zod';
import { docker, readInside } from '../../e2e/harness/docker.ts';
import { getNodes, isReady, kubectlFor } from '../../e2e/harness/kubectl.ts';
import { note } from '../../e2e/harness/note.ts';
import { until, untilTrue } from '../../e2e/harness/until.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { getMachines } from '../../e2e/harness/views.ts';
import { writeSequence } from '../../e2e/harness/write-sequence.ts';
import { startTestHosts, type TestHosts } from './test-hosts.ts';

const [from, to] = [releaseBefore, newestRelease];
const installed = useInstallation('hosts-full');
let lent: TestHosts;
/** Starts eight hosts: six for Machines, and two for the API endpoint's load balancer. */
beforeAll(async () => {
  lent = await startTestHosts({ count: 8, label: 'cluster' });
  // HAProxy and keepalived are installed from the distribution's repository, which needs DNS.
  await Promise.all(lent.hosts.slice(6).map(({ name }) => readInside(name, 'echo nameserver 127.0.0.11 >/etc/resolv.conf')));
});
afterAll(() => lent.remove());

const hostList = z.object({ items: z.array(z.object({ name: z.string(), state: z.string(), machine: z.string().nullable() })) });

test('a cluster of 3 control planes and 2 workers on SSH hosts can be scaled and upgraded with one spare host, and reuses a host that had failed', async () => {
  const installation = installed();
  const cluster = installation.clusterName('lab');
  const keyFile = join(installation.home.root, 'owner-key');
  await writeFile(keyFile, lent.key.privateKey, { mode: 0o600 });
  const list = join(installation.home.root, 'hosts.csv');
  await writeFile(
    list,
    `address,user,name,key file,pool\n${lent.hosts.map(({ name, address }, index) => `${address},${lent.user},${name},${keyFile},${index < 6 ? 'machines' : 'endpoint'}\n`).join('')}`,
  );
  await installation.succeed(['host', 'import', '-f', list, '--trust-on-first-use']);
  const hosts = async () => hostList.parse(JSON.parse(await installation.succeed(['host', 'list', '-o', 'json']))).items;

  const address = lent.hosts[0]?.address.replace(/\d+$/, '200') ?? '';
  const manifest = join(installation.home.root, 'lab.yaml');
  const write = async (version: string): Promise<void> => {
    const flags = [
      '--infrastructure',
      'ssh',
      '--api-version',
      'v1beta1',
      '--control-plane-endpoint',
      address,
      '--control-plane-machine-count',
      '3',
      '--worker-machine-count',
      '2',
      '--kubernetes-version',
      version,
    ];
    const documents = parseAllDocuments(await installation.succeed(['generate', 'cluster', '--long', cluster, ...flags]));
    if (!Array.isArray(documents)) throw new Error('nothing was generated');
    for (const document of documents) {
      if (!isMap(document.contents)) continue;
      if (document.get('kind') === 'SSHCluster') {
        document.setIn(['spec', 'loadBalancer'], document.createNode({ hosts: lent.hosts.slice(6).map(({ name }) => name) }));
      }
      if (document.get('kind') === 'SSHMachineTemplate') document.setIn(['spec', 'template', 'spec', 'pool'], 'machines');
    }
    await writeFile(manifest, documents.map(String).join('---\n'));
  };

  await write(from);
  await timed('3 + 2 made', () => installation.succeed(['apply', '-f', manifest, '--yes']));
  const kubectl = await kubectlFor(installation, cluster);
  const allReady = async (version: string): Promise<void> => {
    const nodes = await getNodes(kubectl);
    expect(nodes.map(({ status }) => status.nodeInfo.kubeletVersion)).toEqual(Array(5).fill(version));
    expect(nodes.every(isReady)).toBe(true);
  };
  await allReady(from);

  const [controlPlane = ''] = (await getMachines(installation, cluster)).map(({ name }) => name.replace(/-[a-z0-9]{5}$/, ''));
  for (const replicas of ['1', '3']) {
    await timed(`control plane to ${replicas}`, () =>
      installation.succeed(['scale', `kcp/${controlPlane}`, '--replicas', replicas, '--yes']),
    );
  }
  await allReady(from);

  await write(to);
  await timed(`${from} → ${to} with one host to spare`, () => installation.succeed(['apply', '-f', manifest, '--yes']));
  await allReady(to);

  // The host with the virtual address is switched off while a client writes.
  const holders = await Promise.all(
    lent.hosts.slice(6).map(async (host) => ({ host, has: (await readInside(host.name, `ip -4 -o address show to ${address}`)) !== '' })),
  );
  const holder = holders.find(({ has }) => has)?.host.name ?? '';
  const writer = writeSequence(join(installation.home.root, `${cluster}.kubeconfig`));
  onTestFinished(() => writer.abort());
  await untilTrue('writes', () => writer.acknowledged() > 0);
  await docker.getContainer(holder).kill();
  await until('another to have the address', async () => ((await kubectl('get', '--raw', '/readyz')) === 'ok' ? true : undefined));
  const { lost, acknowledged } = await writer.stop();
  note(
    `the host with the address was killed: longest gap ${Math.round(writer.longestGapMs())} ms, ${lost.length} of ${acknowledged} writes lost`,
  );
  expect(lost).toEqual([]);
  await docker.getContainer(holder).start();

  // The Machine of a failed host is replaced on the spare host. When the failed host is back, Slipway cleans and frees it.
  const [worker] = (await hosts()).filter(({ machine }) => machine !== null && !machine.startsWith(controlPlane));
  await docker.getContainer(worker?.name ?? '').kill();
  await until(
    'another worker',
    async () => {
      const machines = await getMachines(installation, cluster);
      return machines.length === 5 && machines.every(({ name, phase }) => name !== worker?.machine && phase === 'Running')
        ? true
        : undefined;
    },
    { everyMs: 3_000 },
  );
  expect((await hosts()).find(({ name }) => name === worker?.name)).toMatchObject({ state: 'quarantined' });
  await docker.getContainer(worker?.name ?? '').start();
  await until(
    'the host to be free again',
    async () => ((await hosts()).find(({ name }) => name === worker?.name)?.state === 'free' ? true : undefined),
    { everyMs: 3_000 },
  );
  await allReady(to);

  await timed('all deleted', () => installation.succeed(['delete', 'cluster', cluster, '--yes']));
  expect((await hosts()).every(({ state }) => state === 'free')).toBe(true);
});

async function timed(what: string, work: () => Promise<unknown>): Promise<void> {
  const startedAt = performance.now();
  await work();
  note(`${what}: ${Math.round((performance.now() - startedAt) / 1000)} s`);
}
