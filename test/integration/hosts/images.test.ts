import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { join } from 'node:path';
import Docker from 'dockerode';
import { expect, onTestFinished, test } from 'vitest';
import { createEngineImages } from '../../../activities/hosts/engine-images.ts';
import { createHostImages } from '../../../activities/hosts/images.ts';
import type { Software } from '../../../api/versions.mjs';
import { fakePrograms } from '../../fake-programs.ts';
import { createHost } from '../../unit/domain/hosts/example-facts.ts';
import { serverOfTest } from '../ssh/connect.ts';
import { temporaryDirectory } from '../store/temporary-directory.ts';
import { keepingFilesIn, noSoftware, softwareFile } from './support/no-software.ts';
import { openInventory } from './support/open-inventory.ts';

const cluster = { installation: 'test', name: 'demo', uid: 'uid-demo' };
const scope = { cluster, allocation: { host: 'local', loadBalancerAddress: '192.0.2.9', apiServerHostPort: 6443 } };
const { signal } = new AbortController();
const own = (machine: string) => ({ machine, machineUid: machine });
/** Content of a test image, larger than any buffer between the Docker engine and the Machine. */
const saved = Buffer.alloc(5_000_000, 'layer');

/** Returns a fake `ctr` script, which stores each container image as a file in `folder`. */
const ctr = (folder: string): string => `cd '${folder}' || exit 1
shift 3
case $1 in
list) ls | sed 's|_|/|g' ;;
import) cat >new; mv new "$(cat as 2>/dev/null || echo web:1)" ;;
export) shift 2; cat "$(echo "$1" | sed 's|/|_|g')" ;;
esac`;

/** Creates two Machines on simulated hosts, and a Docker engine with the image web:1. */
async function open(architectureOfB = 'x86_64') {
  const { inventory, runner } = await openInventory();
  const start = async (name: string, architecture: string) => {
    const folder = await temporaryDirectory();
    const server = await serverOfTest({ env: fakePrograms({ ctr: ctr(folder), uname: `echo ${architecture}` }) });
    const reach = { address: '127.0.0.1', port: server.target.port, hostKey: server.hostKey.publicKey };
    const { facts: _unchecked, ...host } = createHost(name, reach);
    await inventory.save(host, server.clientKey.privateKey);
    await inventory.claim(name, { cluster, machine: name });
    return { folder, server };
  };
  const [a, b] = [await start('a', 'x86_64'), await start('b', architectureOfB)];
  const asked: string[] = [];
  const engine = createServer(({ url = '' }, response) => {
    const [, , name = '', verb = ''] = url.split('/');
    asked.push(verb);
    if (decodeURIComponent(name) !== 'web:1') response.writeHead(404).end('{"message":"no such image"}');
    else response.end(verb === 'get' ? saved : JSON.stringify({ Architecture: 'amd64', Id: `sha256:${'4'.repeat(64)}` }));
  });
  const cache = await temporaryDirectory();
  const socketPath = join(cache, 'docker.sock');
  engine.listen(socketPath);
  await once(engine, 'listening');
  onTestFinished(() => engine.close().closeAllConnections());
  const engineImages = createEngineImages({ docker: new Docker({ socketPath }), folder: cache });
  const openFile = async ({ version, architecture }: Software) => {
    await writeFile(join(cache, 'images.tar'), `${version} for ${architecture}`);
    const file = execFileSync('tar', ['-C', cache, '-czf', '-', '--transform=s|^|var/lib/slipway/host/|', 'images.tar']);
    return softwareFile('file', file);
  };
  const software = { ...noSoftware, open: openFile, ...engineImages };
  return { a, b, asked, images: createHostImages({ inventory, runner: keepingFilesIn(cache, runner), software }) };
}

test('the SSH provider copies an image from the local Docker engine to all Machines, and reads it only once', async () => {
  const { a, b, asked, images } = await open();
  await Promise.all(['a', 'b'].map((name) => images.load({ ...scope, ...own(name), images: ['web:1'] }, signal)));
  for (const { folder } of [a, b]) expect((await readFile(join(folder, 'web:1'))).equals(saved)).toBe(true);
  expect(asked.filter((verb) => verb === 'get')).toHaveLength(1);
});

test('the SSH provider loads no image if one of them is missing', async () => {
  const { a, images } = await open();
  await expect(images.load({ ...scope, ...own('a'), images: ['web:1', 'gone:2'] }, signal)).rejects.toThrow('has no image gone:2');
  expect(await readdir(a.folder)).toEqual([]);
});

test('the SSH provider refuses images that do not exist before any Machine is created', async () => {
  const { images } = await open();
  const check = (...preLoadImages: readonly string[]) =>
    images.check({ version: 'v1.34.4', infrastructure: { ssh: {}, extraMounts: [], preLoadImages } });
  await expect(check('web:1')).resolves.toBeUndefined();
  await expect(check('web:1', 'gone:2')).rejects.toThrow('preLoadImages gone:2: the Docker engine has no such image');
  const nobody = createEngineImages({
    docker: new Docker({ socketPath: '/nonexistent/docker.sock' }),
    folder: '/nonexistent',
  });
  await expect(nobody.checkImages(['web:1'])).rejects.toThrow(
    "the images come from the Docker engine of the worker's host, which does not answer",
  );
  await expect(check()).resolves.toBeUndefined();
});

test('the SSH provider copies an image once from one Machine to another that lacks it, and none to a Machine that is off', async () => {
  const { a, b, images } = await open();
  const proxy = 'registry.k8s.io/kube-proxy:v1.33.1';
  await writeFile(join(a.folder, proxy.replaceAll('/', '_')), saved);
  await writeFile(join(a.folder, 'etcd:3'), 'etcd');
  await writeFile(join(b.folder, 'as'), proxy.replaceAll('/', '_'));
  const carry = () => images.carry({ ...scope, from: own('a'), to: own('b'), repositories: ['kube-proxy'], version: 'v1.33.1' }, signal);
  expect(await carry()).toEqual([proxy]);
  expect((await readFile(join(b.folder, proxy.replaceAll('/', '_')))).equals(saved)).toBe(true);
  expect(await carry()).toEqual([]);
  expect(await readdir(b.folder)).not.toContain('etcd:3');
  await b.server.close();
  expect(await carry()).toEqual([]);
});

test("a host of another architecture gets neither the engine's images nor another host's, but those of its own software file", async () => {
  const { a, b, images } = await open('aarch64');
  await images.load({ ...scope, ...own('b'), images: ['web:1'] }, signal);
  expect(await readdir(b.folder)).toEqual([]);

  const proxy = 'kube-proxy:v1.33.1';
  await writeFile(join(a.folder, proxy), 'built for amd64');
  await writeFile(join(b.folder, 'as'), proxy);
  const request = { ...scope, from: own('a'), to: own('b'), repositories: ['kube-proxy'], version: 'v1.33.1' };
  expect(await images.carry(request, signal)).toEqual([proxy]);
  expect(await readFile(join(b.folder, proxy), 'utf8')).toBe('v1.33.1 for arm64');
});
