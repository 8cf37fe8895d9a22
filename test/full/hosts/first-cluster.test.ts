import { execFileSync } from 'node:child_process';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { newestRelease, releaseBefore } from '../../../api/kubernetes-releases.mjs';
import { cacheDir, toolPath } from '../../../config/tool-paths.mjs';
import { quote } from '../../../domain/kubeadm/quote.ts';
import { setUp } from '../../../workers/set-up.ts';
import { docker, execInside, readInside } from '../../e2e/harness/docker.ts';
import { kubectlWith } from '../../e2e/harness/kubectl.ts';
import { note } from '../../e2e/harness/note.ts';
import { untilTrue } from '../../e2e/harness/until.ts';
import { writeSequence, type SequenceWriter } from '../../e2e/harness/write-sequence.ts';
import { startHomeLab } from './home-lab.ts';
import { findCutOffPods } from './pod-traffic.ts';

/** An ordinary user follows docs/first-cluster.md on node1, one of the cluster's three hosts. The tests build on each other. */

const checkout = join(import.meta.dirname, '../../..');
const slowly = { timeout: 30 * 60_000 };
const folder = await mkdtemp(join(tmpdir(), 'slipway-guide-'));
const kubeconfig = join(folder, 'kubeconfig');
const kubectl = kubectlWith(kubeconfig);
const page = await readFile(join(checkout, 'docs/first-cluster.md'), 'utf8');
let lab: Awaited<ReturnType<typeof startHomeLab>>;
let writer: SequenceWriter;
let [computer, nodes] = ['', ''];

const host = (index: number): string => lab.hosts[index]?.name ?? '';
const listNodes = () => kubectl('get', 'nodes', '-o', 'jsonpath={.items[*].metadata.uid}');

/** Runs a command as the user would, but without a terminal. */
function run(command: string) {
  const adapted = command
    .replace('192.168.1.200', lab.freeAddress(200))
    .replaceAll(/\b(npx )?slipway /g, 'node /opt/clone/cli/slipway.mjs ')
    .replace(/ (apply|recover|delete cluster|host patch) [^|>;]*/, '$& --yes');
  const env = 'env -i HOME=/home/lender PATH=/opt/tools:/usr/bin:/bin SLIPWAY_CACHE=/opt/cache SLIPWAY_SOFTWARE=file NO_COLOR=1';
  return execInside(computer, `cd /home/lender; runuser -u lender -- ${env} sh -c ${quote(adapted)}`);
}

async function succeed(command: string): Promise<string> {
  note(command);
  const { code, stdout, stderr } = await run(command);
  if (code !== 0) throw new Error(`${command} exited with ${code}:\n${stdout}${stderr}`);
  return stdout + stderr;
}

async function follow(heading: string): Promise<string> {
  const section = page.split('\n## ').find((each) => each.startsWith(heading)) ?? '';
  let said = '';
  for (const [, block = ''] of section.matchAll(/^```\n([^`]+)\n```$/gm)) {
    for (const command of block.split('\n')) said += await succeed(command);
  }
  return said;
}

/** Lets the user type `ssh node1`. */
function nameHosts(addresses: readonly string[]): Promise<string> {
  const config = `${addresses.map((address, index) => `Host node${index + 1}\nHostName ${address}\n`).join('')}Host *\nStrictHostKeyChecking accept-new`;
  const script = `umask 077; echo ${quote(config)} >config; echo ${quote(lab.key.privateKey)} >id_ed25519; chown lender *`;
  return readInside(computer, `cd /home/lender/.ssh; ${script}`);
}

/** Checks that the cluster has kept its Nodes and all acknowledged writes, and that Pods reach each other. Then writes on. */
async function expectWhole(label: string): Promise<void> {
  await succeed('npx slipway get kubeconfig lab -f new.kubeconfig');
  await writeFile(kubeconfig, await readInside(computer, 'cat /home/lender/new.kubeconfig'));
  note(`${writer.acknowledged()} writes, longest gap ${Math.round(writer.longestGapMs())} ms`);
  expect([(await writer.stop(kubeconfig)).lost, await listNodes()]).toEqual([[], nodes]);
  await expect.poll(() => findCutOffPods(kubectl), { timeout: 120_000 }).toEqual([]);
  writer = writeSequence(kubeconfig, { pauseMs: 200, label });
}

beforeAll(async () => {
  // The hosts mount this computer's cache read-only, so the software file and Temporal's server must exist before they start.
  const versions = [releaseBefore, newestRelease].flatMap((version) => ['--kubernetes-version', version]);
  const failure = await setUp(['--only', 'hosts', '--only', 'server', ...versions]);
  if (failure !== undefined) throw new Error(failure);
  const cached = (await readdir(cacheDir())).filter((name) => !/^(\.|logs|node-compile-cache)/.test(name));
  // The CLI and the worker write with umask 077, so the guide's user could not read their files.
  execFileSync('chmod', ['-R', 'a+rX', ...cached], { cwd: cacheDir() });
  const shared = {
    '/opt/clone': checkout,
    '/opt/tools/node': process.execPath,
    '/opt/tools/kubectl': toolPath('kubectl'),
    ...Object.fromEntries(cached.map((name) => [`/opt/cache/${name}`, join(cacheDir(), name)])),
  };
  lab = await startHomeLab(folder, { count: 3, label: 'guide', shared });
  computer = host(0);
  for (const name of [host(0), host(1)]) {
    await readInside(
      name,
      'chown lender /opt/cache; apt-get update && apt-get install --yes --no-install-recommends libatomic1 libpam-systemd',
    );
    await readInside(name, 'systemctl unmask systemd-logind && systemctl start dbus systemd-logind && loginctl enable-linger lender');
  }
  await nameHosts(lab.hosts.map(({ address }) => address));
}, 10 * 60_000);
afterEach(async ({ task }) => {
  if (task.result?.state === 'fail') note((await run('npx slipway describe cluster lab; tail -n 30 .slipway/logs/worker.log')).stdout);
});
afterAll(async () => {
  writer?.abort();
  await lab[Symbol.asyncDispose]();
  await rm(folder, { recursive: true });
});

test(
  'the guide makes a highly available cluster, which brings the service, the backup key and a backup on other hosts',
  slowly,
  async () => {
    note(await follow('Start Slipway'));
    expect(await follow('Add the hosts')).toMatch(/^(?![^]*runs on host node[23])[^]*Slipway itself runs on host node1/);
    const created = await follow('Create the cluster');
    note(created);
    expect(created.match(new RegExp(` Ready +control-plane .* ${releaseBefore}`, 'g'))).toHaveLength(3);
    expect(created).toMatch(/service slipway-\w+ installed[^]*has backup \S+, with a copy on/);
    const status = await succeed('npx slipway status');
    note(status);
    expect(status).toMatch(/backup key +yes +move 1 file/);
    await follow('Back it up');
    await writeFile(kubeconfig, await readInside(computer, 'cat /home/lender/lab.kubeconfig'));
    [nodes, writer] = [await listNodes(), writeSequence(kubeconfig, { pauseMs: 200 })];
  },
);

/** Returns the hosts in the order in which a file was written on them. */
async function sortByTime(path: string): Promise<readonly string[]> {
  const times = await Promise.all(lab.hosts.map(async ({ name }) => [name, Number(await readInside(name, `stat -c %Y ${path}`))] as const));
  return times.toSorted(([, a], [, b]) => a - b).map(([name]) => name);
}

test("the upgrade comes to Slipway's own host last", slowly, async () => {
  const said = await follow('Upgrade it');
  note(said);
  expect(said.match(new RegExp(` Ready +control-plane .* ${newestRelease}`, 'g'))).toHaveLength(3);
  expect((await sortByTime('/etc/kubernetes/manifests/kube-apiserver.yaml')).at(-1)).toBe(computer);
  await expectWhole('after-upgrade');
});

const hasEnded = async () => /-patch-\d+ .*Succeeded/.test((await run('npx slipway get operations --cluster lab')).stdout);

test("a patch reboots Slipway's own host, and goes on by itself", slowly, async () => {
  // The hosts' only source has no updates.
  const noUpdates = `mkdir -p /srv/none; : >/srv/none/Packages; rm /etc/apt/sources.list.d/*; echo 'deb [trusted=yes] file:/srv/none ./' >/etc/apt/sources.list`;
  for (const { name } of lab.hosts) await readInside(name, noUpdates);
  await readInside(computer, 'touch /run/reboot-required');
  await follow('Update the hosts').catch(note);
  await untilTrue('the end of the patch', hasEnded, { everyMs: 10_000, timeoutMs: 10 * 60_000 });
  expect((await docker.getContainer(computer).inspect()).RestartCount).toBe(1);
  await expectWhole('after-patch');
});

test('one control plane gets another address while the others take writes', slowly, async () => {
  const address = lab.freeAddress(99);
  await readInside(
    host(1),
    `route=$(ip route show default); ip address flush dev eth0; ip address add ${address}/16 dev eth0; ip route add $route`,
  );
  await nameHosts(lab.hosts.map((each, index) => (index === 1 ? address : each.address)));
  expect(await succeed('npx slipway host add node2')).toContain('recover cluster/lab');
  note(await succeed('npx slipway recover cluster/lab'));
  expect(await kubectl('get', 'nodes', '-o', 'wide')).toContain(address);
  await expectWhole('after-one-move');
});

test('all hosts and the endpoint move to the network of a new router', slowly, async () => {
  const addresses = (await lab.changeRouter()).map(({ address }) => address);
  await nameHosts(addresses);
  await untilTrue('Slipway', async () => (await run('npx slipway status')).code === 0, { everyMs: 5000, timeoutMs: 3 * 60_000 });
  await succeed('npx slipway host add node1 node2 node3');
  expect(await run('npx slipway recover cluster/lab')).toMatchObject({
    code: 12,
    stderr: expect.stringContaining('--control-plane-endpoint'),
  });
  const endpoint = addresses[0]?.replace(/\d+$/, '200');
  note(await succeed(`npx slipway recover cluster/lab --control-plane-endpoint ${endpoint}`));
  await expectWhole('after-router');
  await succeed(`sed -i s/${lab.freeAddress(200)}/${endpoint}/ lab.yaml`);
  expect(await succeed('npx slipway plan -f lab.yaml')).toContain('nothing to do');
  expect(await readInside(computer, 'ls /etc/slipway/endpoint')).not.toContain(lab.freeAddress(200));
  await kubectl('--namespace', 'kube-system', 'rollout', 'status', 'deployment/coredns');
});

test("the guide's recovery brings back a deleted object", slowly, async () => {
  writer.abort();
  await succeed('cp new.kubeconfig lab.kubeconfig');
  expect(await follow('Break it')).toContain('successfully rolled out');
});

test('when its host has died, another takes over', slowly, async () => {
  await succeed('npx slipway backup create cluster/lab');
  const saved = await readInside(computer, 'cd /home/lender; tar -c slipway-backup-keys | base64 -w 0');
  await docker.getContainer(computer).stop({ t: 0 });
  computer = host(1);
  await docker.getContainer(computer).putArchive(Buffer.from(saved, 'base64'), { path: '/home/lender' });
  await readInside(computer, 'cp -r /var/lib/slipway/backup-copies /home/lender/backups; chown -R lender /home/lender');
  await succeed('SLIPWAY_BACKUPS=~/backups npx slipway up');
  note(await succeed('npx slipway adopt cluster/lab --key slipway-backup-keys/*.json'));
  await succeed('npx slipway backup create cluster/lab');
  const own = await kubectl(
    'get',
    'nodes',
    '-o',
    `jsonpath={.items[?(@.status.nodeInfo.machineID=="${await readInside(computer, 'cat /etc/machine-id')}")].metadata.name}`,
  );
  const described = (await succeed('npx slipway describe cluster lab')).replaceAll(/\s+/g, ' ');
  expect(described).toMatch(new RegExp(`a copy lies on (?!${own})lab-`));
  expect(await succeed('npx slipway status')).toMatch(/service +yes/);
});
