// @ts-check
/**
 * Versions of everything that Slipway builds, downloads or installs, except those that depend on the Kubernetes version
 * (api/kubernetes-releases.mjs).
 */
import { kubernetesMinors, newestRelease } from './kubernetes-releases.mjs';

export const versions = Object.freeze({
  /** Default Kubernetes version of Machines. */
  kubernetes: newestRelease,
  /** Version of Temporal's CLI, with server 1.32. If a later one changes the database's schema, adapt cli/local/temporal-database.ts. */
  temporal: 'v1.9.1',
  /** Temporal's server and Web UI for a closed installation. The server must have the database schema of the CLI's. */
  temporalServer: 'v1.32.4',
  temporalUi: 'v2.54.1',
  helm: 'v4.2.0',
  /** Running clusters get a newer flannel or kube-network-policies with their next upgrade (domain/addons/flannel-images.ts). */
  flannel: 'v0.28.11',
  networkPolicies: 'v0.8.0',
  crictl: 'v1.37.0',
  nodeProblemDetector: 'v1.36.0',
  /** The container runtime that hosts get, with every Kubernetes version. */
  containerd: 'v2.3.7',
  runc: 'v1.5.3',
  cniPlugins: 'v1.10.0',
  /** This Debian release has runc 1.1, containerd 1.6 for older Kubernetes versions, and systemd 252, which still runs on cgroup v1. */
  debian: 'bookworm',
  debianNumber: '12',
  /** Branch of HAProxy that Debian provides and patches. Only used as an image tag. */
  haproxy: '2.6',
  /** Version of node-image/probe. Increment it when the program changes. */
  probe: '1',
  /** The Go that builds all programs. Set-up downloads it if the host has none that is as new. */
  go: '1.27.3',
});

/**
 * Processor architectures of hosts: the name that Go and Kubernetes use, by the name that `uname -m` prints.
 * @type {Readonly<Record<string, string>>}
 */
export const architectures = Object.freeze({ x86_64: 'amd64', aarch64: 'arm64' });

/** @typedef {{readonly version: string, readonly architecture: string}} Software what a software file for hosts is for */

/**
 * @typedef {object} KubernetesRelease
 * @property {string} kubernetes for example v1.34.4
 * @property {string} etcd release of etcd, etcdctl and etcdutl
 * @property {string} etcdImageTag tag of registry.k8s.io/etcd in the image: kubeadm's `etcd.local.imageTag`
 * @property {boolean} etcdImageTagIsDefault true if kubeadm uses this tag by default
 * @property {string} coredns
 * @property {string} pause
 * @property {string} [containerd] release of containerd; undefined: Debian's
 * @property {string} goDefaults `godebug default` of the official build
 */

/**
 * Lists the minor versions for which Machines can be built, such as `v1.34`, oldest first.
 * @returns {string[]}
 */
export function supportedMinors() {
  return Object.keys(kubernetesMinors);
}

/**
 * Returns the versions of the components, such as etcd and CoreDNS, that Slipway uses with a Kubernetes version.
 * @param {string} [kubernetes] full version such as v1.34.4; defaults to versions.kubernetes
 * @returns {Readonly<KubernetesRelease>}
 * @throws {RangeError} if the text is not a full version, or its minor version is not supported
 */
export function releaseOf(kubernetes = versions.kubernetes) {
  const minor = /^(v1\.\d+)\.\d+$/.exec(kubernetes)?.[1];
  if (minor === undefined) {
    throw new RangeError(`Kubernetes version "${kubernetes}": must be a full release such as ${versions.kubernetes}`);
  }
  const found = kubernetesMinors[minor];
  if (found === undefined) {
    throw new RangeError(
      `Kubernetes version "${kubernetes}": no etcd, CoreDNS and pause versions are pinned for ${minor}; ` +
        `known minors are ${supportedMinors().join(', ')} (api/kubernetes-releases.mjs)`,
    );
  }
  const { etcd, kubeadmEtcd, coredns, pause, containerd, goDefaults } = found;
  const etcdImageTag = `${etcd.slice(1)}-0`;
  return Object.freeze({
    kubernetes,
    etcd,
    etcdImageTag,
    etcdImageTagIsDefault: etcd === kubeadmEtcd,
    coredns,
    pause,
    goDefaults,
    ...(containerd === undefined ? {} : { containerd }),
  });
}

/**
 * Returns the Machine image for a Kubernetes version.
 * @param {string} [kubernetes]
 */
export function nodeImage(kubernetes = versions.kubernetes) {
  return `slipway/node:${kubernetes}`;
}

/** Label of a Machine image that set-up has built for the demo, without node-problem-detector. */
export const demoImageLabel = 'slipway.dev/demo-image';

/** Label of a Machine image whose kube-proxy image has nft. Images of older Slipway versions lack both. */
export const nftImageLabel = 'slipway.dev/nft';

/** Image of load balancers, with HAProxy and socat. */
export const haproxyImage = `slipway/haproxy:${versions.haproxy}`;

/** Image of the demo workload. Every Machine image contains it. */
export const probeImage = `slipway.dev/probe:${versions.probe}`;

/** Image of the network add-on. Every Machine image contains it. */
export const flannelImage = `ghcr.io/flannel-io/flannel:${versions.flannel}`;

/** Image of the program that enforces NetworkPolicies beside flannel. Set-up changes that program, so the name is Slipway's. */
export const networkPoliciesImage = `slipway.dev/kube-network-policies:${versions.networkPolicies}`;

/** Upstream's image of that program, which needs a kernel with nftables' `queue`. Versions up to 0.3.0 built theirs under this name. */
export const upstreamPoliciesImage = `registry.k8s.io/networking/kube-network-policies:${versions.networkPolicies}`;
