import { isMap, valueIn } from '../../../api/read/manifest-document.ts';
import { isSameJson } from '../../rollout/canonical-hash.ts';
import type { SeenContainerd } from './facts.ts';
import { lost, type Setting } from './settings.ts';

/** Matches the settings that affect Pods, images and where both are stored. */
const compared = /^(root|state|cgroup|grpc|metrics|proxy_plugins)\b|^plugins\.io\.containerd\.(grpc\.v1\.cri|cri|server|snapshotter)\./;

/** Matches "name=value" of settings that Slipway chooses for each Machine, and of defaults of packages and of older releases. */
const usual = new RegExp(
  `\\.(${[
    '(SystemdCgroup|sandbox_image|pinned_images\\.sandbox|stats_collect_period|registry\\.config_path)=.*',
    '(enable_cdi|enable_unprivileged_(ports|icmp)|use_local_image_pull)=false',
    'bin_dirs?=/(opt/cni/bin|usr/lib(exec)?/cni)',
    'image_pull_progress_timeout=1m0s',
  ].join('|')})$`,
);
const ofContainer = /\.(disable_apparmor|restrict_oom_score_adj)$/;

const ownFile = "Before you scale or upgrade, put a config.toml that has it into the manifest's files (docs/software.md).";
const egress = 'Before you scale or upgrade, add a ClusterEgress that has it (docs/egress.md).';

/** Returns what a host's containerd has beyond its own defaults. Names no value, because registries' logins are among them. */
export function containerdSettings({
  used,
  defaults,
  registries = [],
  unitSettings = [],
  isInContainer,
}: SeenContainerd): readonly Setting[] {
  if (Object.keys(used).length === 0 || Object.keys(defaults).length === 0) {
    const next = 'There, containerd must run as the service containerd, and "containerd config dump" must work.';
    return [lost('containerd', 'cannot be compared with that of a new Machine', next)];
  }
  const changed = listLeaves(used).flatMap(({ path, value }) => {
    const [name, before] = [path.join('.'), valueIn(defaults, path)];
    // containerd prints the tables of plugins that it no longer has.
    const isUnused = path[0] === 'plugins' && valueIn(defaults, path.slice(0, 2)) === undefined;
    const isUnset = value === '' || isSameJson(value, []) || (before === undefined && !value);
    const isUsual = isSameJson(value, before) || usual.test(`${name}=${String(value)}`) || (isInContainer && ofContainer.test(name));
    return compared.test(name) && !isUnused && !isUnset && !isUsual ? [nameSetting(path)] : [];
  });
  const why = 'is not in the configuration of a new Machine';
  return [
    ...[...new Set(changed)].map((name) => lost(`containerd setting ${name}`, why, name.includes('registry.') ? egress : ownFile)),
    ...registries.map((folder) => lost(`folder ${folder}`, 'configures a registry for containerd', egress)),
    ...unitSettings.map((name) => lost(`containerd's ${name}`, 'is a setting of its service', /_proxy$/i.test(name) ? egress : ownFile)),
  ];
}

function listLeaves(value: unknown, path: readonly string[] = []): readonly { path: readonly string[]; value: unknown }[] {
  return isMap(value) ? Object.entries(value).flatMap(([key, inner]) => listLeaves(inner, [...path, key])) : [{ path, value }];
}

/** Gives all settings of one further runtime, registry or proxy plugin the same name. */
function nameSetting(path: readonly string[]): string {
  const table = path.findIndex((key, index) => /^(runtimes|mirrors|configs|auths|proxy_plugins)$/.test(key) && path[index + 1] !== 'runc');
  return (table === -1 ? path : path.slice(0, table + 2)).join('.');
}
