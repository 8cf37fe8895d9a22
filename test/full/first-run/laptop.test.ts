import { randomBytes } from 'node:crypto';
import { globSync, readFileSync } from 'node:fs';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { newestRelease, releaseBefore } from '../../../api/kubernetes-releases.mjs';
import { upstreamPoliciesImage } from '../../../api/versions.mjs';
import { cacheDir, toolPath } from '../../../config/tool-paths.mjs';
import { docker, readInside } from '../../e2e/harness/docker.ts';
import { findFreePorts } from '../../e2e/harness/free-ports.ts';
import { note } from '../../e2e/harness/note.ts';
import { describeOwner, ownerLabel } from '../../e2e/harness/owner.ts';
import { type Fault, startSites } from '../../integration/setup/support/sites.ts';
import { containerGuests } from '../clouds/container-guests.ts';
import { startHetzner } from '../clouds/hetzner-api.ts';
import { gateway, useContainerCloud } from '../hosts/container-cloud.ts';
import { startHomeLab } from '../hosts/home-lab.ts';
import { createNetwork } from '../hosts/test-hosts.ts';
import { lendParts, makeLaptop, pretendQueue } from './laptop.ts';
import { clusterProjects, installUnpinned, publishOwnBuilds } from './published.ts';
import { until } from '../../e2e/harness/until.ts';

/** The README's recipes, from an installed package, without `slipway setup`. */

const slowly = { timeout: 40 * 60_000 };
const folder = await mkdtemp(join(tmpdir(), 'slipway-sites-'));
const [files, privateNetwork] = [join(folder, 'sites'), `private-${randomBytes(3).toString('hex')}`];
const readme = await readFile(new URL('../../../README.md', import.meta.url), 'utf8');
let [command, digests] = ['', {} as Record<string, string>];

beforeAll(async () => {
  [command, digests] = await Promise.all([installUnpinned(folder), publishOwnBuilds(files, clusterProjects)]);
  await publishOwnBuilds(files, ['kubernetes', 'etcd', 'images'], releaseBefore);
});
afterAll(async () => {
  await rm(folder, { recursive: true });
  for (const { Id } of await docker.listNetworks({ filters: { name: [privateNetwork] } })) await docker.getNetwork(Id).remove();
});
useContainerCloud();

/** Returns the README's block of commands that has these words. */
const recipe = (words: string): string =>
  (readme.split('```\n').find((block) => block.includes(words)) ?? '').replace(/apply .*/, '$& --yes');
const kubectl = `${toolPath('kubectl')} --kubeconfig kubeconfig`;

/** Repeats the command while a Machine is too busy to answer it. */
const readSoftware = (sh: (script: string) => Promise<string>): Promise<string> =>
  until('the software of all Machines', () => sh('slipway get software').then((said) => (said.includes('is unknown') ? undefined : said)));

/** Waits until each container runs a published image by its digest. The Pods of a removed Node stay for a minute. */
async function expectUpstreamImages(sh: (script: string) => Promise<string>): Promise<void> {
  const list = async (): Promise<readonly string[]> =>
    (await sh(`${kubectl} get pods -A -o 'jsonpath={range ..containerStatuses[*]}{.image} {.imageID}{"\\n"}{end}'`)).trim().split('\n');
  const published = Object.entries(digests).map(([name, digest]) => `${name} ${name.replace(/:[^:]*$/, `@${digest}`)}`);
  await expect
    .poll(async () => (await list()).filter((line) => !published.includes(line)), { timeout: 120_000, interval: 2000 })
    .toEqual([]);
  expect((await list()).join()).toContain(upstreamPoliciesImage);
}

const listCompiled = (home: string): readonly string[] =>
  globSync(join(home, '.cache/slipway/*/*/*/source')).filter((path) => readFileSync(path, 'utf8') === 'build\n');

test('three hosts fetch what their sites give them, and the rest from each other or the worker', slowly, async () => {
  await using lab = await startHomeLab(folder, { count: 3, label: 'laptop' });
  using sites = await startSites(files, lab.freeAddress(1));
  await using laptop = await makeLaptop({ command, mirror: sites.url, lab });
  const { sh, home } = laptop;
  const [one = '', two = '', three = ''] = lab.hosts.map(({ name }) => name);
  await Promise.all([one, two, three].map(pretendQueue));
  const faults: readonly Readonly<Record<string, Fault>>[] = [
    { 'dl.k8s.io': 'refuses' },
    { 'registry.k8s.io': 'is slow' },
    { 'github.com': 'sends wrong bytes' },
  ];
  sites.faultFor = ({ site, from, isHost }) =>
    isHost && site === 'ghcr.io' ? 'refuses' : faults[lab.hosts.findIndex(({ address }) => address === from)]?.[site];

  note(await sh('slipway up'));
  await sh(recipe('host add').replace('192.168.1.200', `${lab.freeAddress(200)} --kubernetes-version ${releaseBefore}`));
  const software = await readSoftware(sh);
  note(`${software}${await laptop.countSent()} bytes sent`);
  for (const part of ['kubelet', 'kube-apiserver', 'containerd']) {
    expect.soft(software.match(new RegExp(`[ ,]${part}[,:][^;\\n]* upstream via host node`, 'g')), part).toHaveLength(1);
  }
  expect.soft(software.match(/flannel[^;\n]*: upstream via the worker/g)).toHaveLength(1);
  await sh('slipway backup create cluster/lab; slipway backup verify cluster/lab --restore');

  sites.faultFor = () => undefined;
  const [manifest, before] = [join(home, 'lab.yaml'), await laptop.countSent()];
  await writeFile(manifest, (await readFile(manifest, 'utf8')).replaceAll(releaseBefore, newestRelease));
  note(await sh('slipway apply -f lab.yaml --yes; slipway get software; slipway get kubeconfig lab -f kubeconfig'));
  note(`${(await laptop.countSent()) - before} bytes sent for the upgrade`);
  await expectUpstreamImages(sh);
  expect(listCompiled(home)).toEqual([]);

  const [ctr, pause] = ['ctr --namespace k8s.io images', Object.keys(digests).find((name) => name.includes('pause'))];
  const restore = `${ctr} rm --sync ${pause}; /usr/lib/slipway/restore-images; ${ctr} export /dev/null ${pause}; ${ctr} ls -q`;
  expect(await readInside(one, `set -e; ${restore}`)).toContain(pause);
});

test('a cluster of 0.4.0 keeps its software file for new Machines, until an upgrade replaces them', slowly, async () => {
  await using lab = await startHomeLab(folder, { count: 3, label: 'former' });
  using sites = await startSites(files, lab.freeAddress(1));
  await using laptop = await makeLaptop({ command, mirror: sites.url, lab });
  const { sh, home } = laptop;
  await Promise.all(lab.hosts.map(({ name }) => pretendQueue(name)));
  await lendParts(home, cacheDir(), ['software']);
  const generate = (version: string, workers: number): string =>
    `slipway generate cluster lab -i ssh --virtual-address ${lab.freeAddress(200)} --kubernetes-version ${version} --control-plane-machine-count 1 --worker-machine-count ${workers} | slipway apply -f - --yes`;
  await sh(`SLIPWAY_SOFTWARE=file slipway up; slipway host add node1 node2 node3; ${generate(releaseBefore, 0)}; slipway down`);
  // 0.4.0 has stored no source.
  await rm(join(home, '.slipway/store/data/software'), { recursive: true });

  await sh(`SLIPWAY_SOFTWARE= slipway up; ${generate(releaseBefore, 1)}`);
  expect((await readSoftware(sh)).match(/ {3}software file/g)).toHaveLength(2);
  expect(sites.asked.filter(({ isHost }) => isHost)).toEqual([]);

  note(await sh(`${generate(newestRelease, 1)}; slipway get kubeconfig lab -f kubeconfig`));
  expect((await readSoftware(sh)).match(/ {3}upstream/g)).toHaveLength(2);
  await expectUpstreamImages(sh);
});

test("a cloud's servers fetch their software, and get Slipway's build only where their kernel needs it", slowly, async () => {
  using sites = await startSites(files, await gateway());
  const { network } = await createNetwork({ Name: privateNetwork, Internal: true, Labels: { [ownerLabel]: describeOwner() } });
  const range = (await network.inspect()).IPAM?.Config?.[0]?.Subnet;
  const cloud = await startHetzner({ guests: await containerGuests(folder, privateNetwork), balancerAddress: await gateway() });
  using _ = { [Symbol.dispose]: () => cloud.close() };
  await using laptop = await makeLaptop({ command, mirror: sites.url, env: cloud.env });
  const { sh, home } = laptop;
  await lendParts(home, cacheDir(), ['kube-network-policies', 'node-problem-detector']);
  const [port, uiPort] = await findFreePorts(2);
  await sh(`slipway up --port ${port} --ui-port ${uiPort}`);

  const [, generate = '', apply = ''] = recipe('HCLOUD_TOKEN').split('\n');
  await sh(
    generate.replace(/--worker-machine-count \d/, `--control-plane-machine-count 1 --worker-machine-count 1 --parameter network=${range}`),
  );
  const manifest = join(home, 'prod.yaml');
  const endpoint = `    - {name: HCLOUD_ENDPOINT, value: "${cloud.env.HCLOUD_ENDPOINT}"}\n`;
  const detector = {
    apiVersion: 'slipway.dev/v1alpha1',
    kind: 'RemediationPolicy',
    metadata: { name: 'prod' },
    spec: { clusterName: 'prod', nodeProblemDetector: {} },
  };
  await writeFile(
    manifest,
    `${(await readFile(manifest, 'utf8')).replace('    env:\n', `$&${endpoint}`)}---\n${JSON.stringify(detector)}\n`,
  );
  await sh(`${apply}; slipway get kubeconfig prod -f kubeconfig`);
  const software = await readSoftware(sh);
  note(software);
  expect(software.match(/ upstream/g)).toHaveLength(2);
  await sh(`${kubectl} wait nodes --all --for=condition=KernelDeadlock=False; ${kubectl} -n kube-flannel rollout status daemonset/flannel`);
  await sh('slipway delete cluster prod --yes');
  expect(cloud.listEverything()).toEqual([]);
});
