import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { z } from 'zod';
import { leanSoftwareDir } from '../../setup/software-file.mjs';
import { startTestHosts, type TestHosts } from '../full/hosts/test-hosts.ts';
import { isFull } from '../how-many.ts';
import { getNodes, isReady, kubectlFor } from './harness/kubectl.ts';
import { useOwnSoftware } from './harness/own-software.ts';
import { untilTrue } from './harness/until.ts';
import { useInstallation } from './harness/use-installation.ts';
import { getMachines } from './harness/views.ts';

const installed = useInstallation('hosts', {}, { isUp: false });
let lent: TestHosts;
beforeAll(async () => void (lent = await startTestHosts({ count: 2, label: 'e2e' })));
afterAll(() => lent.remove());

const hostList = z.object({ items: z.array(z.object({ name: z.string(), state: z.string(), machine: z.string().nullable() })) });

/**
 * Clusters to create one after the other on the same SSH hosts. Only `npm run test:full` creates the second cluster, because that doubles
 * the test's time.
 */
const clusters = [['first', 1], ...(isFull ? [['next', 0] as const] : [])] as const;

test('SSH hosts become a cluster by a worker without Docker, and are free again after it is deleted', async () => {
  const installation = installed();
  if (!isFull) await useOwnSoftware(installation, leanSoftwareDir());
  await installation.up({ DOCKER_HOST: 'unix:///nonexistent/docker.sock' });
  const keyFile = join(installation.home.root, 'owner-key');
  await writeFile(keyFile, lent.key.privateKey, { mode: 0o600 });
  const list = join(installation.home.root, 'hosts.csv');
  await writeFile(
    list,
    `address,user,name,key file\n${lent.hosts.map(({ name, address }) => `${address},${lent.user},${name},${keyFile}\n`).join('')}`,
  );
  await installation.succeed(['host', 'import', '-f', list, '--trust-on-first-use']);
  const states = async () =>
    hostList.parse(JSON.parse(await installation.succeed(['host', 'list', '-o', 'json']))).items.map(({ state }) => state);
  expect(await states()).toEqual(['free', 'free']);
  expect(await installation.succeed(['status'])).toContain('only clusters in Docker need it');

  for (const [short, workers] of clusters) {
    const cluster = installation.clusterName(short);
    const create = ['create', 'cluster', cluster, '--infrastructure', 'ssh'];
    await installation.succeed([...create, '--worker-machine-count', String(workers)]);
    const withoutWorkers = await installation.run(create);
    expect([withoutWorkers.code, withoutWorkers.stderr.includes('already exists, and differs')]).toEqual(
      workers > 0 ? [12, true] : [0, false],
    );
    const kubectl = await kubectlFor(installation, cluster);
    const nodes = await getNodes(kubectl);
    const settings = await kubectl('get', '--raw', `/api/v1/nodes/${nodes[0]?.metadata.name}/proxy/configz`);
    expect(settings).toMatch(/"kubeReserved":\{"cpu":"\d+m","memory":"\d+Mi"\}/);
    expect(nodes.map(({ metadata }) => metadata.name).toSorted()).toEqual(
      (await getMachines(installation, cluster)).map(({ name }) => name).toSorted(),
    );
    expect(nodes.every(isReady)).toBe(true);
    expect((await states()).filter((state) => state === 'in use')).toHaveLength(1 + workers);
    // CoreDNS reaches the API server through its Service, so it fails if an earlier cluster has left packet filter rules on the host.
    await untilTrue(
      'CoreDNS to serve',
      async () =>
        (await kubectl('-n', 'kube-system', 'get', 'deployment', 'coredns', '-o', 'jsonpath={.status.availableReplicas}')) === '2',
    );
    const [machine = ''] = (await getMachines(installation, cluster)).map(({ name }) => name);
    expect(await installation.succeed(['ssh', machine, '--', 'id', '-un'])).toBe(`${lent.user}\n`);
    await installation.succeed(['delete', 'cluster', cluster, '--yes']);
    expect(await states()).toEqual(['free', 'free']);
  }
});
