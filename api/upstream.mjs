// @ts-check
/** Where other projects publish what a Machine runs, and where a host keeps it. */
import { flannelImage, releaseOf, upstreamPoliciesImage, versions } from './versions.mjs';

/**
 * @typedef {object} ReleasedFile
 * @property {string} url address of a program, or of a .tar.gz or .zip with programs
 * @property {string} checksumUrl address of a file with a single sha256, or with lines of `<sha256>  <file name>`
 * @property {Readonly<Record<string, string>>} programs path in the archive by program name; '' if the file itself is the program
 */

/**
 * @typedef {object} ReleasedImage
 * @property {string} name as Pods name it, with a tag
 * @property {string} [otherTag] the registry's tag, if it lacks that of `name`
 * @property {string} [tokenUrl] where everybody gets the token that the registry asks for
 */

/** @typedef {{readonly url: string, readonly digest: string, readonly bytes?: number, readonly tokenUrl?: string}} PinnedFile `digest` is a SHA-256 in hexadecimal */

/**
 * @typedef {object} PinnedImage
 * @property {string} name
 * @property {string} digest of `index`
 * @property {string} index the text that lists all architectures, and that upstream signs
 * @property {string} manifest the text for one architecture
 * @property {readonly PinnedFile[]} blobs its configuration, then its layers
 */

/** @typedef {(version: string, platform: string) => ReleasedFile} Release `platform` is such as linux-amd64 */

const github = (/** @type {string} */ project, /** @type {string} */ version) =>
  `https://github.com/${project}/releases/download/${version}`;
const below = (/** @type {string} */ folder, /** @type {readonly string[]} */ programs) =>
  Object.fromEntries(programs.map((name) => [name, `${folder}/${name}`]));

/** @type {(version: string, platform: string, program: string) => ReleasedFile} */
export function kubernetesRelease(version, platform, program) {
  const url = `https://dl.k8s.io/release/${version}/bin/${platform.replace('-', '/')}/${program}`;
  return { url, checksumUrl: `${url}.sha256`, programs: { [program]: '' } };
}

/** @type {Release} */
export function etcdRelease(version, platform) {
  const [at, folder] = [github('etcd-io/etcd', version), `etcd-${version}-${platform}`];
  const url = `${at}/${folder}.${platform.startsWith('darwin') ? 'zip' : 'tar.gz'}`;
  return { url, checksumUrl: `${at}/SHA256SUMS`, programs: below(folder, ['etcd', 'etcdctl', 'etcdutl']) };
}

/** @type {Release} */
export function containerdRelease(version, platform) {
  const url = `${github('containerd/containerd', version)}/containerd-static-${version.slice(1)}-${platform}.tar.gz`;
  return { url, checksumUrl: `${url}.sha256sum`, programs: below('bin', ['containerd', 'containerd-shim-runc-v2', 'ctr']) };
}

/** @type {Release} */
export function runcRelease(version, platform) {
  const at = github('opencontainers/runc', version);
  return { url: `${at}/${platform.replace('linux-', 'runc.')}`, checksumUrl: `${at}/runc.sha256sum`, programs: { runc: '' } };
}

/** @type {Release} */
export function crictlRelease(version, platform) {
  const url = `${github('kubernetes-sigs/cri-tools', version)}/crictl-${version}-${platform}.tar.gz`;
  return { url, checksumUrl: `${url}.sha256`, programs: { crictl: 'crictl' } };
}

/** The CNI plugins for Linux, by their folder in the module. */
export const cniPlugins = {
  main: ['bridge', 'dummy', 'host-device', 'ipvlan', 'loopback', 'macvlan', 'ptp', 'tap', 'vlan'],
  ipam: ['dhcp', 'host-local', 'static'],
  meta: ['bandwidth', 'firewall', 'portmap', 'sbr', 'tuning', 'vrf'],
};

/** @type {Release} */
export function cniPluginsRelease(version, platform) {
  const url = `${github('containernetworking/plugins', version)}/cni-plugins-${platform}-${version}.tgz`;
  return { url, checksumUrl: `${url}.sha256`, programs: below('.', Object.values(cniPlugins).flat()) };
}

/** @type {(tag: string) => ReleasedImage} */
export const pauseRelease = (tag) => ({ name: `registry.k8s.io/pause:${tag}` });
/** @type {ReleasedImage} */
export const flannelRelease = { name: flannelImage, tokenUrl: 'https://ghcr.io/token?scope=repository:flannel-io/flannel:pull' };
/** @type {ReleasedImage} */
export const policiesRelease = { name: upstreamPoliciesImage };

/**
 * Folder on a host for the programs of each part; all of them, unless `only` names some. The runtime has folders of its own, so that it
 * replaces nothing that the host's owner has installed.
 * @type {Readonly<Record<string, {folder: string, only?: readonly string[]}>>}
 */
export const places = {
  kubernetes: { folder: 'usr/bin', only: ['kubeadm', 'kubelet', 'kubectl'] },
  etcd: { folder: 'usr/bin', only: ['etcdctl', 'etcdutl'] },
  'node-problem-detector': { folder: 'usr/bin' },
  containerd: { folder: 'opt/slipway/bin' },
  ctr: { folder: 'opt/slipway/bin' },
  crictl: { folder: 'opt/slipway/bin' },
  runc: { folder: 'opt/slipway/bin' },
  'cni-plugins': { folder: 'opt/slipway/cni' },
};

/** Files of node-image/rootfs that hosts share with the Machine image. */
export const sharedFiles = [
  'usr/lib/slipway/pod-network',
  'etc/sysctl.d/90-slipway.conf',
  ...[
    'kubelet.service',
    'kubelet.service.d/10-kubeadm.conf',
    'node-problem-detector.service',
    'slipway-pod-network.path',
    'slipway-pod-network.service',
  ].map((name) => `etc/systemd/system/${name}`),
];

/** Where the Machine image has containerd's configuration, and where a host has its copy. */
export const containerdConfig = { from: 'etc/containerd/config.toml', to: 'usr/lib/slipway/containerd.toml' };

/** Folder on a host with a file for each part, which says where that came from. */
export const originFolder = 'opt/slipway/origin';

/** @typedef {{name: string, url: string, checksumUrl: string, paths: Readonly<Record<string, string>>}} HostFile `paths` has the archive's member by its path on a host */

/**
 * Lists what a host fetches: all for a Kubernetes version, or one part, such as runc-v1.5.3.
 * @param {import('./versions.mjs').Software} software
 * @returns {{files: readonly HostFile[], images: readonly ReleasedImage[]}} both empty for a part that upstream has no release of
 */
export function listUpstream({ version: wanted, architecture }) {
  const platform = `linux-${architecture}`;
  /** @type {(part: string, file: ReleasedFile, name?: string) => HostFile} */
  const onHost = (part, { programs, ...file }, name = part) => {
    const { folder, only } = places[part] ?? {};
    const kept = Object.entries(programs).filter(([program]) => only?.includes(program) ?? true);
    return { ...file, name, paths: Object.fromEntries(kept.map(([program, member]) => [`${folder}/${program}`, member])) };
  };
  /** @type {Readonly<Record<string, (version: string) => HostFile>>} */
  const parts = {
    containerd: (version) => onHost('containerd', containerdRelease(version, platform)),
    runc: (version) => onHost('runc', runcRelease(version, platform)),
    'cni-plugins': (version) => onHost('cni-plugins', cniPluginsRelease(version, platform)),
    crictl: (version) => onHost('crictl', crictlRelease(version, platform)),
    etcdctl: (version) => onHost('etcd', etcdRelease(version, platform), 'etcdctl'),
  };
  const one = (/** @type {string} */ part) => {
    const [, name = '', version = ''] = /^(.+)-(v\d+\.\d+\.\d+)$/.exec(part) ?? [];
    return parts[name]?.(version) ?? [];
  };
  if (!wanted.startsWith('v')) return { files: [wanted].flatMap(one), images: [] };
  const { etcd, etcdImageTag, coredns, pause } = releaseOf(wanted);
  const { containerd, runc, crictl } = versions;
  return {
    files: [
      ...(places['kubernetes']?.only ?? []).map((name) => onHost('kubernetes', kubernetesRelease(wanted, platform, name), name)),
      ...[`containerd-${containerd}`, `cni-plugins-${versions.cniPlugins}`, `etcdctl-${etcd}`, `crictl-${crictl}`, `runc-${runc}`].flatMap(
        one,
      ),
    ],
    images: [
      ...['apiserver', 'controller-manager', 'scheduler', 'proxy'].map((name) => ({ name: `registry.k8s.io/kube-${name}:${wanted}` })),
      // etcd tags each of its releases, but only some of them in the form that kubeadm uses.
      { name: `registry.k8s.io/etcd:${etcdImageTag}`, otherTag: etcd },
      { name: `registry.k8s.io/coredns/coredns:${coredns}` },
      pauseRelease(pause),
      flannelRelease,
      policiesRelease,
    ],
  };
}
