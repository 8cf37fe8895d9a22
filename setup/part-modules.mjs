// @ts-check
/** The Go modules from which the programs of a Machine are built, and the versions of their libraries. */
import { versions } from '../api/versions.mjs';

/** @typedef {import('../api/versions.mjs').KubernetesRelease} KubernetesRelease */

/**
 * @typedef {object} ModuleSet
 * @property {Readonly<Record<string, string>>} modules version to build of each module, whatever other modules require
 * @property {readonly {of: string, below: string}[]} [libraries] module `of` determines the versions of all libraries whose paths begin with `below`; the first match counts
 * @property {Readonly<Record<string, string>>} [pins] versions of further libraries
 * @property {string} [behavesAs] Go version whose runtime defaults the programs use, if it differs from the one that builds them
 */

export const kubernetesModule = 'k8s.io/kubernetes';
export const problemDetectorModule = 'k8s.io/node-problem-detector';
export const coreDnsModule = 'github.com/coredns/coredns';
export const containerdModule = 'github.com/containerd/containerd/v2';
export const flannelModule = 'github.com/flannel-io/flannel';

/** Main package of each etcd program. Each is a Go module of its own. */
export const etcdPackages = Object.freeze({
  etcd: 'go.etcd.io/etcd/server/v3',
  etcdctl: 'go.etcd.io/etcd/etcdctl/v3',
  etcdutl: 'go.etcd.io/etcd/etcdutl/v3',
});

/**
 * Returns the Go module versions for all programs of a Machine. Kubernetes, CoreDNS, etcd and the others share one set of versions, so that
 * Go compiles each common library only once. flannel joins the set only for its own build, because it requires the newest etcd, whose
 * libraries older releases of etcdctl cannot use.
 * @param {KubernetesRelease} release
 * @returns {ModuleSet}
 */
export function machineModules(release) {
  const withEtcd = sharesLibraries(release);
  return {
    modules: {
      [kubernetesModule]: release.kubernetes,
      [problemDetectorModule]: versions.nodeProblemDetector,
      [coreDnsModule]: release.coredns,
      ...(release.containerd === undefined ? {} : { [containerdModule]: release.containerd }),
      ...(withEtcd ? versionsOfEtcd(release) : {}),
    },
    libraries: [
      // etcd's own libraries stay at the versions in etcd's release, because they write its data.
      ...(withEtcd ? [{ of: etcdPackages.etcd, below: 'go.etcd.io/' }] : []),
      { of: kubernetesModule, below: '' },
    ],
    // Pins Tencent's SDK, because not every module proxy serves the versions that flannel requires. flannel's Tencent backend is not
    // compiled anyway.
    pins: {
      'github.com/tencentcloud/tencentcloud-sdk-go/tencentcloud/common': 'v1.1.25',
      'github.com/tencentcloud/tencentcloud-sdk-go/tencentcloud/vpc': 'v1.3.75',
    },
    behavesAs: release.goDefaults,
  };
}

/**
 * @param {KubernetesRelease} release
 * @returns {ModuleSet}
 */
export function etcdModules(release) {
  return sharesLibraries(release) ? machineModules(release) : { modules: versionsOfEtcd(release) };
}

/**
 * Returns the Go module versions for building containerd. Its own libraries and the CRI API follow containerd's release; all other
 * libraries follow Kubernetes.
 * @param {KubernetesRelease} release
 * @param {string} version of containerd
 * @returns {ModuleSet}
 */
export function containerdModules(release, version) {
  const { modules, libraries = [], ...shared } = machineModules(release);
  const own = ['github.com/containerd/', 'k8s.io/cri-'].map((below) => ({ of: containerdModule, below }));
  return { ...shared, modules: { ...modules, [containerdModule]: version }, libraries: [...own, ...libraries] };
}

/**
 * True if etcd compiles with the library versions that Kubernetes uses. Recent releases of etcd 3.5 need newer libraries.
 * @param {KubernetesRelease} release
 */
function sharesLibraries({ etcd }) {
  return !etcd.startsWith('v3.5.');
}

/** @param {KubernetesRelease} release */
function versionsOfEtcd({ etcd }) {
  return Object.fromEntries(Object.values(etcdPackages).map((path) => [path, etcd]));
}
