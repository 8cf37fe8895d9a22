import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { createHostSoftware } from '../../../activities/hosts/software.ts';
import { createSoftwareSpreader } from '../../../activities/hosts/spread-software.ts';
import { openFileStore } from '../../../activities/store/file-store.ts';
import { listUpstream } from '../../../api/upstream.mjs';
import { upstreamDigests } from '../../../api/upstream-digests.mjs';
import { versions } from '../../../api/versions.mjs';
import { sha256File } from '../../../config/software-files.mjs';
import { parseOrigins, describeOrigins } from '../../../domain/version/running-software.ts';
import { createHost } from '../../unit/domain/hosts/example-facts.ts';
import { scratchOfTest } from '../../scratch.ts';
import { publish, publishImage } from '../setup/support/release-sites.ts';
import { type Asking, type Fault, startSites } from '../setup/support/sites.ts';
import { serverOfTest } from '../ssh/connect.ts';
import { keepingFilesIn, softwareFile } from './support/no-software.ts';
import { openInventory } from './support/open-inventory.ts';

const cluster = { installation: 'test', name: 'demo', uid: 'uid-demo' };
// No table of digests has this release.
const wanted = { cluster, version: versions.kubernetes.replace(/\d+$/, '999'), architecture: 'arm64' };
const { signal } = new AbortController();

/** Publishes all of a release with the content "first", and connects a worker and a host that have nothing. */
async function open({ hasFile = false } = {}) {
  const folder = scratchOfTest();
  const sites = await startSites(join(folder, 'sites'));
  const pins = { ...upstreamDigests };
  for (const name of Object.keys(pins)) Reflect.deleteProperty(upstreamDigests, name);
  vi.stubEnv('SLIPWAY_MIRROR', sites.url);
  onTestFinished(() => {
    Object.assign(upstreamDigests, pins);
    vi.unstubAllEnvs();
    sites[Symbol.dispose]();
  });
  const release = async (content: string): Promise<void> => {
    await writeFile(join(folder, 'program'), content);
    const projects = ['kubernetes', 'etcd', 'containerd', 'runc', 'crictl', 'cni-plugins'];
    await publish(join(folder, 'sites'), 'linux-arm64', projects, () => join(folder, 'program'), wanted.version);
    for (const { name } of listUpstream(wanted).images) {
      await publishImage(join(folder, 'sites'), name, { architecture: 'arm64', config: name, layers: [Buffer.from(`${content} layer`)] });
    }
  };
  await release('first');
  const store = await openFileStore(join(folder, 'store'));
  const startWorker = () =>
    createHostSoftware({
      files: { folder, has: () => hasFile, open: async () => softwareFile('file', Buffer.from('file')) },
      store,
      records: { load: async () => undefined },
      isFileOnly: false,
      downloads: join(folder, 'downloads'),
      rootfs: join(import.meta.dirname, '../../../node-image/rootfs'),
      digestOf: sha256File,
    });
  const { inventory, runner } = await openInventory();
  const server = await serverOfTest();
  const host = createHost('a', { address: '127.0.0.1', port: server.target.port, hostKey: server.hostKey.publicKey });
  await inventory.save(host, server.clientKey.privateKey);
  const deliver = createSoftwareSpreader({ inventory, runner: keepingFilesIn(folder, runner) });
  /** Delivers the release to the host, and returns a function that runs a script where the host has unpacked it. */
  const install = async () => {
    const delivery = { cluster, host, software: await startWorker().open(wanted), what: 'installing', onProgress: () => undefined, signal };
    const root = scratchOfTest();
    await deliver(delivery, (archive) => `tar -xf ${archive} -C ${root}`);
    return (script: string): string => execFileSync('sh', ['-c', script], { cwd: root, encoding: 'utf8' });
  };
  return { folder, sites, release, startWorker, install };
}

const readOrigins = 'cd opt/slipway/origin; grep -H . *';

test('a host fetches programs and images for its own architecture, and the worker only their digests', async () => {
  const { sites, install } = await open();
  const read = await install();
  expect(read('cat usr/bin/kubelet usr/bin/etcdutl opt/slipway/bin/ctr opt/slipway/cni/portmap')).toBe('first'.repeat(4));
  expect(read('stat -c %a usr/bin/kubelet usr/lib/slipway/pod-network etc/systemd/system/kubelet.service')).toBe('755\n755\n644\n');
  expect(read(`tar -xOf var/lib/slipway/host/images.tar blobs/sha256/${hash('sha256', 'first layer')}`)).toBe('first layer');
  const origins = parseOrigins(read(readOrigins));
  expect(origins['kubelet']).toEqual({
    source: 'upstream',
    address: `https://dl.k8s.io/release/${wanted.version}/bin/linux/arm64/kubelet`,
    digest: `sha256:${hash('sha256', 'first')}`,
    via: ['its site'],
  });
  expect(describeOrigins(origins)).toBe('upstream');
  expect(sites.asked.filter(({ isHost, path }) => !isHost && !/sha256(sum)?$|SUMS$|manifests|token/.test(path))).toEqual([]);
});

test.for<Fault>(['refuses', 'sends wrong bytes'])('if a site %s, the host gets its files from the worker', async (fault) => {
  const { sites, install } = await open();
  sites.faultFor = ({ site, isHost }: Asking) => (isHost && site === 'github.com' ? fault : undefined);
  const read = await install();
  expect(read('cat opt/slipway/bin/containerd')).toBe('first');
  expect(describeOrigins(parseOrigins(read(readOrigins)))).toMatch(/^upstream; cni-plugins, containerd, .*: upstream via the worker$/);
});

test('a cluster keeps its digests when upstream changes a release, and a damaged file is fetched again', async () => {
  const { folder, release, install, startWorker } = await open();
  await install();
  const kept = join(folder, 'a', hash('sha256', 'first'));
  await writeFile(kept, 'damaged');
  expect((await install())('cat usr/bin/kubelet')).toBe('first');

  await Promise.all([release('second'), rm(kept)]);
  await expect(install()).rejects.toThrow(/neither a host nor the worker can download .* does not match its published checksum/);
  await expect(readFile(kept)).rejects.toThrow('ENOENT');
  const other = await startWorker().open({ ...wanted, cluster: { uid: 'other' } });
  expect(other.files.map(({ digest }) => digest)).toContain(hash('sha256', 'second'));
});

test("a digest of Slipway's table outranks the site's", async () => {
  const { startWorker } = await open();
  const { url = '' } = listUpstream(wanted).files[0] ?? {};
  Reflect.set(upstreamDigests, url, 'a'.repeat(64));
  onTestFinished(() => void Reflect.deleteProperty(upstreamDigests, url));
  expect((await startWorker().open(wanted)).files[0]?.digest).toBe('a'.repeat(64));
});

test('where no site answers, a cluster gets the software file, and keeps it when the sites are back', async () => {
  const { sites, startWorker } = await open({ hasFile: true });
  sites.faultFor = () => 'refuses';
  expect(await startWorker().open(wanted)).toMatchObject({ id: 'file' });
  sites.faultFor = () => undefined;
  expect(await startWorker().open(wanted)).toMatchObject({ id: 'file' });
});

test('a version is refused if hosts can get it from nowhere, but not once a cluster has its digests', async () => {
  const { sites, startWorker } = await open();
  await expect(startWorker().check(wanted.version.replace('999', '998'))).rejects.toThrow(/404.*has no software file.*Run: slipway setup/);
  await startWorker().check(wanted.version);
  await startWorker().open(wanted);
  sites.faultFor = () => 'refuses';
  await expect(startWorker().check(wanted.version)).resolves.toBeUndefined();
});
