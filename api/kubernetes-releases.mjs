// @ts-check
/**
 * Table of everything that differs between minor versions of Kubernetes; only the generated program-options.ts has versions too. It is
 * plain JavaScript, because set-up reads it before any package is installed. CONTRIBUTING.md says how to add a version.
 */

/**
 * Component versions, end of support and dropped features of one minor version of Kubernetes.
 * @typedef {object} KubernetesMinor
 * @property {string} release patch release that Slipway builds and tests; upgrades to later minor versions go through it
 * @property {string} endOfSupport last day on which Kubernetes publishes patch releases, such as "2027-10-28"
 * @property {string} etcd release of etcd, etcdctl and etcdutl
 * @property {string} kubeadmEtcd release of etcd that kubeadm chooses by default
 * @property {string} coredns version that kubeadm deploys, which is also the newest that it can migrate
 * @property {string} pause tag of the image that holds the network of a Pod
 * @property {string} [containerd] release of containerd in the Machine image; undefined: Debian's 1.6, which lacks the
 *   image volumes that Kubernetes requires from v1.36
 * @property {string} goDefaults Go's `godebug default` of the official build
 * @property {Dropped} dropped features that only older minor versions have
 */

/**
 * Features that a minor version of Kubernetes has dropped.
 * @typedef {object} Dropped
 * @property {readonly string[]} [joinPhases] phases of `kubeadm join`
 * @property {readonly string[]} [etcd] minor versions of etcd, such as "3.5"
 */

/**
 * The supported minor versions of Kubernetes, oldest first. New clusters get the newest. Slipway raises kubeadm's default etcd to at least
 * 3.5.26 or 3.6.11, because older releases cannot safely be upgraded to etcd's next minor version. Kubernetes v1.34 is the exception,
 * because existing clusters and images use its default etcd.
 * @type {Readonly<Record<string, KubernetesMinor>>}
 */
export const kubernetesMinors = Object.freeze({
  'v1.33': {
    release: 'v1.33.13',
    endOfSupport: '2026-06-28',
    etcd: 'v3.5.35',
    kubeadmEtcd: 'v3.5.24',
    coredns: 'v1.12.0',
    pause: '3.10',
    goDefaults: 'go1.24',
    dropped: {},
  },
  'v1.34': {
    release: 'v1.34.4',
    endOfSupport: '2026-10-27',
    etcd: 'v3.6.5',
    kubeadmEtcd: 'v3.6.5',
    coredns: 'v1.12.1',
    pause: '3.10.1',
    goDefaults: 'go1.24',
    dropped: {},
  },
  'v1.35': {
    release: 'v1.35.12',
    endOfSupport: '2027-02-28',
    etcd: 'v3.6.17',
    kubeadmEtcd: 'v3.6.6',
    coredns: 'v1.13.1',
    pause: '3.10.1',
    goDefaults: 'go1.25',
    dropped: {},
  },
  'v1.36': {
    release: 'v1.36.8',
    endOfSupport: '2027-06-28',
    etcd: 'v3.6.17',
    kubeadmEtcd: 'v3.6.8',
    coredns: 'v1.14.2',
    pause: '3.10.2',
    containerd: 'v2.3.7',
    goDefaults: 'go1.26',
    dropped: {
      joinPhases: ['control-plane-join/etcd'],
      etcd: ['3.5'],
    },
  },
  'v1.37': {
    release: 'v1.37.3',
    endOfSupport: '2027-10-28',
    etcd: 'v3.7.4',
    kubeadmEtcd: 'v3.7.0',
    coredns: 'v1.14.6',
    pause: '3.10.2',
    containerd: 'v2.3.7',
    goDefaults: 'go1.26',
    dropped: {},
  },
});

/** Patch release of each minor version, oldest first. */
export const knownReleases = Object.freeze(Object.values(kubernetesMinors).map(({ release }) => release));

/** Kubernetes version of new clusters whose manifest names none. */
export const newestRelease = knownReleases.at(-1) ?? '';

/** Patch release of the second newest minor version. Tests upgrade from it. */
export const releaseBefore = knownReleases.at(-2) ?? '';
