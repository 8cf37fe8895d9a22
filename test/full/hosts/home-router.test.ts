import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { releaseBefore } from '../../../api/kubernetes-releases.mjs';
import { versions } from '../../../api/versions.mjs';
import { readInside, execInside } from '../../e2e/harness/docker.ts';
import { kubectlFor } from '../../e2e/harness/kubectl.ts';
import { note } from '../../e2e/harness/note.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { heldByControlPlanes, startHomeLab } from './home-lab.ts';
import { findCutOffPods } from './pod-traffic.ts';
import { installTools } from '../../../domain/hosts/system/linux.ts';

/** Three hosts with leased addresses, whose owner can type `ssh node1`. The tests build on each other. */

const installed = useInstallation('home-router');
const cluster = 'e2e-home-router';
const names = ['node1', 'node2', 'node3'];
const slowly = { timeout: 40 * 60_000 };
let lab: Awaited<ReturnType<typeof startHomeLab>>;

const at = (name: string): string => join(installed().home.root, name);
const onAll = (script: string) => Promise.all(lab.hosts.map(({ name }) => readInside(name, script)));
const withSsh = (...args: readonly string[]) => installed().run(args, { env: { PATH: `${at('bin')}:${installed().env['PATH']}` } });

async function apply(version: string): Promise<void> {
  const generated = await installed().succeed([
    'generate',
    'cluster',
    '--long',
    cluster,
    '--infrastructure',
    'ssh',
    '--kubernetes-version',
    version,
  ]);
  await installed().succeed(
    await lab.write(generated, { ...heldByControlPlanes(lab.freeAddress(200)), 'KubeadmControlPlane spec.replicas': 3 }),
  );
}

beforeAll(async () => {
  lab = await startHomeLab(installed().home.root, { count: 3, label: 'home-router' });
  await onAll(
    `mkdir -p /var/lib/slipway/store /var/lib/slipway/upgrade; mount --bind /var/lib/slipway /var/lib/slipway; mount -o remount,bind,noexec /var/lib/slipway`,
  );
  const aliases = lab.hosts.map(({ address }, index) => `Host ${names[index]}\nHostName ${address}\n`).join('');
  const common = `Host *\nUser lender\nIdentityFile ${at('owner-key')}\nUserKnownHostsFile ${at('known')}\nStrictHostKeyChecking accept-new\n`;
  await writeFile(at('ssh-config'), aliases + common);
  // ssh finds its configuration by the user's account, not by HOME.
  await mkdir(at('bin'));
  await writeFile(at('bin/ssh'), `#!/bin/sh\nexec /usr/bin/ssh -F ${at('ssh-config')} "$@"\n`, { mode: 0o755 });
});
afterAll(() => lab[Symbol.asyncDispose]());

test("a host whose sshd refuses Slipway's login is left as it was", async () => {
  const host = lab.hosts[0]?.name ?? '';
  await readInside(host, 'echo AllowUsers lender >/etc/ssh/sshd_config.d/only.conf; systemctl restart ssh');
  const refused = await withSsh('host', 'add', 'node1');
  await readInside(host, 'rm /etc/ssh/sshd_config.d/only.conf; systemctl restart ssh');
  expect([refused.stderr, await onAll('getent passwd slipway-ssh || true')]).toEqual([expect.stringContaining('AllowUsers'), ['', '', '']]);
});

test('hosts are added without flags, and adding them again replaces the key', async () => {
  const added = await withSsh('host', 'add', ...names);
  note(added.stderr);
  expect(added).toMatchObject({ code: 0, stderr: expect.stringContaining('is leased') });
  await writeFile(at('inventory.ini'), '[lab]\nnode1\n[others]\nnowhere.invalid\n');
  expect(await withSsh('host', 'import', '-f', at('inventory.ini'), '--own-login', '--group', 'lab')).toMatchObject({ code: 0 });
  expect((await onAll('wc -l </var/lib/slipway-ssh/.ssh/authorized_keys')).map(Number)).toEqual([1, 1, 1]);
  expect(await installed().succeed(['host', 'list'])).toMatch(/node1[^]*node2[^]*node3/);
});

test.for([
  [
    'mkdir -p /opt/slipway; mount -t tmpfs -o noexec none /opt/slipway',
    'umount /opt/slipway',
    /cannot run a program in.*Permission denied/,
  ],
  [
    'mkdir -p /var/lib/containerd; cd /var/tmp; mkdir -p l u w; mount -t overlay -o lowerdir=l,upperdir=u,workdir=w none /var/lib/containerd',
    'umount /var/lib/containerd',
    /cannot mount a container's layers/,
  ],
  ['ip link set eth0 mtu 1400', 'ip link set eth0 mtu 1500', /its MTU is 1400/],
] as const)('host check tries what Kubernetes will do: %s', async ([harm, repair, finding]) => {
  const host = lab.hosts[0]?.name ?? '';
  await readInside(host, harm);
  const { stdout } = await installed().run(['host', 'check', '--all']);
  expect(await readInside(host, `find /opt /var/lib -maxdepth 2 -name '.slipway-trial*'; ip -o link show type vxlan; ${repair}`)).toBe('');
  expect(stdout.replaceAll(/\s+/g, ' ')).toMatch(finding);
  await installed().succeed(['host', 'check', '--all']);
});

test('an installation from sources that cannot be reached names them', async () => {
  const script = installTools(['keepalived'], { uri: 'http://127.0.0.1:9/' });
  const { code, stdout } = await execInside(lab.hosts[0]?.name ?? '', script);
  expect([code, stdout.trim().split('\n').at(-1)]).toEqual([
    1,
    expect.stringMatching(/^its package sources cannot be read: .*127.0.0.1:9/),
  ]);
});

test("Pods reach each other after the endpoint's address has moved", slowly, async () => {
  await apply(releaseBefore);
  const [holder = ''] = await lab.findHolders(lab.freeAddress(200));
  await readInside(holder, "systemctl restart 'slipway-endpoint@*'");
  await expect.poll(() => lab.findHolders(lab.freeAddress(200)), { timeout: 30_000 }).toEqual([expect.not.stringContaining(holder)]);
  expect(await findCutOffPods(await kubectlFor(installed(), cluster))).toEqual([]);
});

test("the cluster's key comes back after authorized_keys was rewritten", slowly, async () => {
  const keys = '/var/lib/slipway-ssh/.ssh/authorized_keys';
  await onAll(`sed -i '2,$d' ${keys}`);
  await expect.poll(async () => (await onAll(`wc -l <${keys}`)).map(Number), { timeout: 90_000, interval: 2000 }).toEqual([2, 2, 2]);
});

test('the cluster is upgraded in place although /var runs no programs', slowly, async () => {
  await apply(versions.kubernetes);
  expect(await findCutOffPods(await kubectlFor(installed(), cluster))).toEqual([]);
});

test("the login goes with the host, and a home of Slipway's stays", slowly, async () => {
  await installed().succeed(['delete', 'cluster', cluster, '--yes']);
  for (const name of names) await installed().succeed(['host', 'remove', name]);
  const left = await onAll(
    'getent passwd slipway-ssh; ls -d /etc/sudoers.d/slipway* /var/lib/slipway-ssh /var/lib/slipway/store 2>/dev/null || true',
  );
  expect(left.map((said) => said.trim())).toEqual(names.map(() => '/var/lib/slipway/store'));
});
