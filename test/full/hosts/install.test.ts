import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { createHostInfrastructure } from '../../../activities/hosts/infrastructure.ts';
import { openFileStore } from '../../../activities/store/file-store.ts';
import { createSecretBox } from '../../../activities/store/secret-box.ts';
import { loadStoreKey } from '../../../activities/store/store-key.ts';
import type { PackageRepository } from '../../../api/host-pool.ts';
import { readSigningKey } from '../../../api/read/openpgp-key.ts';
import { versions } from '../../../api/versions.mjs';
import { restoreContainerd, restoreImages } from '../../../domain/hosts/containerd-scripts.ts';
import { softwarePath } from '../../../domain/hosts/machine-scripts.ts';
import { createHostAccess, type HostAccess } from '../../../workers/hosts.ts';
import { docker, readInside } from '../../e2e/harness/docker.ts';
import { temporaryDirectory } from '../../integration/store/temporary-directory.ts';
import { lendHosts } from './lend-hosts.ts';
import { startPackageRepository, type TestRepository } from './package-repository.ts';
import { startTestHosts, type TestHosts } from './test-hosts.ts';
import { findUsr } from '../../../domain/hosts/system/read-only-usr.ts';

const cluster = { installation: 'test', name: 'demo', uid: 'uid-demo' };
const version = versions.kubernetes;

let lent: TestHosts;
let repository: TestRepository;
let access: HostAccess;
beforeAll(async () => {
  lent = await startTestHosts({ count: 1, label: 'install' });
  repository = await startPackageRepository({
    network: lent.network,
    packages: ['curl', 'libcurl4', 'nftables', 'libnftables1', 'libjansson4'],
  });
});
afterAll(async () => {
  await repository.remove();
  await lent.remove();
});

/** The host cannot reach its own package sources, because it has no name server. */
beforeEach(async () => {
  const folder = await temporaryDirectory();
  access = createHostAccess({
    store: await openFileStore(join(folder, 'store')),
    box: createSecretBox(await loadStoreKey(join(folder, 'key.json'))),
    docker,
  });
  await lendHosts(access.inventory, lent);
  // apt-get would remove nothing once it no longer knows one of these packages.
  await inHost('systemctl stop containerd; dpkg --purge containerd runc containernetworking-plugins curl && apt-get clean');
  await inHost('rm -rf /var/lib/slipway /var/lib/containerd /etc/containerd /etc/systemd/system/containerd.service');
});

const hostName = (): string => lent.hosts[0]?.name ?? '';
const inHost = (script: string): Promise<string> => readInside(hostName(), script);

async function install(packageRepository: PackageRepository, needsNft = false): Promise<void> {
  const machine = { cluster, machine: 'demo-1' };
  await access.inventory.update(hostName(), (host) => ({ ...host, packageRepository }));
  await access.inventory.claim(hostName(), machine);
  const { machines } = createHostInfrastructure({ ...access, host: 'local', isDeleted: async () => false });
  const allocation = { host: 'local', loadBalancerAddress: '192.0.2.9', apiServerHostPort: 6443 };
  await machines.install?.(
    { ...machine, machineUid: 'uid-1', allocation, version, needsNft, onProgress: () => undefined },
    new AbortController().signal,
  );
}

const signed = (): PackageRepository => ({ uri: repository.uri, signingKey: readSigningKey(repository.signingKey) ?? '' });
const expectInstalled = async (): Promise<void> => {
  expect(await inHost('dpkg --audit; curl --version')).toMatch(/^curl /);
  expect(await inHost('ctr version')).toMatch(new RegExp(`Server:\\s+Version: +${versions.containerd}`));
  expect(await inHost('ctr --namespace k8s.io images list --quiet')).toContain(`registry.k8s.io/kube-proxy:${version}`);
};

describe('packages that a host lacks', () => {
  test("packages that a host lacks are installed only from the package repository of the host's pool", async () => {
    const ownSources = 'find /etc/apt -type f -exec sha256sum {} + | sort -k 2';
    const before = await inHost(ownSources);
    const otherKey = readSigningKey(await readFile(new URL('../../fixtures/packages-key.asc', import.meta.url), 'utf8')) ?? '';
    await expect(install({ ...signed(), signingKey: otherKey })).rejects.toThrow(/installing curl from http:.*GPG error/);
    await install(signed());
    await expectInstalled();
    expect(await inHost(ownSources)).toBe(before);
  });

  test("a host gets nft only for kube-proxy's mode nftables, also if it has the other software already", async () => {
    await inHost('dpkg --purge nftables');
    await install(signed());
    expect(await inHost('command -v nft || echo none')).toBe('none');
    await install(signed(), true);
    expect(await inHost('nft --version')).toMatch(/^nftables v/);
  });

  test("the unit and configuration of containerd that the host's administrator has left are set aside, and come back", async () => {
    const own = '/etc/containerd/config.toml /etc/systemd/system/containerd.service';
    await inHost(`mkdir /etc/containerd; printf '[Service]\\nExecStart=/bin/sleep 9999\\n' | tee ${own}; systemctl daemon-reload`);
    const before = await inHost(`sha256sum ${own}`);
    await install(signed());
    await expectInstalled();
    await inHost(restoreContainerd);
    expect(await inHost(`sha256sum ${own}`)).toBe(before);
    expect(await inHost('pgrep -x containerd || pgrep -xf "/bin/sleep 9999" >/dev/null && echo own')).toBe('own');
  });

  test('containerd restarts when its program is replaced, as by an upgrade, and only then', async () => {
    const installAndAsk = () => install(signed()).then(() => inHost('pgrep -x containerd'));
    const first = await installAndAsk();
    expect(await installAndAsk()).toBe(first);
    await inHost(`rm ${softwarePath}`);
    expect(await installAndAsk()).not.toBe(first);
  });

  test('an image that the kubelet has deleted is restored without a registry', async () => {
    await install(signed());
    await inHost(`ctr --namespace k8s.io images delete --sync registry.k8s.io/kube-proxy:${version}; ${findUsr}; ${restoreImages}`);
    expect(await inHost(`ctr --namespace k8s.io images check name==registry.k8s.io/kube-proxy:${version}`)).toMatch(/ complete /);
  });

  test('packages that a host lacks are installed completely once a disk that was full has space again', async () => {
    const full = /its disk is full, so installing .* did not finish: .*the next attempt continues from there/;
    // Fills the disk at each step of the installation: downloaded packages, installed packages, Slipway's programs and images.
    for (const [path, size] of [
      ['/var/cache/apt/archives', '100k'],
      ['/usr/share/doc', '8k'],
      ['/opt', '10m'],
      ['/var/lib/slipway', '100m'],
      ['/var/lib/containerd', '50m'],
    ]) {
      const disk = `/mnt${path}`;
      await inHost(`mkdir -p ${path} ${disk} && mount -t tmpfs -o size=${size} small ${disk} && mkdir ${disk}/upper ${disk}/work
mount -t overlay -o lowerdir=${path},upperdir=${disk}/upper,workdir=${disk}/work overlay ${path}`);
      await expect(install(signed()), `with ${path} full`).rejects.toThrow(full);
      await inHost(`mount -o remount,size=2g ${disk}`);
    }
    await install(signed());
    await expectInstalled();
  });
});
