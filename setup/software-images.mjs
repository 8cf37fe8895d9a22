// @ts-check
/** Writes the container images of a software file. It runs no program of theirs, so it works for every architecture. */
import { stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { rootCertificates } from 'node:tls';
import { versions } from '../api/versions.mjs';
import { sha256File } from '../config/software-files.mjs';
import { imageConfig, labelsOf } from './image-recipes.mjs';
import { downloadDebian } from './download-debian.mjs';
import { findProgram } from './part-sources.mjs';
import { readTar, writeTar } from './tar-files.mjs';

/** @typedef {import('./tar-files.mjs').Entry} Entry */

/** Debian's packages for the images whose recipe has `networkTools`: kube-proxy and flannel. */
const networkPackages = ['iptables', 'nftables', 'ipset', 'conntrack', 'iproute2', 'dash', 'netbase'];
const unused = /^(usr\/(share|include|bin|lib\/[^/]+\/(gconv|perl[^/]*))|var)(\/|$)/;
/** Links that the installation of iptables would make. */
const iptablesLinks = ['iptables', 'ip6tables'].flatMap((program) =>
  ['', '-save', '-restore'].map((ending) => ({ name: `usr/sbin/${program}${ending}`, link: 'xtables-nft-multi' })),
);
/** @type {readonly Entry[]} */
const everyImage = [
  { name: 'tmp', folder: 0o1777 },
  { name: 'etc/passwd', content: 'root:x:0:0:root:/root:/bin/sh\n' },
];
/** Scanners need the system's name to look up its packages. */
const osRelease = {
  name: 'etc/os-release',
  content: `ID=debian\nVERSION_ID="${versions.debianNumber}"\nVERSION_CODENAME=${versions.debian}\n`,
};
/** Revision 2 of the kernel's vfs_cap_data, with bit 10 (NET_BIND_SERVICE) permitted and effective. */
const bindLowPorts = { 'SCHILY.xattr.security.capability': '\x01\0\0\x02\0\x04'.padEnd(20, '\0') };
const fieldOf = (/** @type {string} */ record, /** @type {string} */ name) => new RegExp(`^${name}: (.+)`, 'm').exec(record)?.[1] ?? '';
/** Mozilla's list, which comes with Node.js. Debian's package has the same, but writes this file only when it is installed. */
const authorities = { name: 'etc/ssl/certs/ca-certificates.crt', content: `${rootCertificates.join('\n')}\n` };

/**
 * Writes images as one tar in the OCI image layout, and returns its path and the Debian packages in them.
 * @param {{recipes: readonly import('./image-recipes.mjs').ImageRecipe[], arch: string, work: string, log: string,
 *   parts: readonly import('./parts.mjs').Part[]}} task
 */
export async function writeImages({ recipes, arch, parts, work, log }) {
  const needsDebian = recipes.some(({ networkTools }) => networkTools);
  const packages = !needsDebian ? [] : await downloadDebian({ packages: networkPackages, arch, work: join(work, 'debian'), log });
  const files = (await Promise.all(packages.map(({ tar }) => readTar(tar)))).flat().filter(({ name }) => !unused.test(name));
  const debian = packages.map(({ record }) => ({ record, name: fieldOf(record, 'Package'), version: fieldOf(record, 'Version') }));
  const records = debian.map(({ name, record }) => ({ name: `var/lib/dpkg/status.d/${name}`, content: record }));
  const tools = [...new Map([...files, ...iptablesLinks, osRelease, ...records].map((entry) => [entry.name, entry])).values()];

  /** @type {Entry[]} */
  const blobs = [];
  const addBlob = async (/** @type {string} */ type, /** @type {string} */ from) => {
    const [sum, { size }] = await Promise.all([sha256File(from), stat(from)]);
    blobs.push({ name: `blobs/sha256/${sum}`, from });
    return { mediaType: `application/vnd.oci.image.${type}`, digest: `sha256:${sum}`, size };
  };
  const addJson = async (/** @type {string} */ type, /** @type {string} */ path, /** @type {object} */ value) => {
    await writeFile(path, JSON.stringify(value));
    return addBlob(`${type}.v1+json`, path);
  };
  const addLayer = async (/** @type {string} */ path, /** @type {readonly Entry[]} */ entries) => {
    const id = `sha256:${await writeTar(path, entries)}`;
    return { id, blob: await addBlob('layer.v1.tar+gzip', path) };
  };
  const toolsLayer = await addLayer(join(work, 'tools.tgz'), tools);
  const writeImage = async (/** @type {import('./image-recipes.mjs').ImageRecipe} */ image, /** @type {number} */ index) => {
    const at = join(work, String(index));
    const programs = Object.entries(image.files).map(([path, { part, binary }]) => ({
      name: path.slice(1),
      from: findProgram(parts, part, binary),
      ...(image.bindsLowPorts && { pax: bindLowPorts }),
    }));
    const own = [...everyImage, ...(image.authorities ? [authorities] : []), ...programs];
    const layers = [...(image.networkTools ? [toolsLayer] : []), await addLayer(`${at}.tgz`, own)];
    const rootfs = { type: 'layers', diff_ids: layers.map(({ id }) => id) };
    const manifest = await addJson('manifest', `${at}.manifest`, {
      schemaVersion: 2,
      mediaType: 'application/vnd.oci.image.manifest.v1+json',
      config: await addJson('config', `${at}.config`, { ...imageConfig(image, arch, await labelsOf(image, parts)), rootfs }),
      layers: layers.map(({ blob }) => blob),
    });
    return { ...manifest, annotations: { 'io.containerd.image.name': image.name } };
  };

  const manifests = await Promise.all(recipes.map(writeImage));
  const path = join(work, 'images.tar');
  await writeTar(path, [
    { name: 'oci-layout', content: JSON.stringify({ imageLayoutVersion: '1.0.0' }) },
    { name: 'index.json', content: JSON.stringify({ schemaVersion: 2, manifests }) },
    ...blobs.toSorted((one, other) => one.name.localeCompare(other.name)),
  ]);
  return { path, debian };
}
