import { kubernetesMinors } from '../../api/kubernetes-releases.mjs';
import { condition, type Condition } from '../state/conditions.ts';
import { readVersion } from './minors.ts';

/** An etcd member and its version, if known. */
export type MemberVersion = { readonly id: string; readonly name: string; readonly version?: string };

/**
 * The two settings that determine the etcd version of a joining control-plane Machine: its Kubernetes version, and the manifest's tag of
 * the etcd image.
 */
export type JoiningEtcd = { readonly version: string; readonly imageTag?: string };

/** An etcd release. The major version is always 3. */
type EtcdRelease = { readonly minor: number; readonly patch: number };

type Target = { readonly version: string; readonly imageTag?: string | undefined };

/**
 * For each minor version of etcd, the oldest patch release that members of the next minor version may join. With older ones,
 * removed members can come back: 3.5 before 3.5.26 (etcd.io/blog/2025/zombie_members_upgrade). etcd's upgrade guide to 3.7 asks
 * for 3.6.11.
 */
const safePatch: Readonly<Record<number, number>> = { 5: 26, 6: 11 };

/** First Kubernetes minor version whose kubeadm runs etcd 3.5. Used for versions too old for api/kubernetes-releases.mjs. */
const firstWith35 = 22;

/**
 * Returns the etcd release of a control-plane Machine, for example "3.6.17": from its image tag, else from its Kubernetes
 * version (api/kubernetes-releases.mjs). undefined if neither names one.
 */
export function etcdOf({ version, imageTag }: Target): string | undefined {
  if (imageTag !== undefined) {
    const tag = parseEtcd(imageTag);
    return tag === undefined ? undefined : `3.${tag.minor}.${tag.patch}`;
  }
  const { minor } = readVersion(version);
  const rows = Object.values(kubernetesMinors);
  const row = rows.findLast(({ release }) => readVersion(release).minor <= minor) ?? (minor < firstWith35 ? undefined : rows[0]);
  return row?.etcd.slice(1);
}

/** Returns the etcd minor version of a control-plane Machine, for example 6 for "3.6.17". Undefined: not known. */
export function etcdMinorOf(target: Target): number | undefined {
  return parseEtcd(etcdOf(target) ?? '')?.minor;
}

/** Parses an etcd version such as "3.5.35" or "v3.5.35", or an image tag such as "3.5.35-0". */
function parseEtcd(text: string): EtcdRelease | undefined {
  const [, minor, patch] = /^v?3\.(\d{1,4})\.(\d{1,4})(?:[-.].*)?$/.exec(text) ?? [];
  return minor === undefined || patch === undefined ? undefined : { minor: Number(minor), patch: Number(patch) };
}

/**
 * Returns the condition EtcdUpgradeSafe: whether a new Machine's etcd version may join the current members. It is False while one of them
 * must first be replaced by a newer patch release of its own minor version.
 * @param target.imageTag the manifest's etcd.local.imageTag, if it has one
 */
export function etcdUpgradeSafe(members: readonly MemberVersion[], target: Target): Condition {
  const type = 'EtcdUpgradeSafe';
  const comes = etcdMinorOf(target);
  if (comes === undefined) {
    return condition(type, 'Unknown', {
      reason: 'TargetNotKnown',
      message: `Slipway does not know the etcd version of Kubernetes ${target.version} (image tag ${target.imageTag ?? 'not set'})`,
    });
  }
  const tooOld = membersTooOld(members, comes);
  if (tooOld.length > 0) {
    const message = `etcd of ${describe(tooOld)} is too old for a member of 3.${comes} to join: the control plane must get etcd ${firstSafeRelease(tooOld[0]?.version ?? '')} first`;
    return condition(type, 'False', { reason: 'MembersTooOld', message });
  }
  const silent = members.filter(({ version }) => version === undefined);
  if (silent.length === 0 || !isAfterFirst(comes)) return condition(type, 'True', { reason: type });
  return condition(type, 'Unknown', {
    reason: 'NotObserved',
    message: `the etcd version of ${describe(silent)} is unknown, so no member of 3.${comes} may join yet`,
  });
}

/** True if the etcd minor version is newer than 3.5, the oldest that Slipway supports. */
export function isAfterFirst(minor: number | undefined): boolean {
  return minor !== undefined && minor > 5;
}

/** Returns the etcd members that are too old for a member of minor version `comes` (6 for etcd 3.6) to join. */
export function membersTooOld<Member extends MemberVersion>(members: readonly Member[], comes: number): readonly Member[] {
  return members.filter(({ version }) => version !== undefined && isTooOldFor(version, comes));
}

/**
 * True if an etcd member of this version is too old for a member of minor version `comes` (6 for etcd 3.6) to join. A version that cannot
 * be parsed counts as too old.
 */
export function isTooOldFor(version: string, comes: number): boolean {
  const release = parseEtcd(version);
  if (release === undefined) return isAfterFirst(comes);
  return release.minor < comes && (release.minor < comes - 1 || isTooOld(version));
}

/** True if an etcd member of this version must be replaced before a member of the next etcd minor version joins. */
export function isTooOld(version: string): boolean {
  const release = parseEtcd(version);
  if (release === undefined || release.minor < 5) return true;
  return release.patch < (safePatch[release.minor] ?? 0);
}

/** Names the etcd patch releases from which an upgrade to the next minor version is safe, for example "3.5.26 or a later 3.5". */
export function firstSafeRelease(version: string): string {
  const minor = Math.max(5, parseEtcd(version)?.minor ?? 5);
  return `3.${minor}.${safePatch[minor] ?? 0} or a later 3.${minor}`;
}

/** Lists members by name, or by ID if they have never started and so have no name. */
function describe(members: readonly MemberVersion[]): string {
  return members
    .map(({ id, name, version }) => `${name === '' ? `member ${id}` : name}${version === undefined ? '' : ` (${version})`}`)
    .join(', ');
}
