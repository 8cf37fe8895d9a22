import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { stringify } from 'yaml';
import { z } from 'zod';
import { versions } from '../../../api/versions.mjs';
import { kubectlFor, type Kubectl } from '../../e2e/harness/kubectl.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { getMachines } from '../../e2e/harness/views.ts';
import { asUpdates, startPackageRepository, useOnly } from './package-repository.ts';
import { startTestHosts, type TestHosts } from './test-hosts.ts';
import { createVirtualHost, type VirtualHost } from './virtual-host.ts';

// The tests follow one cluster through its life, in order. Its control plane is a container, its worker a virtual machine.
const installed = useInstallation('server');
const cluster = 'lab';
let lent: TestHosts;
let vm: VirtualHost;
let address: string;
let kubectl: Kubectl;
let worker: string;
let ownersFiles: string;

const seldom = { interval: 5_000 };
const pathOf = (name: string): string => join(installed().home.root, name);
const slipway = (...args: readonly string[]): Promise<string> => installed().succeed(args);
const login = (): readonly string[] => ['--user', lent.user, '--key-file', pathOf('owner-key')];
const describeCluster = (): Promise<string> => slipway('describe', 'cluster', cluster, '--show-conditions', 'all');
const ofNode = (path: string): Promise<string> => kubectl('get', 'node', worker, '-o', `jsonpath={${path}}`);
const conditionOf = (type: string) => (): Promise<string> => ofNode(`.status.conditions[?(@.type=="${type}")].status`);
const readConntrackSize = (): Promise<string> => vm.run('sysctl --values net.netfilter.nf_conntrack_max');
const readOwnersFiles = (): Promise<string> =>
  vm.run(
    'sha256sum /root/.kube/config /var/lib/etcd/default/own /etc/node-problem-detector*/* /etc/containerd/* /etc/apt/apt.conf.d/* /etc/needrestart/conf.d/* ~lender/.ssh/*',
  );

async function listHosts(): Promise<readonly string[]> {
  const list = z.object({ items: z.array(z.object({ state: z.string() })) });
  return list.parse(JSON.parse(await slipway('host', 'list', '-o', 'json'))).items.map(({ state }) => state);
}

/** Starts a Pod on the worker, and waits until the control plane reaches it over the Pod network. */
async function expectPodServes(name: string, securityContext: object = {}): Promise<void> {
  const overrides = JSON.stringify({ spec: { securityContext, nodeSelector: { 'kubernetes.io/hostname': worker } } });
  await kubectl('run', name, `--image=slipway.dev/probe:${versions.probe}`, '--image-pull-policy=Never', `--overrides=${overrides}`);
  await expect.poll(() => kubectl('get', '--raw', `/api/v1/namespaces/default/pods/${name}:8080/proxy/`), seldom).toContain(name);
}

beforeAll(async () => {
  lent = await startTestHosts({ count: 1, label: 'server' });
  await writeFile(pathOf('owner-key'), lent.key.privateKey, { mode: 0o600 });
  vm = await createVirtualHost(lent, { folder: installed().home.root, keyFile: pathOf('owner-key') });
  address = await vm.boot(100);
  await vm.run(
    `mkdir -p /root/.kube /var/lib/etcd/default /etc/node-problem-detector
echo "# own" | tee -a /root/.kube/config /var/lib/etcd/default/own /etc/containerd/config.toml /etc/node-problem-detector/kernel-monitor.json`,
  );
  ownersFiles = await readOwnersFiles();
  return vm.remove;
});
afterAll(() => lent.remove());

test('importing the output of ansible-inventory adds each host with its SSH address and its name in lower case', async () => {
  const [container = ''] = lent.hosts.map((host) => host.address);
  await slipway('host', 'add', container, '--name', 'container', ...login(), '--trust-on-first-use');
  const hostvars = { 'VM-1': { ansible_host: container, ansible_ssh_host: address } };
  await writeFile(pathOf('hosts.json'), JSON.stringify({ _meta: { hostvars }, all: { children: ['nodes'] }, nodes: { hosts: ['VM-1'] } }));
  await slipway('host', 'import', '-f', pathOf('hosts.json'), ...login(), '--trust-on-first-use');
  expect(await slipway('host', 'describe', 'vm-1')).toContain(address);
});

test('the host check reports a missing default route and leftover CNI configuration, and --clean removes that configuration', async () => {
  const route = await vm.run(`ip route show default; ip route delete default; mkdir -p /etc/cni/net.d
echo '{"name":"old","cniVersion":"0.3.1","plugins":[{"type":"calico"}]}' >/etc/cni/net.d/10-calico.conflist`);
  const { stdout } = await installed().run(['host', 'check', 'vm-1']);
  await vm.run(`ip route add ${route}`);
  await slipway('host', 'check', 'vm-1', '--clean', '--yes');
  expect(stdout).toContain('no default route');
  expect(stdout).toContain('10-calico.conflist');
  expect(await vm.run('ls /etc/cni/net.d')).toBe('');
});

test("creating a cluster on SSH hosts shows apt's last error lines if apt fails, and the cluster becomes Available without a load balancer", async () => {
  // Later tests restart the host and its kubelet four times within minutes.
  const rules = ['ReadonlyFilesystem', 'Flapping'].map((signal) => ({ signal, action: 'ignore' }));
  const spec = { clusterName: cluster, nodeProblemDetector: {}, rules };
  const policy = { apiVersion: 'slipway.dev/v1alpha1', kind: 'RemediationPolicy', metadata: { name: cluster }, spec };
  const generated = await slipway('generate', 'cluster', '--long', cluster, '--infrastructure', 'ssh', '--worker-machine-count', '1');
  await writeFile(pathOf('lab.yaml'), `${generated}---\n${stringify(policy)}`);
  const { stdout: plan } = await installed().run(['plan', '-f', pathOf('lab.yaml')]);
  expect(plan).toContain('would be created');
  expect(plan).not.toContain('load balancer');

  await vm.run('cp /usr/bin/curl /root; dpkg --purge curl');
  expect(await vm.run('modprobe nf_conntrack').then(readConntrackSize)).not.toBe('131072');
  const create = installed().start(['apply', '-f', pathOf('lab.yaml'), '--yes']);
  await expect.poll(create.story).toMatch(/installing curl failed with exit code 1: E: .*curl/);
  await vm.run('mv /root/curl /usr/bin');
  const { code, stderr } = await create.ended;
  expect(code === 0 ? '' : stderr).toBe('');
  kubectl = await kubectlFor(installed(), cluster);
  const [, machine] = await getMachines(installed(), cluster);
  expect(machine).toMatchObject({ role: 'worker', address });
  worker = machine?.name ?? '';
  const readConditions = async (): Promise<unknown> => JSON.parse(await slipway('describe', 'cluster', cluster, '-o', 'json'));
  await expect
    .poll(readConditions, seldom)
    .toMatchObject({ conditions: expect.arrayContaining([expect.objectContaining({ type: 'Available', status: 'True' })]) });
});

test("the conntrack table has kube-proxy's default size", async () => {
  expect(await readConntrackSize()).toBe('131072');
});

test('AppArmor confines Pods, whether or not they ask for it', async () => {
  await Promise.all([expectPodServes('asks', { appArmorProfile: { type: 'RuntimeDefault' } }), expectPodServes('plain')]);
  const profiles = await vm.run('for pid in $(pgrep -x probe); do cat /proc/$pid/attr/current; done');
  expect(profiles.split('\n')).toEqual(['cri-containerd.apparmor.d (enforce)', 'cri-containerd.apparmor.d (enforce)']);
});

test('an OS patch asks for confirmation first, and stops at a host on which apt fails', async () => {
  expect(await slipway('host', 'patch', cluster, '--dry-run', '-o', 'wide')).toMatch(
    new RegExp(`${worker} .*drain[^]*control-plane.*interrupts the API`),
  );
  await expect(slipway('host', 'patch', cluster)).rejects.toThrow('--yes');
  await expect(slipway('host', 'patch', cluster, '--yes')).rejects.toThrow('has no package sources');
  expect(await describeCluster()).toContain('Hosts left in this patch: 2');
  await slipway('resume', 'cluster', cluster, '--abort');
});

test('a schedule for OS patches can be set, shown and removed', async () => {
  await slipway('host', 'patch-schedule', cluster, '--cron', '0 3 29 2 *', '--time-zone', 'europe/berlin');
  expect(await slipway('host', 'patch-schedule', cluster)).toMatch(/0 3 29 2 \* \(Europe\/Berlin\)\nNext: .*-02-29/);
  await slipway('host', 'patch-schedule', cluster, '--remove');
  expect(await slipway('host', 'patch-schedule', cluster)).toBe('');
});

test('an OS patch drains the Node, updates containerd and runc but not Kubernetes, reboots for a new kernel, and uncordons', async () => {
  const repository = await startPackageRepository({ network: lent.network, packages: ['containerd', 'runc'], change: asUpdates });
  onTestFinished(repository.remove);
  await vm.run(`${useOnly(repository)}
apt-get update; NEEDRESTART_SUSPEND=1 apt-get install kubectl=1`);
  const readConfig = (): Promise<string> => vm.run('cat /etc/containerd/config.toml');
  const [config, repairs] = [await readConfig(), await slipway('get', 'remediations', '-o', 'json')];

  const patch = installed().start(['host', 'patch', cluster, '--machine', worker, '--yes']);
  await Promise.race([vm.untilDown(), patch.ended.then(({ stderr }) => Promise.reject(new Error(stderr)))]);
  expect(await ofNode('.spec.unschedulable')).toBe('true');
  expect(await kubectl('get', 'pods', '-o', 'name')).toBe('');
  await expect.poll(conditionOf('Ready'), seldom).toBe('Unknown');
  await vm.boot(100);
  const { code, stderr } = await patch.ended;
  expect(code === 0 ? '' : stderr).toBe('');

  const installedVersions = await vm.run('dpkg-query --show containerd kubectl runc; rm /etc/containerd/config.toml.dpkg-dist');
  expect(installedVersions).toMatch(/^containerd\t.*lab1\nkubectl\t1\nrunc\t.*lab1$/);
  expect(await readConfig()).toBe(config);
  expect(await slipway('history', `cluster/${cluster}`, '-o', 'wide')).toMatch(/updated .*containerd.*; rebooted/);
  expect(await slipway('get', 'remediations', '-o', 'json')).toBe(repairs);
  expect(await ofNode('.spec.unschedulable')).toBe('');
  await expectPodServes('after-patch');
});

test("the kubelet reserves a quarter of the Node's memory plus 100 MiB, and is the last process that the OOM killer chooses", async () => {
  const [capacity, allocatable] = await Promise.all([ofNode('.status.capacity.memory'), ofNode('.status.allocatable.memory')]);
  const capacityKiB = Number.parseInt(capacity, 10);
  const kubeReservedMiB = Math.round(capacityKiB / 1024 / 4);
  expect(capacityKiB - Number.parseInt(allocatable, 10)).toBe((kubeReservedMiB + 100) * 1024);
  expect(await vm.run('cat /proc/$(pgrep -x kubelet)/oom_score_adj')).toBe('-999');
});

test("node-problem-detector reports the kernel's messages as conditions of the Node", async () => {
  await expect.poll(conditionOf('ReadonlyFilesystem'), seldom).toBe('False');
  await vm.run('echo "EXT4-fs (vdb): Remounting filesystem read-only" >/dev/kmsg');
  await expect.poll(conditionOf('ReadonlyFilesystem'), seldom).toBe('True');
});

test('unattended-upgrades and needrestart leave containerd alone', async () => {
  expect(await vm.run('unattended-upgrade --dry-run --verbose 2>&1')).toMatch(/blacklist: containerd runc/);
  const before = await vm.run('pgrep -x containerd');
  const said = await vm.run('cd /opt/slipway/bin; cp containerd new; mv new containerd; needrestart -l -r a 2>&1');
  expect(said).toMatch(/deferred:[^]*containerd\.service/);
  expect(await vm.run('pgrep -x containerd')).toBe(before);
});

test("if one host hangs, only that host's Machine has an unknown status", async () => {
  const tree = await vm.whileFrozen(describeCluster);
  expect(tree).toContain('host vm-1 did not answer SSH within 5 s');
  expect(tree).toMatch(/InfrastructureReady +True +Running/);
});

test('a full disk causes DiskPressure, and Pods run again once there is space, even though the kubelet has deleted images', async () => {
  onTestFinished(async () => void (await vm.run('rm -f /var/full')));
  await vm.run('fallocate --length $(($(df --output=avail / | tail -n 1) - 500000))KiB /var/full');
  await expect.poll(conditionOf('DiskPressure'), seldom).toBe('True');
  await expect.poll(() => kubectl('get', 'pods', '-o', 'jsonpath={.items[*].status.phase}'), seldom).not.toContain('Running');
  await expect.poll(() => vm.run('journalctl --unit containerd --grep ImageDelete --output cat'), seldom).toContain('probe');
  // Restarts the kubelet, which would otherwise keep DiskPressure for five minutes.
  await vm.run('rm /var/full; systemctl restart kubelet');
  await expect.poll(conditionOf('DiskPressure'), seldom).toBe('False');
  await expectPodServes('after-pressure');
});

test('a reboot that takes minutes keeps the Machine and its Node', async () => {
  const uid = await ofNode('.metadata.uid');
  await vm.reboot();
  await delay(150_000);
  expect(await conditionOf('Ready')()).toBe('Unknown');
  await vm.boot(100);
  await expectPodServes('after-reboot');
  expect(await readConntrackSize()).toBe('131072');
  expect(await ofNode('.metadata.uid')).toBe(uid);
  await expect.poll(() => slipway('get', 'operations'), seldom).not.toMatch(/Running|Blocked/);
  expect((await getMachines(installed(), cluster)).slice(1)).toMatchObject([{ name: worker, phase: 'Running' }]);
});

test('a host that comes back with another address stays the same Machine', async () => {
  await vm.reboot();
  address = await vm.boot(101);
  await expect.poll(describeCluster, seldom).toContain('slipway host add ADDRESS --name vm-1');
  await slipway('host', 'add', address, '--name', 'vm-1', ...login());
  await expect.poll(() => ofNode('.status.addresses[?(@.type=="InternalIP")].address'), seldom).toBe(address);
  await expectPodServes('after-move');
  // The logs can be read once Slipway has approved the kubelet's certificate for the new address.
  await expect.poll(() => kubectl('logs', 'after-move'), seldom).toBeTypeOf('string');
  expect(await slipway('ssh', worker, '--', 'hostname')).toBe('vm-1\n');
});

test("deleting a cluster leaves the host's own files as they were, and nothing of the cluster on the host", async () => {
  await slipway('delete', 'cluster', cluster, '--yes');
  expect(await listHosts()).toEqual(['free', 'free']);
  await slipway('host', 'remove', 'vm-1');
  expect(await readOwnersFiles()).toBe(ownersFiles);
  const left = await vm.run(`ip route show type unreachable; find /etc -name '*.before-slipway' -o -path '/etc/cni/net.d/*'
systemctl list-units --state=active --no-legend 'slipway-*.timer' 'slipway-pod*' 'kubelet*' 'node-problem*'
iptables-save | grep -E 'KUBE|FLANNEL|CNI' || true`);
  expect(left).toBe('');
});
