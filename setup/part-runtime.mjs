// @ts-check
/** Download locations and build instructions for what only hosts get, because Machines in Docker have Debian's: ctr, runc, CNI plugins. */
import { cniPlugins as plugins, cniPluginsRelease, crictlRelease, runcRelease } from '../api/upstream.mjs';
import { releaseOf, versions } from '../api/versions.mjs';
import { containerdPart, networkPoliciesPart, problemDetectorPart, slim } from './part-companions.mjs';
import { machineModules } from './part-modules.mjs';

/** @typedef {import('./parts.mjs').Part} Part */

/**
 * @param {string} platform
 * @param {string} [version]
 * @returns {Part}
 */
export function ctrPart(platform, version = versions.containerd) {
  return { ...containerdPart(version, platform, ['ctr']), name: 'ctr' };
}

/**
 * runc is linked statically, like its releases, so that it runs on every Linux.
 * @param {string} platform
 * @param {string} [version]
 * @returns {Part}
 */
export function runcPart(platform, version = versions.runc) {
  const module = 'github.com/opencontainers/runc';
  return {
    name: 'runc',
    version,
    platform,
    programs: ['runc'],
    released: [runcRelease(version, platform)],
    build: {
      set: { modules: { [module]: version } },
      packages: { runc: module },
      cLibrary: 'seccomp',
      tags: ['seccomp', 'urfave_cli_no_docs', 'netgo', 'osusergo'],
      linkerFlags: [...slim, '-linkmode external', '-extldflags -static'],
    },
  };
}

/**
 * Machines in Docker get crictl too.
 * @param {string} platform
 * @returns {Part}
 */
export function crictlPart(platform) {
  const [version, module] = [versions.crictl, 'sigs.k8s.io/cri-tools'];
  const shared = machineModules(releaseOf());
  return {
    name: 'crictl',
    version,
    platform,
    programs: ['crictl'],
    released: [crictlRelease(version, platform)],
    build: {
      set: { ...shared, modules: { ...shared.modules, [module]: version } },
      packages: { crictl: `${module}/cmd/crictl` },
      linkerFlags: [...slim, `-X ${module}/pkg/version.Version=${version}`],
    },
  };
}

/**
 * @param {string} platform
 * @param {string} [version]
 * @returns {Part}
 */
export function cniPluginsPart(platform, version = versions.cniPlugins) {
  const module = 'github.com/containernetworking/plugins';
  const programs = Object.values(plugins).flat();
  const packages = Object.entries(plugins).flatMap(([folder, names]) => names.map((name) => [name, `${module}/plugins/${folder}/${name}`]));
  return {
    name: 'cni-plugins',
    version,
    platform,
    programs,
    released: [cniPluginsRelease(version, platform)],
    build: {
      set: { modules: { [module]: version } },
      packages: Object.fromEntries(packages),
      linkerFlags: [...slim, `-X ${module}/pkg/utils/buildversion.BuildVersion=${version}`],
    },
  };
}

/**
 * Returns the parts in the software file of a runtime's release, or of a program that only some hosts need and nobody releases.
 * @param {string} release such as runc-v1.5.3
 * @param {string} platform
 * @returns {Part[]}
 * @throws {RangeError} for a text that names no such release
 */
export function runtimeParts(release, platform) {
  const [, name, version = ''] = /^(.+)-(v\d+\.\d+\.\d+)$/.exec(release) ?? [];
  if (name === 'runc') return [runcPart(platform, version)].map(asReleased);
  if (name === 'cni-plugins') return [cniPluginsPart(platform, version)].map(asReleased);
  if (name === 'containerd') return [containerdPart(version, platform), ctrPart(platform, version)].map(asReleased);
  const own = [networkPoliciesPart(platform), problemDetectorPart(platform)].filter(
    (part) => part.name === name && part.version === version,
  );
  if (own.length > 0) return own;
  throw new RangeError(`--runtime ${release}: must be runc, containerd or cni-plugins with a release, such as runc-${versions.runc}`);
}

/**
 * Builds a part with the libraries that its release asks for, because it may be newer than those that Slipway knows.
 * @param {Part} part
 * @returns {Part}
 */
function asReleased({ build, ...part }) {
  const [program = ''] = Object.values(build?.packages ?? {});
  const modules = Object.entries(build?.set.modules ?? {}).filter(([module]) => program.startsWith(module));
  return { ...part, ...(build && { build: { ...build, set: { modules: Object.fromEntries(modules) } } }) };
}
