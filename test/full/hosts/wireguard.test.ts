import { execFile, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { probeImage } from '../../../api/versions.mjs';
import { readInside } from '../../e2e/harness/docker.ts';
import { kubectlFor, type Kubectl } from '../../e2e/harness/kubectl.ts';
import { note } from '../../e2e/harness/note.ts';
import { until } from '../../e2e/harness/until.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { getMachines } from '../../e2e/harness/views.ts';
import { startTestHosts, type TestHosts } from './test-hosts.ts';
import { createVirtualHost, type VirtualHost } from './virtual-host.ts';

// These tests run in order. Two workers are virtual machines, and the tests listen on the bridge between them. The control plane is a
// container, because an emulated one is too slow. Its Pods reach no other Node while the cluster uses WireGuard.
const installed = useInstallation('wireguard');
const cluster = 'lab';
/** Counts as public, and has no owner (RFC 7526). */
const subnet = '192.88.99.0/24';
const marker = `marker-${randomBytes(8).toString('hex')}`;
let lent: TestHosts;
let sender: VirtualHost;
let receiver: VirtualHost;
let kubectl: Kubectl;

const policyModules = '/etc/modules-load.d/slipway-policies.conf';
const seldom = { interval: 3000 };
const pathOf = (name: string): string => join(installed().home.root, name);
const slipway = (...args: readonly string[]): Promise<string> => installed().succeed(args);
const onControlPlane = (script: string): Promise<string> => readInside(lent.hosts[0]?.name ?? '', script);
const addressOf = (last: number): string => subnet.replace('0/24', String(last));

/** Writes the manifest, and returns the flags that name it. */
async function write(safeguards?: object): Promise<readonly string[]> {
  const generated = await slipway('generate', 'cluster', '--long', cluster, '--infrastructure', 'ssh', '--worker-machine-count', '2');
  const head = { apiVersion: 'slipway.dev/v1alpha1', kind: 'ClusterSafeguards', metadata: { name: cluster } };
  const added = safeguards && `---\n${stringify({ ...head, spec: { clusterName: cluster, ...safeguards } })}`;
  await writeFile(pathOf('lab.yaml'), `${generated}${added ?? ''}`);
  return ['-f', pathOf('lab.yaml')];
}

/** Runs a command, and returns all that it prints on one line. */
async function read(...args: readonly string[]): Promise<string> {
  const { stdout, stderr } = await installed().run(args);
  return `${stdout} ${stderr}`.replaceAll(/\s+/g, ' ');
}

/** Creates the cluster, with the Pod "sender" on one worker, and on the other a Pod whose name is the marker. */
async function create(safeguards?: object): Promise<void> {
  await slipway('apply', ...(await write(safeguards)), '--yes');
  kubectl = await kubectlFor(installed(), cluster);
  const machines = await getMachines(installed(), cluster);
  for (const [pod, last] of Object.entries({ sender: 100, [marker]: 101 })) {
    const nodeName = machines.find(({ address }) => address === addressOf(last))?.name;
    await kubectl('run', pod, `--image=${probeImage}`, `--overrides=${JSON.stringify({ spec: { nodeName } })}`);
  }
}

/** Waits for the address, because a Pod has none while its Node boots. */
const readPodAddress = (): Promise<string> =>
  until("the Pod's address", async () => (await kubectl('get', 'pod', marker, '-o', 'jsonpath={.status.podIP}')) || undefined, {
    everyMs: 3000,
  });

/** Sends the marker a thousand times from Pod to Pod, until the answer names it too. Returns what the bridge has carried meanwhile. */
async function capture() {
  const file = pathOf('bridge.pcap');
  const tcpdump = spawn('tcpdump', ['-i', sender.bridge, '-Z', 'root', '--immediate-mode', '-U', '-w', file]);
  const ended = once(tcpdump, 'exit');
  try {
    await once(tcpdump.stderr, 'data');
    const send = async (): Promise<string> =>
      kubectl('exec', 'sender', '--', '/probe', 'fetch', `http://${await readPodAddress()}:8080/?${marker.repeat(1000)}`);
    expect(await until('an answer of the other Pod', send, { everyMs: 3000, timeoutMs: 300_000 })).toContain(marker);
  } finally {
    tcpdump.kill();
    await ended;
  }
  const count = async (filter: string): Promise<number> =>
    (await promisify(execFile)('tcpdump', ['-nq', '-r', file, filter])).stdout.split('\n').length - 1;
  const seen = {
    markers: (await readFile(file, 'latin1')).split(marker).length - 1,
    fullSize: await count(`src ${addressOf(100)} and dst ${addressOf(101)} and udp dst port 8472 and greater 1490`),
    fragments: await count('ip[6:2] & 0x3fff != 0'),
  };
  note(`the bridge has carried ${JSON.stringify(seen)}`);
  return seen;
}

async function expectEncrypted(): Promise<void> {
  const { markers, fullSize, fragments } = await capture();
  expect({ markers, fragments }).toEqual({ markers: 0, fragments: 0 });
  expect(fullSize).toBeGreaterThan(10);
}

beforeAll(async () => {
  lent = await startTestHosts({ count: 1, label: 'wireguard', subnet });
  const keyFile = pathOf('owner-key');
  await writeFile(keyFile, lent.key.privateKey, { mode: 0o600 });
  const add = (address: string, name: string): Promise<string> =>
    slipway('host', 'add', address, '--name', name, '--user', lent.user, '--key-file', keyFile, '--trust-on-first-use');
  const start = async (name: string, last: number): Promise<VirtualHost> => {
    await mkdir(pathOf(name));
    const vm = await createVirtualHost(lent, { folder: pathOf(name), keyFile });
    const address = await vm.boot(last);
    // Both machines come from one image, and Slipway refuses a copied host key.
    const keys = await vm.run('cd /etc/ssh; rm ssh_host_*; ssh-keygen -q -t ed25519 -N "" -f ssh_host_ed25519_key; cat ssh_host_*.pub');
    await writeFile(join(pathOf(name), 'known-hosts'), `${address} ${keys}\n`);
    await add(address, name);
    return vm;
  };
  [sender, receiver] = await Promise.all([start('vm-a', 100), start('vm-b', 101)]);
  // The container answers the trial alike on each computer, whatever the kernel has.
  await onControlPlane(`echo 2 >/run/trial
printf '#!/bin/sh\\ncase "$*" in *"type wireguard") exit "$(cat /run/trial)" ;; esac\\nexec /bin/ip "$@"\\n' >/usr/local/sbin/ip
chmod 0755 /usr/local/sbin/ip`);
  await add(addressOf(2), 'container');
  return () => [sender, receiver].forEach((vm) => vm.remove());
});
afterAll(() => lent.remove());

test('a host without WireGuard is an error before the create', async () => {
  expect(await read('host', 'check', 'container')).toContain('cannot make a WireGuard link');
  expect(await read('apply', ...(await write()), '--yes')).toContain('host container is without WireGuard');
  expect(await read('get', 'clusters')).not.toContain(cluster);
});

test('a new cluster on public addresses encrypts Pod traffic, also full-size packets', async () => {
  // flannel may not start in the container, so its Node gets the lease by hand.
  const lease = 'FLANNEL_NETWORK=10.244.0.0/16 FLANNEL_SUBNET=10.244.0.1/24 FLANNEL_MTU=1420';
  await onControlPlane(`echo 0 >/run/trial; mkdir -p /run/flannel
systemd-run --quiet --unit=lease sh -c 'while sleep 1; do [ -e /run/flannel/subnet.env ] || echo ${lease} | xargs -n 1 >/run/flannel/subnet.env; done'`);
  await slipway('host', 'check', 'container');
  expect(await read('plan', ...(await write()))).toContain('Pod traffic: encrypted with WireGuard, because host container has the public');
  await create();
  await expectEncrypted();
  expect(await read('describe', 'cluster', cluster)).toContain('PodTrafficEncrypted True WireGuard');
  expect(await read('apply', ...(await write({ podEncryption: false })), '--yes')).toContain('cannot be switched off');
});

test("without flannel's link, packets for Pods have no route", async () => {
  expect(await receiver.run('ip link del flannel-wg; ip route get 10.244.0.9 2>&1 || true')).toContain('No route to host');
});

test('after a sudden reboot a Node has a new key, and its traffic is encrypted again', async () => {
  const readKey = (): Promise<string> => receiver.run('sha256sum /run/flannel/wgkey');
  const before = await readKey();
  // Makes it a host of 0.4.0 for the next test.
  await receiver.run(`[ -d /sys/module/xt_NFQUEUE ] && rm ${policyModules}`);
  await receiver.run('sync; systemd-run --quiet --on-active=2 --timer-property=AccuracySec=1 reboot --force --force');
  await receiver.untilDown();
  await receiver.boot(101);
  // No Pod starts before flannel has its routes.
  await receiver.run('[ ! -e /etc/cni/net.d/90-slipway.conflist ] || [ -e /run/flannel/subnet.env ]');
  await expectEncrypted();
  expect(await readKey()).not.toBe(before);
});

test('NetworkPolicies hold for encrypted traffic, also on a host whose earlier release did not load their module', async () => {
  await receiver.run('[ ! -d /sys/module/xt_NFQUEUE ]');
  const policy = { apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata: { name: 'deny' }, spec: { podSelector: {} } };
  await writeFile(pathOf('policy.yaml'), stringify(policy));
  await kubectl('create', '-f', pathOf('policy.yaml'));
  await slipway('down');
  await installed().up();
  // The sender's Node enforces the policy too, so only the use of the module shows that the receiver's does.
  await expect.poll(() => receiver.run('cat /sys/module/xt_NFQUEUE/refcnt').then(Number), seldom).toBeGreaterThan(0);
  const url = `http://${await readPodAddress()}:8080/`;
  await expect.poll(() => kubectl('exec', 'sender', '--', '/probe', 'fetch', url).catch(String), seldom).toContain('deadline exceeded');
  await receiver.run(`grep -q NFQUEUE ${policyModules}`);
});

test('a cluster that declines encryption, on the same hosts, shows the marker to whoever listens', async () => {
  await onControlPlane('systemctl stop lease');
  await slipway('delete', 'cluster', cluster, '--yes');
  expect(await sender.run('ip -o link show type wireguard; ip route show root 10.244.0.0/16; ls -d /run/flannel 2>/dev/null || true')).toBe(
    '',
  );
  await create({ podEncryption: false });
  expect((await capture()).markers).toBeGreaterThan(900);
  expect(await read('describe', 'cluster', cluster)).toContain('PodTrafficEncrypted False Declined');
});
