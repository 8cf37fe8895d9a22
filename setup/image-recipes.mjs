// @ts-check
/** Names, files and configuration of the container images that are preloaded into a Machine image. */
import { flannelImage, networkPoliciesImage, probeImage } from '../api/versions.mjs';

/** @typedef {import('../api/versions.mjs').KubernetesRelease} KubernetesRelease */

/**
 * @typedef {object} ImageRecipe
 * @property {string} name full reference, as Pods use it
 * @property {Readonly<Record<string, {part: string, binary: string}>>} files path in the image, and the program of a part that it contains
 * @property {readonly string[]} entrypoint empty if every Pod names its command, as kubeadm's static Pods do
 * @property {readonly string[]} command default arguments
 * @property {boolean} networkTools true if the image needs iptables, nft and their libraries
 * @property {boolean} authorities true if the image needs the public certificate authorities, as CoreDNS does to forward over TLS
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
      { entrypoint: ['/coredns'], authorities: true },
    ),
    recipe(`${registry}/pause:${release.pause}`, { '/pause': { part: 'pause', binary: 'pause' } }, { entrypoint: ['/pause'] }),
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
 */
export function imageConfig(image, architecture) {
  return {
    // A fixed date, so that repeated builds have the same digest.
    created: '1970-01-01T00:00:00Z',
    architecture,
    os: 'linux',
    config: {
      Env: ['PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin'],
      ...(image.entrypoint.length > 0 ? { Entrypoint: image.entrypoint } : {}),
      ...(image.command.length > 0 ? { Cmd: image.command } : {}),
    },
    rootfs: { type: 'layers', diff_ids: ['@DIFF_ID@'] },
  };
}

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
 * @param {Partial<Pick<ImageRecipe, 'entrypoint' | 'command' | 'networkTools' | 'authorities'>>} [more]
 * @returns {ImageRecipe}
 */
function recipe(name, files, { entrypoint = [], command = [], networkTools = false, authorities = false } = {}) {
  return { name, files, entrypoint, command, networkTools, authorities };
}
