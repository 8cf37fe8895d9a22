// @ts-check
/** Download locations and build instructions for what only hosts get, because Machines in Docker have Debian's: ctr, runc, CNI plugins. */
import { releaseOf, versions } from '../api/versions.mjs';
import { containerdPart, slim } from './part-companions.mjs';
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
  const at = `https://${module}/releases/download/${version}`;
  return {
    name: 'runc',
    version,
    platform,
    programs: ['runc'],
    released: [{ url: `${at}/${platform.replace('linux-', 'runc.')}`, checksumUrl: `${at}/runc.sha256sum`, programs: { runc: '' } }],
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
  const url = `https://github.com/kubernetes-sigs/cri-tools/releases/download/${version}/crictl-${version}-${platform}.tar.gz`;
  const shared = machineModules(releaseOf());
  return {
    name: 'crictl',
    version,
    platform,
    programs: ['crictl'],
    released: [{ url, checksumUrl: `${url}.sha256`, programs: { crictl: 'crictl' } }],
    build: {
      set: { ...shared, modules: { ...shared.modules, [module]: version } },
      packages: { crictl: `${module}/cmd/crictl` },
      linkerFlags: [...slim, `-X ${module}/pkg/version.Version=${version}`],
    },
  };
}

/** The CNI plugins for Linux, by their folder in the module. */
const plugins = {
  main: ['bridge', 'dummy', 'host-device', 'ipvlan', 'loopback', 'macvlan', 'ptp', 'tap', 'vlan'],
  ipam: ['dhcp', 'host-local', 'static'],
  meta: ['bandwidth', 'firewall', 'portmap', 'sbr', 'tuning', 'vrf'],
};

/**
 * @param {string} platform
 * @param {string} [version]
 * @returns {Part}
 */
export function cniPluginsPart(platform, version = versions.cniPlugins) {
  const module = 'github.com/containernetworking/plugins';
  const url = `https://${module}/releases/download/${version}/cni-plugins-${platform}-${version}.tgz`;
  const programs = Object.values(plugins).flat();
  const packages = Object.entries(plugins).flatMap(([folder, names]) => names.map((name) => [name, `${module}/plugins/${folder}/${name}`]));
  return {
    name: 'cni-plugins',
    version,
    platform,
    programs,
    released: [{ url, checksumUrl: `${url}.sha256`, programs: Object.fromEntries(programs.map((name) => [name, `./${name}`])) }],
    build: {
      set: { modules: { [module]: version } },
      packages: Object.fromEntries(packages),
      linkerFlags: [...slim, `-X ${module}/pkg/utils/buildversion.BuildVersion=${version}`],
    },
  };
}

/**
 * Returns the parts in the software file of a runtime's release.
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
