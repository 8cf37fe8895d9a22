// @ts-check
/** Names, files and configuration of the container images that are preloaded into a Machine image. */
import { flannelImage, networkPoliciesImage, probeImage } from '../api/versions.mjs';
import { originOf } from './part-sources.mjs';

/** @typedef {import('../api/versions.mjs').KubernetesRelease} KubernetesRelease */

/**
 * @typedef {object} ImageRecipe
 * @property {string} name full reference, as Pods use it
 * @property {Readonly<Record<string, {part: string, binary: string}>>} files path in the image, and the program of a part that it contains
 * @property {readonly string[]} entrypoint empty if every Pod names its command, as kubeadm's static Pods do
 * @property {readonly string[]} command default arguments
 * @property {boolean} networkTools true if the image needs iptables, nft and their libraries
 * @property {boolean} authorities true if the image needs the public certificate authorities, as CoreDNS does to forward over TLS
 * @property {string} user as in upstream's image
 * @property {boolean} bindsLowPorts true if the entrypoint gets the file capability NET_BIND_SERVICE
 */

const controlPlane = /** @type {const} */ (['kube-apiserver', 'kube-controller-manager', 'kube-scheduler']);

/**
 * Returns the images for one Kubernetes version: those that `kubeadm config images list` names, the network add-on and
 * the probe.
 * @param {KubernetesRelease} release
 * @returns {ImageRecipe[]}
 */
export function imageRecipes(release) {
  const registry = 'registry.k8s.io';
  return [
    ...controlPlane.map((name) => recipe(`${registry}/${name}:${release.kubernetes}`, programs('kubernetes', name))),
    recipe(`${registry}/kube-proxy:${release.kubernetes}`, programs('kubernetes', 'kube-proxy'), {
      networkTools: true,
    }),
    recipe(`${registry}/etcd:${release.etcdImageTag}`, programs('etcd', 'etcd', 'etcdctl', 'etcdutl')),
    recipe(
      `${registry}/coredns/coredns:${release.coredns}`,
      { '/coredns': { part: 'coredns', binary: 'coredns' } },
      { entrypoint: ['/coredns'], authorities: true, user: '65532:65532', bindsLowPorts: true },
    ),
    recipe(
      `${registry}/pause:${release.pause}`,
      { '/pause': { part: 'pause', binary: 'pause' } },
      { entrypoint: ['/pause'], user: '65535:65535' },
    ),
    recipe(
      flannelImage,
      { '/opt/bin/flanneld': { part: 'flannel', binary: 'flanneld' } },
      { entrypoint: ['/opt/bin/flanneld'], networkTools: true },
    ),
    recipe(networkPoliciesImage, { '/bin/netpol': { part: 'kube-network-policies', binary: 'netpol' } }, { command: ['/bin/netpol'] }),
    recipe(probeImage, { '/probe': { part: 'probe', binary: 'probe' } }, { entrypoint: ['/probe'], command: ['serve'] }),
  ];
}

/**
 * Returns the OCI image configuration. `@DIFF_ID@` stands for the layer's digest.
 * @param {ImageRecipe} image
 * @param {string} architecture Go's name for it, such as amd64
 * @param {Readonly<Record<string, string>>} [labels]
 */
export function imageConfig(image, architecture, labels = {}) {
  return {
    // A fixed date, so that repeated builds have the same digest.
    created: '1970-01-01T00:00:00Z',
    architecture,
    os: 'linux',
    config: {
      User: image.user,
      Labels: labels,
      Env: ['PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin'],
      ...(image.entrypoint.length > 0 ? { Entrypoint: image.entrypoint } : {}),
      ...(image.command.length > 0 ? { Cmd: image.command } : {}),
    },
    rootfs: { type: 'layers', diff_ids: ['@DIFF_ID@'] },
  };
}

/**
 * Returns the labels that say who has assembled an image, and where its programs come from.
 * @param {ImageRecipe} image
 * @param {readonly import('./parts.mjs').Part[]} parts
 * @returns {Promise<Record<string, string>>}
 */
export async function labelsOf(image, parts) {
  const part = parts.find(({ name }) => name === Object.values(image.files)[0]?.part);
  if (part === undefined) throw new TypeError(`no part for ${image.name}`);
  const source = sources[part.name];
  return {
    'org.opencontainers.image.vendor': 'Slipway',
    'org.opencontainers.image.version': part.version,
    'org.opencontainers.image.source': source === undefined ? `node-image/${part.source} of Slipway` : `https://github.com/${source}`,
    'dev.slipway.origin': await originOf(part),
  };
}

/** @type {Readonly<Record<string, string>>} */
const sources = {
  kubernetes: 'kubernetes/kubernetes',
  etcd: 'etcd-io/etcd',
  coredns: 'coredns/coredns',
  flannel: 'flannel-io/flannel',
  'kube-network-policies': 'kubernetes-sigs/kube-network-policies',
};

/**
 * @param {string} part
 * @param {...string} binaries
 */
function programs(part, ...binaries) {
  return Object.fromEntries(binaries.map((binary) => [`/usr/local/bin/${binary}`, { part, binary }]));
}

/**
 * @param {string} name
 * @param {ImageRecipe['files']} files
 * @param {Partial<Omit<ImageRecipe, 'name' | 'files'>>} [more]
 * @returns {ImageRecipe}
 */
function recipe(name, files, more = {}) {
  return { name, files, entrypoint: [], command: [], networkTools: false, authorities: false, user: '0', bindsLowPorts: false, ...more };
}
