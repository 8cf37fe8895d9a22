// @ts-check
/** Writes the software file for hosts: a compressed tar of programs, systemd units and container images, with their paths on a host. */
import { createReadStream } from 'node:fs';
import { mkdir, mkdtemp, readFile, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { createGunzip } from 'node:zlib';
import { containerdConfig, originFolder, places, sharedFiles } from '../api/upstream.mjs';
import { versions } from '../api/versions.mjs';
import { findSoftwareFiles, nameSoftwareFile } from '../config/software-files.mjs';
import { cacheDir, softwareDir } from '../config/tool-paths.mjs';
import { contentHash } from './content-hash.mjs';
import { imageConfig, imageRecipes } from './image-recipes.mjs';
import { originOf, programPath } from './part-sources.mjs';
import { describeLibrary, describePart, renderSbom } from './sbom.mjs';
import { writeImages } from './software-images.mjs';
import { writeTar } from './tar-files.mjs';

/**
 * @typedef {object} Wanted
 * @property {import('../api/versions.mjs').KubernetesRelease} release
 * @property {string} arch
 * @property {readonly import('./parts.mjs').Part[]} parts
 * @property {string} folder where the software file is looked for and written
 * @property {string | undefined} [runtime] such as runc-v1.5.3, for a file with only that part of the runtime
 */

/** Returns the folder for the software files of `npm test`. They lack some programs, so they must stay out of `softwareDir`, which workers read. */
export const leanSoftwareDir = () => `${softwareDir()}-for-tests`;

/** @param {Wanted} wanted */
const softwareOf = ({ release, arch, runtime }) => ({ version: runtime ?? release.kubernetes, architecture: arch });

const rootfs = fileURLToPath(new URL('../node-image/rootfs', import.meta.url));

/** Raise it when this file or software-images.mjs writes something else, so that set-up replaces existing software files. */
const revision = 4;

/**
 * Returns the text of a software file's first entry: the versions of its parts, and a digest of its other inputs.
 * @param {Wanted} wanted
 */
async function describeContent({ release, arch, parts, runtime }) {
  const lines = parts.map(({ name, version }) => `${name} ${version}\n`);
  if (runtime !== undefined) return lines.join('');
  const images = imageRecipes(release).map((image) => ({ image, config: imageConfig(image, arch) }));
  const inputs = await contentHash({ base: rootfs, paths: [...sharedFiles, containerdConfig.from], values: { revision, places, images } });
  return [...lines, `inputs ${inputs}\n`].join('');
}

/**
 * Returns the path of the software file if it is up to date.
 * @param {Wanted} wanted
 */
export async function findCurrentFile(wanted) {
  const [path] = findSoftwareFiles(softwareOf(wanted), wanted.folder);
  if (path === undefined) return undefined;
  const firstChunk = pipeline(createReadStream(path), createGunzip(), () => undefined).take(1);
  const start = Buffer.concat(await firstChunk.toArray().catch(() => []));
  return start.includes(await describeContent(wanted)) ? path : undefined;
}

const fromRootfs = (/** @type {string} */ name) => ({ name, from: join(rootfs, name) });

/** @param {import('./parts.mjs').Part} part */
async function describeOrigin(part) {
  return { name: `${originFolder}/${part.name}`, content: `source=software file\nvia=${await originOf(part)}\n` };
}

/**
 * Writes the software file, and deletes older ones of the same version and architecture.
 * @param {Wanted & {log: string, detail: (text: string) => void}} task
 */
export async function writeSoftwareFile({ log, detail, ...wanted }) {
  const { release, arch, parts, folder } = wanted;
  const programs = parts.flatMap((part) => {
    const place = places[part.name];
    if (place === undefined) return [];
    return (place.only ?? part.programs).map((program) => ({ name: `${place.folder}/${program}`, from: programPath(part, program) }));
  });
  const work = await mkdtemp(join(cacheDir(), '.work-'));
  // The partial file is written in `folder`, because `rename` fails if `work` is on another file system.
  const file = join(folder, '.partial.tgz');
  const software = softwareOf(wanted);
  const withKubernetes = async () => {
    const config = (await readFile(join(rootfs, containerdConfig.from), 'utf8')).replace('@PAUSE@', release.pause);
    return [{ name: containerdConfig.to, content: config }, ...sharedFiles.map(fromRootfs)];
  };
  try {
    detail('container images');
    const recipes = imageRecipes(release).filter(({ files }) => parts.some(({ name }) => name === Object.values(files)[0]?.part));
    const { path: images, debian } = await writeImages({ recipes, arch, parts, work, log });
    const suffix = wanted.runtime === undefined ? '' : `-${parts[0]?.name}`;
    const entries = [
      ...(wanted.runtime === undefined
        ? await withKubernetes()
        : sharedFiles.filter((name) => name.endsWith(`/${parts[0]?.name}.service`)).map(fromRootfs)),
      ...(await Promise.all(parts.map(describeOrigin))),
      ...programs,
      ...(recipes.length === 0 ? [] : [{ name: 'var/lib/slipway/host/images.tar', from: images }]),
    ];
    const components = [];
    for (const part of parts) components.push(await describePart(part));
    const packages = debian.map((each) => describeLibrary(each, 'deb/debian', `?arch=${arch}&distro=debian-${versions.debianNumber}`));
    const sbom = renderSbom({ name: 'slipway-software', version: software.version }, [...components, ...packages]);
    detail('compressing');
    await mkdir(folder, { recursive: true });
    await writeTar(file, [
      { name: `opt/slipway/versions${suffix}`, content: await describeContent(wanted) },
      { name: `opt/slipway/sbom${suffix}.cdx.json`, content: sbom },
      ...entries,
    ]);
    const path = join(folder, await nameSoftwareFile(software, file));
    await rename(file, path);
    for (const older of findSoftwareFiles(software, folder)) if (older !== path) await rm(older);
  } finally {
    await Promise.all([work, file].map((path) => rm(path, { recursive: true, force: true })));
  }
}
