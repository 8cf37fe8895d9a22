// @ts-check
/** Builds the Machine image: Debian packages, the programs of a Node, and all container images that kubeadm needs. */
import { copyFile, cp, link, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { imageConfig, imageRecipes, labelsOf } from './image-recipes.mjs';
import { containerdPrograms } from './part-companions.mjs';
import { cacheDir } from '../config/tool-paths.mjs';
import { demoImageLabel, nftImageLabel, nodeImage, versions } from '../api/versions.mjs';
import { baseContent, makeBaseImage } from './base-image.mjs';
import { contentHash } from './content-hash.mjs';
import { containerName, contentLabel, docker } from './docker-cli.mjs';
import { findProgram } from './part-sources.mjs';

/** @typedef {import('./parts.mjs').Part} Part */
/** @typedef {import('../api/versions.mjs').KubernetesRelease} KubernetesRelease */

const sources = fileURLToPath(new URL('../node-image', import.meta.url));

const problemDetector = 'node-problem-detector';

/** Returns `parts` without node-problem-detector and crictl, which neither the demo nor `npm test` runs. @param {readonly Part[]} parts */
export const leanParts = (parts) => parts.filter(({ name }) => name !== problemDetector && name !== 'crictl');

/** Programs for a Machine's /usr/bin, by the part that provides them. */
const programsOfParts = {
  kubernetes: ['kubeadm', 'kubelet', 'kubectl'],
  etcd: ['etcdctl', 'etcdutl'],
  [problemDetector]: ['node-problem-detector'],
  crictl: ['crictl'],
  containerd: containerdPrograms,
};

/** @param {readonly Part[]} parts */
const machinePrograms = (parts) =>
  Object.fromEntries(Object.entries(programsOfParts).filter(([part]) => parts.some(({ name }) => name === part)));

/**
 * Returns the digest of all inputs of a Machine image. An image with this digest in its label is up to date.
 * @param {{release: KubernetesRelease, arch: string, parts: readonly Part[]}} image
 */
export async function machineContent({ release, arch, parts }) {
  const images = imageRecipes(release).map((image) => ({ name: image.name, config: imageConfig(image, arch), image }));
  return contentHash({
    base: sources,
    paths: ['install-machine.sh', 'rootfs', 'probe', 'pause'],
    values: {
      release,
      images,
      machinePrograms: machinePrograms(parts),
      base: await baseContent(),
      detector: versions.nodeProblemDetector,
    },
  });
}

/**
 * @param {{release: KubernetesRelease, arch: string, parts: readonly Part[], log: string,
 *   detail: (text: string) => void}} task
 */
export async function makeMachineImage({ release, arch, parts, log, detail }) {
  const content = await machineContent({ release, arch, parts });
  const base = await makeBaseImage({ log, detail });
  const work = await mkdtemp(join(cacheDir(), '.work-'));
  const options = [
    `--name=${containerName('machine')}`,
    '--network=none',
    // The Machine image inherits this stop signal, which makes systemd shut down.
    '--stop-signal=SIGRTMIN+3',
    '--cap-add=SYS_ADMIN',
    '--security-opt=seccomp=unconfined',
    '--security-opt=apparmor=unconfined',
    '--tmpfs=/run',
    '--tmpfs=/tmp',
  ];
  const id = (await docker(['create', ...options, base, 'bash', '/stage/install-machine.sh'], { log })).trim();
  try {
    detail('copying programs');
    await stage({ folder: join(work, 'stage'), release, arch, parts });
    await docker(['cp', join(work, 'stage'), `${id}:/`], { log });
    await docker(['start', '--attach', id], { log, onLine: (line) => line.startsWith('importing ') && detail(line) });
    detail('committing');
    const changes = [
      'ENTRYPOINT ["/usr/lib/slipway/entrypoint"]',
      'CMD ["/sbin/init"]',
      'ENV container=docker',
      // etcd, containerd and the kubelet write to /var. On an overlay file system that would fail or be slow.
      'VOLUME /var',
      `LABEL slipway.dev/kubernetes-version=${release.kubernetes} slipway.dev/etcd-version=${release.etcd}`,
      `LABEL ${contentLabel}=${content}`,
      `LABEL ${nftImageLabel}=true`,
      ...(problemDetector in machinePrograms(parts) ? [] : [`LABEL ${demoImageLabel}=true`]),
    ].flatMap((change) => ['--change', change]);
    await docker(['commit', ...changes, id, nodeImage(release.kubernetes)], { log });
  } finally {
    await docker(['rm', '--force', '--volumes', id]);
    await rm(work, { recursive: true, force: true });
  }
}

/**
 * Fills a staging folder with the programs and files that install-machine.sh installs into the Machine image.
 * @param {{folder: string, release: KubernetesRelease, arch: string, parts: readonly Part[]}} task
 */
async function stage({ folder, release, arch, parts }) {
  const place = async (/** @type {string} */ name, /** @type {string} */ program, /** @type {string} */ to) => {
    await mkdir(dirname(to), { recursive: true });
    await link(findProgram(parts, name, program), to);
  };
  await cp(join(sources, 'rootfs'), join(folder, 'rootfs'), { recursive: true });
  await copyFile(join(sources, 'install-machine.sh'), join(folder, 'install-machine.sh'));
  const config = join(folder, 'rootfs/etc/containerd/config.toml');
  await writeFile(config, (await readFile(config, 'utf8')).replace('@PAUSE@', release.pause));
  for (const [part, programs] of Object.entries(machinePrograms(parts))) {
    for (const program of programs) await place(part, program, join(folder, 'bin', program));
  }
  for (const [index, image] of imageRecipes(release).entries()) {
    const at = join(folder, 'images', String(index));
    for (const [path, { part, binary }] of Object.entries(image.files)) {
      await place(part, binary, join(at, 'root', path));
    }
    await writeFile(join(at, 'name'), image.name);
    await writeFile(join(at, 'config.json'), JSON.stringify(imageConfig(image, arch, await labelsOf(image, parts))));
    if (image.bindsLowPorts) await writeFile(join(at, 'low-ports'), image.entrypoint[0] ?? '');
    if (image.networkTools) await writeFile(join(at, 'tools'), '');
    if (image.authorities) await writeFile(join(at, 'authorities'), '');
  }
}
