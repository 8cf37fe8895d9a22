// @ts-check
/**
 * The programs that Slipway needs, grouped into parts. A part is a set of programs that are downloaded or built together, such as etcd's.
 * part-kubernetes.mjs, part-companions.mjs and part-runtime.mjs say how each is obtained.
 */
import {
  containerdPart,
  coreDnsPart,
  etcdPart,
  flannelPart,
  helmPart,
  networkPoliciesPart,
  problemDetectorPart,
  serverParts,
  temporalPart,
} from './part-companions.mjs';
import { kubectlPart, kubernetesPart, apiServerPart } from './part-kubernetes.mjs';
import { cniPluginsPart, crictlPart, ctrPart, runcPart } from './part-runtime.mjs';
import { pauseRelease } from '../api/upstream.mjs';
import { versions } from '../api/versions.mjs';

/** @typedef {import('../api/versions.mjs').KubernetesRelease} KubernetesRelease */
/** @typedef {import('./part-modules.mjs').ModuleSet} ModuleSet */

/** @typedef {import('../api/upstream.mjs').ReleasedFile} ReleasedFile */
/** @typedef {{image: import('../api/upstream.mjs').ReleasedImage, programs: ReleasedFile['programs']}} ImageWithPrograms */

/**
 * @typedef {object} ModuleBuild
 * @property {ModuleSet} set
 * @property {Readonly<Record<string, string>>} packages main package of each program
 * @property {readonly string[]} linkerFlags
 * @property {readonly string[]} [tags] Go's build tags
 * @property {string} [cLibrary] C library to link, such as seccomp; the build then needs a C compiler
 * @property {readonly string[]} [leaveOut] packages to replace by empty ones
 * @property {readonly {file: string, from: string, to: string}[]} [changes] texts to replace in source files, whose names begin with the path of their module
 * @property {string} [main] folder of this repository whose main package replaces the module's own
 */

/**
 * @typedef {object} PythonPackage
 * @property {string} name name in the Python package index
 * @property {string} version
 * @property {Readonly<Record<string, string>>} sha256 checksum of the package file by platform, such as linux-amd64
 */

/**
 * @typedef {object} Part
 * @property {string} name
 * @property {string} version
 * @property {string} platform platform of the programs with Go's names, such as linux-amd64
 * @property {readonly string[]} programs
 * @property {readonly (ReleasedFile | ImageWithPrograms)[]} released official releases; empty if none has a digest
 * @property {PythonPackage} [pythonPackage] Python package that contains the released programs
 * @property {string} [condaPackage] package of conda-forge with the programs, and its version
 * @property {ModuleBuild} [build]
 * @property {string} [source] folder of this repository with the program's source
 * @property {readonly string[]} [versionCommand] arguments with which the program prints its version
 * @property {string} [alsoIn] another part of the same version that also contains the program
 */

/**
 * Returns the programs that a Machine image needs, apart from Debian's packages.
 * @param {{release: KubernetesRelease, arch: string, probe: string, pause: string}} wanted `arch` is a GOARCH value;
 *   `probe` and `pause` are the versions of the two Go programs in this repository
 * @returns {Part[]}
 */
export function machineParts({ release, arch, probe, pause }) {
  const platform = `linux-${arch}`;
  const releasedPause = { image: pauseRelease(release.pause), programs: { pause: 'pause' } };
  return [
    kubernetesPart(release, platform),
    etcdPart(release, platform),
    coreDnsPart(release, platform),
    ...(release.containerd === undefined ? [] : [containerdPart(release.containerd, platform)]),
    flannelPart(platform),
    networkPoliciesPart(platform),
    problemDetectorPart(platform),
    crictlPart(platform),
    { name: 'pause', version: pause, platform, programs: ['pause'], released: [releasedPause], source: 'pause' },
    { name: 'probe', version: probe, platform, programs: ['probe'], released: [], source: 'probe' },
  ];
}

/**
 * Returns the programs in a software file for hosts.
 * @param {Parameters<typeof machineParts>[0]} wanted
 * @returns {Part[]}
 */
export function softwareParts(wanted) {
  const platform = `linux-${wanted.arch}`;
  const containerd = containerdPart(versions.containerd, platform);
  const others = machineParts(wanted).filter(({ name }) => name !== containerd.name);
  return [...others, containerd, ctrPart(platform), runcPart(platform), cniPluginsPart(platform)];
}

/**
 * Returns the tools that set-up installs on the host itself.
 * @param {{release: KubernetesRelease, platform: string}} wanted
 * @returns {Part[]}
 */
export function hostParts({ release, platform }) {
  return [
    temporalPart(platform),
    ...serverParts(platform),
    kubectlPart(release, platform),
    etcdPart(release, platform),
    helmPart(platform),
    apiServerPart(release, platform),
  ];
}
