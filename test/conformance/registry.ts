import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { makeDebianImage } from '../../setup/debian-image.mjs';
import { docker, imageContent } from '../../setup/docker-cli.mjs';
import { runCommand } from '../../setup/run-command.mjs';
import { cacheDir } from '../../config/tool-paths.mjs';
import { versions } from '../../api/versions.mjs';
import { readInside } from '../e2e/harness/docker.ts';
import { describeOwner, ownerLabel } from '../e2e/harness/owner.ts';

const debian = `slipway/conformance-base:${versions.debian}`;
const packages = ['busybox-static', 'curl', 'dnsutils', 'docker-registry', 'iproute2', 'netcat-openbsd', 'nginx-light', 'socat'];
const log = join(cacheDir(), 'logs', 'conformance-images.log');
const config = '{version: 0.1, storage: {filesystem: {rootdirectory: /srv}}, http: {addr: ":5000"}}';

/** Returns a script that makes containerd pull every image from this registry. */
const pullFrom = (registry: string): string => `set -e
cd /etc/containerd
mkdir -p certs.d/_default
echo 'server = "http://${registry}:5000"' >certs.d/_default/hosts.toml
echo '[plugins."io.containerd.grpc.v1.cri".registry]
config_path = "/etc/containerd/certs.d"' >>config.toml
systemctl restart containerd`;

/**
 * Runs `use` while the Machines pull all images from a registry in their Docker network, which serves substitutes built from
 * ./Dockerfile. Loading the images beforehand is not enough, because some tests have `imagePullPolicy: Always`.
 */
export async function withRegistry(
  { suite, network, machines }: { readonly suite: string; readonly network: string; readonly machines: readonly string[] },
  use: () => Promise<void>,
): Promise<void> {
  const content = packages.join(',');
  if ((await imageContent(debian)) !== content) {
    await makeDebianImage({ reference: debian, content, packages, log, detail: () => undefined });
  }
  const name = `${network}-registry`;
  const options = [`--name=${name}`, `--network=${network}`, '--publish=127.0.0.1::5000', `--label=${ownerLabel}=${describeOwner()}`];
  await docker(['run', '--detach', ...options, debian, 'sh', '-c', `echo '${config}' >/config && exec docker-registry serve /config`]);
  try {
    await pushStandIns(suite, (await docker(['port', name, '5000'])).trim());
    for (const machine of machines) await readInside(machine, pullFrom(name));
    await use();
  } finally {
    await docker(['rm', '--force', '--volumes', name]);
  }
}

/** Builds and pushes a substitute for each conformance image that has a stage in ./Dockerfile. The selected tests need no others. */
async function pushStandIns(suite: string, registry: string): Promise<void> {
  const dockerfile = await readFile(new URL('Dockerfile', import.meta.url), 'utf8');
  await writeFile(join(suite, 'Dockerfile'), dockerfile);
  await writeFile(join(suite, '.dockerignore'), 'e2e.test\n');
  const images = await runCommand(join(suite, 'e2e.test'), ['--list-images']);
  for (const [, path = '', stage = ''] of images.matchAll(/^[^/\s]+\/((?:\S+\/)?([^/\s]+):\S+)$/gm)) {
    if (!dockerfile.includes(` AS ${stage}\n`)) continue;
    const [kept, pushed] = [`slipway/conformance:${stage}`, `${registry}/${path}`];
    // The label gives each image its own digest even if two share a build stage. The conformance tests of image updates need that.
    const names = [`--tag=${kept}`, `--tag=${pushed}`, `--label=stands-for=${path}`];
    await docker(['build', '--network=none', `--build-arg=DEBIAN=${debian}`, `--target=${stage}`, ...names, suite], { log });
    await docker(['push', pushed], { log });
    await docker(['image', 'rm', pushed], { log });
  }
}
