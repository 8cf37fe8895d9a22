import { compareNumbered } from '../../api/compare-numbered.mjs';
import { releaseOf, supportedMinors, versions } from '../../api/versions.mjs';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { Machine } from '../state/machine.ts';
import { findOwner } from '../state/owner.ts';
import { etcdOf } from './etcd-upgrade.ts';
import { defined } from '../../api/defined.ts';
import { condition, type Condition } from '../state/conditions.ts';
import { RUNTIME_PART_NAMES } from '../../api/runtime.ts';
import { originFolder } from '../../api/upstream.mjs';

export const PROGRAMS = ['kernel', 'kubelet', 'containerd', 'runc', 'cniPlugins', 'etcd', 'coredns', 'flannel'] as const;
type Program = (typeof PROGRAMS)[number];
export type Versions = { readonly [Name in Program]?: string };

/** What a Machine runs, or why that is unknown. */
export type RunningSoftware = { readonly running: Versions; readonly origins?: Origins; readonly unknown?: string };

/** Where each part of a host's software came from. `via` says who has delivered upstream's file, or how set-up got a software file's. */
type Origins = Readonly<
  Record<string, { readonly source: string; readonly via: readonly string[]; readonly address?: string; readonly digest?: string }>
>;

/** Prints a line for each program. It asks the running processes, because an update may have replaced their files. */
export const readSoftwareScript = `pid() { systemctl show --property=MainPID --value "$1"; }
say() { name=$1; shift; said=$("$@" 2>&1 </dev/null) && echo "$name $said" | head -n 1; }
say kernel uname -r
for name in kubelet containerd; do say "$name" "/proc/$(pid "$name")/exe" --version; done
PATH=$(tr '\\0' '\\n' <"/proc/$(pid containerd)/environ" | sed -n 's/^PATH=//p'):$PATH
say runc runc --version
say cniPlugins /opt/cni/bin/portmap
tasks=$(ctr --namespace k8s.io tasks list --quiet)
ctr --namespace k8s.io containers list | grep -F "\${tasks:-none}" | sed -nE 's,.*/(etcd|coredns|flannel):([^ @]+).*,\\1 \\2,p'
source='its system'
[ ! -e /opt/slipway/versions ] || source='software file'
[ ! -d /usr/lib/slipway/containerd ] || source='Machine image'
echo "kubernetes:source=$source"
cd /${originFolder} 2>/dev/null && grep -H . -- *`;

export function parseOrigins(stdout: string): Origins {
  const lines = [...stdout.matchAll(/^([a-z-]+):(source|via|address|digest)=([ -~]{1,300})$/gm)];
  const origins = [...Map.groupBy(lines, ([, part = '']) => part)].map(([part, own]) => {
    const all = (key: string): string[] => own.flatMap(([, , found, value = '']) => (found === key ? value : []));
    const origin = {
      source: all('source')[0] ?? '',
      via: all('via'),
      ...defined({ address: all('address')[0], digest: all('digest')[0] }),
    };
    return [part, origin] as const;
  });
  // The script always prints a line for Kubernetes as a whole, which holds only if its programs have no origins of their own.
  return Object.fromEntries(origins.filter(([part]) => part !== 'kubernetes' || !origins.some(([other]) => other === 'kubelet')));
}

/** Names the usual origin, and then the parts that have another: "upstream; runc: upstream via the worker". */
export function describeOrigins(origins: Origins): string {
  const groups = Map.groupBy(Object.entries(origins), ([, { source, via }]) => {
    const detours = via.filter((each) => each !== 'its site').join(' and ');
    return detours === '' ? source : `${source}${source === 'upstream' ? ' via' : ','} ${detours}`;
  });
  return [...groups]
    .toSorted(([one, a], [other, b]) => Number(other === 'upstream') - Number(one === 'upstream') || b.length - a.length)
    .map(([origin, parts], index) => (index === 0 ? origin : `${parts.map(([name]) => name).join(', ')}: ${origin}`))
    .join('; ');
}

export function parseSoftware(stdout: string): Versions {
  const lines = stdout.split('\n');
  return Object.fromEntries(
    PROGRAMS.flatMap((name) => {
      const found = / v?(\d+\.\d+[\w.+~-]{0,60})/.exec(lines.find((line) => line.startsWith(`${name} `)) ?? '')?.[1];
      if (found === undefined) return [];
      return [[name, name === 'kernel' ? found : `v${name === 'etcd' ? found.replace(/-\d+$/, '') : found}`]];
    }),
  );
}

/** Returns what the manifest asks of a Machine, or else what this Slipway would give a new one. */
export function wantedSoftware(desired: DesiredCluster, machine: Machine): Versions {
  const { version } = findOwner(desired, machine) ?? machine;
  const { version: ofCluster, clusterConfiguration } = desired.controlPlane;
  const isKnown = supportedMinors().some((minor) => ofCluster.startsWith(`${minor}.`));
  const { imageTag, imageRepository = clusterConfiguration.imageRepository } = clusterConfiguration.etcd;
  const isKubeadmsChoice = imageRepository !== undefined && imageTag === undefined;
  const etcd = machine.role === 'worker' || isKubeadmsChoice ? undefined : etcdOf({ version, ...defined({ imageTag }) });
  const { containerd, runc, cniPlugins, flannel } = versions;
  return defined({
    kubelet: version,
    ...(machine.infrastructure.ssh && { containerd, runc, cniPlugins, ...desired.runtime }),
    etcd: etcd && `v${etcd}`,
    coredns: clusterConfiguration.dns?.imageTag ?? (isKnown ? releaseOf(ofCluster).coredns : undefined),
    flannel: desired.networkAddon === undefined ? flannel : undefined,
  });
}

/** Returns a condition if these Machines run an older runtime or flannel than this Slipway brings. */
export function behindConditions(running: readonly Versions[]): readonly Condition[] {
  const behind = ([...RUNTIME_PART_NAMES, 'flannel'] as const).flatMap((name) => {
    const older = running.map((each) => each[name] ?? '').find((has) => has !== '' && compareNumbered(has, versions[name]) < 0);
    return older === undefined ? [] : { name, text: `${name} ${older} is older than ${versions[name]}` };
  });
  const lines = behind.flatMap(({ name }) => (name === 'flannel' ? [] : `${name}: ${versions[name]}`));
  const remedies = [
    ...(lines.length === 0 ? [] : [`Apply runtime: {${lines.join(', ')}} in the ClusterSafeguards`]),
    ...(lines.length === behind.length ? [] : ['The next upgrade brings flannel']),
  ];
  const message = [behind.map(({ text }) => text).join(', '), ...remedies].join('. ');
  return behind.length === 0 ? [] : [condition('SoftwareCurrent', 'False', { reason: 'Behind', message })];
}
