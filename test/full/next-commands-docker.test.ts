import { execFile, spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdir, readdir, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { buildTarArchive } from '../../activities/docker/tar-archive.ts';
import { cacheDir, toolPath } from '../../config/tool-paths.mjs';
import { haproxyImage, nodeImage } from '../../api/versions.mjs';
import { docker } from '../e2e/harness/docker.ts';
import { findFreePorts } from '../e2e/harness/free-ports.ts';
import { createInstallation } from '../e2e/harness/installation.ts';
import { writeManifest } from '../e2e/harness/manifest.ts';
import { paste, slipway } from '../e2e/harness/suggestions.ts';
import { until, untilTrue } from '../e2e/harness/until.ts';
import { useInstallation } from '../e2e/harness/use-installation.ts';
import { getMachines } from '../e2e/harness/views.ts';

/** Runs the suggested commands that need a real Docker engine: `docker …`, `slipway setup`, and those of a real cluster. */

const installed = useInstallation('next-docker');
const shell = async (script: string, env: NodeJS.ProcessEnv = {}) =>
  promisify(execFile)('sh', ['-c', script], { env: { ...process.env, ...env } });
const digestOf = (content: Buffer) => `sha256:${createHash('sha256').update(content).digest('hex')}`;

/** Starts a registry on loopback with one image of one file, and returns the image's name. */
async function serveImage(): Promise<string> {
  const layer = Buffer.from(await buildTarArchive([{ path: '/small', mode: 0o644, content: 'small' }]));
  const architecture = process.arch === 'x64' ? 'amd64' : process.arch;
  const config = Buffer.from(JSON.stringify({ architecture, os: 'linux', rootfs: { type: 'layers', diff_ids: [digestOf(layer)] } }));
  const describe = (type: string, blob: Buffer) => ({
    mediaType: `application/vnd.oci.image.${type}`,
    digest: digestOf(blob),
    size: blob.length,
  });
  const mediaType = 'application/vnd.oci.image.manifest.v1+json';
  const manifest = Buffer.from(
    JSON.stringify({ schemaVersion: 2, mediaType, config: describe('config.v1+json', config), layers: [describe('layer.v1.tar', layer)] }),
  );
  const [port] = await findFreePorts(1);
  const server = createServer(({ url = '' }, response) => {
    const body = [layer, config].find((blob) => url.endsWith(digestOf(blob))) ?? manifest;
    response
      .writeHead(200, { 'content-type': mediaType, 'content-length': body.length, 'docker-content-digest': digestOf(body) })
      .end(body);
  }).listen(port, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return `127.0.0.1:${port}/small:1`;
}

test.each(['customImage', 'preLoadImages'])('the suggested docker pull provides a missing image of %s', async (field) => {
  const image = await serveImage();
  const spec = { DockerMachineTemplate: { [`template.spec.${field}`]: field === 'customImage' ? image : [image] } };
  const plan = ['plan', '-f', await writeManifest(installed(), { cluster: 'pulled', spec })];
  await paste(installed(), await installed().run(plan), /docker pull \S+/);
  onTestFinished(async () => void (await docker.getImage(image).remove()));
  expect(await installed().run(plan)).toMatchObject({ code: 1, stdout: expect.stringContaining('pulled') });
});

test('the commands that the CLI suggests work after a create, and after control planes were lost without a backup', async () => {
  const installation = installed();
  const cluster = installation.clusterName('next');
  const created = await installation.run([
    'apply',
    '--yes',
    '-f',
    await writeManifest(installation, { cluster, controlPlanes: 3, workers: 0 }),
  ]);
  await paste(installation, created, slipway('get kubeconfig'));
  const nodes = () => paste(installation, created, /\S+kubectl --kubeconfig .*/);
  expect(await nodes()).toContain('Ready');

  const kubeconfig = join(installation.home.root, 'merged');
  const merge = ['get', 'kubeconfig', cluster, '--merge', '-f', kubeconfig];
  await writeFile(`${kubeconfig}.lock`, '');
  await paste(installation, await installation.run(merge), /rm -f '.*'/);
  await installation.succeed(merge);

  // The cluster is paused, so that Slipway does not restart the killed machines itself.
  await installation.succeed(['pause', 'cluster', cluster]);
  const [last = '', ...others] = (await getMachines(installation, cluster)).map(({ name }) => name);
  const describe = () => installation.run(['describe', 'cluster', cluster]);
  for (const name of others) await docker.getContainer(name).kill();
  await paste(installation, await describe(), /docker start .*?(?= {3})/);
  await until('the API server', nodes, { everyMs: 2_000 });

  for (const name of others) await docker.getContainer(name).remove({ force: true });
  const { stdout } = await describe();
  expect(stdout).not.toContain('docker start');
  const [, machine = ''] = / recover \S+ {3}\(there is no backup: it restores the data of ([^\s;]+)/.exec(stdout) ?? [];
  expect(await installation.succeed(['ssh', machine, '--', 'ls', '/var/lib/etcd'])).toContain('member');

  await docker.getContainer(last).remove({ force: true });
  const [remove = ''] = /delete cluster \S+(?= {3}\(there is no backup)/.exec((await describe()).stdout) ?? [];
  await installation.succeed([...remove.split(' '), '--yes']);
});

test('if Temporal, kubectl or machine images are missing, the set-up command that the error suggests installs them', async () => {
  const installation = await createInstallation('next-setup');
  const { root } = installation.home;
  const env = { SLIPWAY_CACHE: join(root, 'cache'), DOCKER_HOST: `unix://${root}/docker.sock` };
  // Starts a second, empty Docker engine, because other tests need the first one's images. A separate network namespace protects the first
  // one's bridge.
  const flags = `--data-root ${root}/docker --exec-root ${root}/exec --pidfile ${root}/docker.pid --containerd-namespace next-setup`;
  const engine = spawn('unshare', ['--net', 'dockerd', '-H', env.DOCKER_HOST, ...flags.split(' ')], { stdio: 'ignore' });
  const stopped = once(engine, 'exit');
  onTestFinished(async () => {
    engine.kill();
    await stopped;
    await shell(`umount ${root}/exec/netns/default || true`);
    await installation.remove();
  });
  await until('the second engine', () => shell('docker info', env));
  // Copies the base image and most builds from the real cache, because building them again would take minutes.
  await mkdir(env.SLIPWAY_CACHE);
  const parts = (await readdir(cacheDir())).filter((name) =>
    /^(containerd|coredns|etcd|flannel|kube-network-policies|kubernetes|node-problem-detector|pause|probe)$/.test(name),
  );
  await shell(
    `cd '${cacheDir()}' && { cp -Rl ${parts.join(' ')} '${env.SLIPWAY_CACHE}' || cp -Rn ${parts.join(' ')} '${env.SLIPWAY_CACHE}'; }`,
  );
  await shell(`docker save slipway/base | docker -H ${env.DOCKER_HOST} load`);

  const [port, uiPort] = await findFreePorts(2);
  const run = (...args: readonly string[]) => installation.run(args, { env });
  await paste(installation, await run('up', '--port', String(port), '--ui-port', String(uiPort)), slipway('setup'), env);
  await installation.up(env);
  expect(existsSync(toolPath('kubectl', { env }))).toBe(true);

  const manifest = await writeManifest(installation, { cluster: 'fresh' });
  for (const image of [nodeImage(), haproxyImage]) {
    await shell(`docker rmi ${image}`, env);
    await paste(installation, await run('plan', '-f', manifest), slipway('setup'), env);
    expect(await run('plan', '-f', manifest)).toMatchObject({ code: 1 });
  }

  engine.kill();
  await stopped;
  await untilTrue('the advice to start the engine', async () =>
    (await run('status')).stderr.includes(`start the Docker engine at ${env.DOCKER_HOST}`),
  );
});
