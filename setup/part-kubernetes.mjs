// @ts-check
/** Where the programs of Kubernetes are published, and how to build them. */
import { kubernetesRelease } from '../api/upstream.mjs';
import { kubernetesModule, machineModules } from './part-modules.mjs';

/** @typedef {import('../api/versions.mjs').KubernetesRelease} KubernetesRelease */
/** @typedef {import('./parts.mjs').Part} Part */
/** @typedef {import('./parts.mjs').ModuleBuild} ModuleBuild */

const kubernetesPrograms = /** @type {const} */ ([
  'kubeadm',
  'kubelet',
  'kubectl',
  'kube-apiserver',
  'kube-controller-manager',
  'kube-scheduler',
  'kube-proxy',
]);

/**
 * @param {KubernetesRelease} release
 * @param {string} platform
 * @returns {Part}
 */
export function kubernetesPart(release, platform) {
  const version = release.kubernetes;
  return {
    name: 'kubernetes',
    version,
    platform,
    programs: kubernetesPrograms,
    released: kubernetesPrograms.map((program) => kubernetesRelease(version, platform, program)),
    build: kubernetesBuild(release, kubernetesPrograms),
  };
}

/**
 * @param {KubernetesRelease} release
 * @param {string} platform
 * @returns {Part}
 */
export function kubectlPart(release, platform) {
  const version = release.kubernetes;
  return {
    name: 'kubectl',
    version,
    platform,
    programs: ['kubectl'],
    released: [kubernetesRelease(version, platform, 'kubectl')],
    build: kubernetesBuild(release, ['kubectl']),
    versionCommand: ['version', '--client', '--output=json'],
    alsoIn: 'kubernetes',
  };
}

/**
 * Has the API server that opens backups. On Linux it is that of Machines; for other systems, Kubernetes releases none.
 * @param {KubernetesRelease} release
 * @param {string} platform
 * @returns {Part}
 */
export function apiServerPart(release, platform) {
  const [whole, programs] = [kubernetesPart(release, platform), ['kube-apiserver', 'kubectl']];
  return platform.startsWith('linux') ? whole : { ...whole, programs, released: [], build: kubernetesBuild(release, programs) };
}

/**
 * @param {KubernetesRelease} release
 * @param {readonly string[]} programs
 * @returns {ModuleBuild}
 */
function kubernetesBuild(release, programs) {
  const version = release.kubernetes;
  const [, major = '', minor = ''] = /^v(\d+)\.(\d+)\./.exec(version) ?? [];
  // Version values for the linker. Without them kubeadm reports version v0.0.0 and refuses every configuration.
  const stamps = { gitVersion: version, gitMajor: major, gitMinor: minor, gitTreeState: 'clean' };
  return {
    set: machineModules(release),
    packages: Object.fromEntries(programs.map((program) => [program, `${kubernetesModule}/cmd/${program}`])),
    linkerFlags: [
      '-s',
      '-w',
      ...['k8s.io/component-base/version', 'k8s.io/client-go/pkg/version'].flatMap((at) =>
        Object.entries(stamps).map(([key, value]) => `-X ${at}.${key}=${value}`),
      ),
    ],
  };
}
