import { readFile, rm, mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { networkPoliciesImage, releaseOf, upstreamPoliciesImage } from '../../../api/versions.mjs';
import { findSoftwareFiles } from '../../../config/software-files.mjs';
import { platformOf, softwareDir } from '../../../config/tool-paths.mjs';
import { provideGo } from '../../../setup/go-toolchain.mjs';
import { programPath } from '../../../setup/part-sources.mjs';
import { hostParts, softwareParts } from '../../../setup/parts.mjs';
import { runCommand } from '../../../setup/run-command.mjs';
import { publish, publishImage } from '../../integration/setup/support/release-sites.ts';
import { installPackage } from '../../e2e/harness/installed-package.ts';

/** The projects that a first cluster needs. "images" stands for those of Kubernetes and flannel. */
export const clusterProjects = ['temporal', 'server', 'kubernetes', 'etcd', 'containerd', 'runc', 'crictl', 'cni-plugins', 'images'];
export const allProjects = [...clusterProjects, 'go', 'coredns'];

const architecture = platformOf().replace('linux-', '');
const descriptor = z.object({ digest: z.string() });
const indexSchema = z.object({ manifests: z.array(descriptor.extend({ annotations: z.record(z.string(), z.string()) })) });
const manifestSchema = z.object({ config: descriptor, layers: z.array(descriptor) });

/**
 * Fills a folder with stand-ins for the projects' releases, packed from this computer's programs and its software file.
 * @returns the digest of each image by its name
 */
export async function publishOwnBuilds(folder: string, projects: readonly string[], version?: string): Promise<Record<string, string>> {
  const [release, platform] = [releaseOf(version), platformOf()];
  const parts = [...hostParts({ release, platform }), ...softwareParts({ release, arch: architecture, probe: '', pause: '' })];
  await mkdir(folder, { recursive: true });
  const goRoot = await (await provideGo())(['env', 'GOROOT'], { cwd: folder, env: {}, log: join(folder, 'go.log') });
  const find = (program: string): string => {
    const part = parts.find((each) => each.programs.includes(program));
    return part === undefined ? goRoot.trim() : programPath(part, program);
  };
  const [digests] = await Promise.all([
    projects.includes('images') ? publishImages(folder, release.kubernetes) : {},
    ...projects.map((project) => publish(folder, platform, [project], find, version)),
  ]);
  return digests;
}

async function publishImages(folder: string, version: string): Promise<Record<string, string>> {
  const [[file], layout] = [findSoftwareFiles({ version, architecture }, softwareDir()), join(folder, version)];
  if (file === undefined) throw new Error(`run first: npm run setup -- --only hosts --kubernetes-version ${version}`);
  await runCommand('sh', ['-ec', 'mkdir "$1"; tar -xzOf "$0" var/lib/slipway/host/images.tar | tar -x -C "$1"', file, layout]);
  const read = ({ digest }: { readonly digest: string }) => readFile(join(layout, 'blobs', ...digest.split(':')));
  const digests: Record<string, string> = {};
  for (const each of indexSchema.parse(JSON.parse(await readFile(join(layout, 'index.json'), 'utf8'))).manifests) {
    const name = String(each.annotations['io.containerd.image.name']).replace(networkPoliciesImage, upstreamPoliciesImage);
    const { config, layers } = manifestSchema.parse(JSON.parse(String(await read(each))));
    // The added space keeps a stand-in's digest apart from that of the same build in a software file.
    const image = { architecture, config: `${String(await read(config))} `, layers: await Promise.all(layers.map(read)) };
    digests[name] = await publishImage(folder, name, image);
  }
  await rm(layout, { recursive: true });
  return digests;
}

/** Installs the package with an empty table of digests, because the stand-ins' files are not upstream's. Returns its command. */
export async function installUnpinned(folder: string): Promise<string> {
  const command = await installPackage(folder);
  const blank = `grep -rl 'upstreamDigests = {' dist | xargs sed -i 's/upstreamDigests = {/&}, unpinned = {/'`;
  await runCommand('sh', ['-ec', blank], { cwd: join(folder, 'lib/node_modules/slipway') });
  return command;
}
