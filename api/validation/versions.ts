import { compareNumbered } from '../compare-numbered.mjs';
import { kubernetesMinors, newestRelease } from '../kubernetes-releases.mjs';
import type { Check, Wrong } from './wrong.ts';

export type KubernetesVersion = {
  readonly major: number;
  readonly minor: number;
  readonly patch: number;
  /** Pre-release part of the version, for example "rc.1"; "" for a release. */
  readonly prerelease: string;
};

// Matches a Kubernetes version without build metadata, because an image tag cannot contain "+".
const VERSION = /^v(0|[1-9]\d{0,3})\.(0|[1-9]\d{0,3})\.(0|[1-9]\d{0,3})(?:-([0-9A-Za-z]+(?:[.-][0-9A-Za-z]+)*))?$/;

/** Cache of parsed versions, because a plan parses the same few versions thousands of times. */
const known = new Map<string, KubernetesVersion>();
const KNOWN_AT_MOST = 100;

/** Parses a full semantic version with "v", such as "v1.34.4" or "v1.35.0-rc.1"; undefined if it is not valid. */
export const parseVersion = (text: string): KubernetesVersion | undefined => {
  const before = known.get(text);
  if (before !== undefined) return before;
  const [, major, minor, patch, prerelease] = VERSION.exec(text) ?? [];
  if (major === undefined || text.length > 63) return undefined;
  const version = { major: Number(major), minor: Number(minor), patch: Number(patch), prerelease: prerelease ?? '' };
  if (known.size < KNOWN_AT_MOST && prerelease === undefined) known.set(text, version);
  return version;
};

/** Compares two versions by the rules of Semantic Versioning: negative if `a` is older than `b`. */
export const compareVersions = (a: KubernetesVersion, b: KubernetesVersion): number =>
  a.major - b.major || a.minor - b.minor || a.patch - b.patch || comparePrereleases(a.prerelease, b.prerelease);

const comparePrereleases = (a: string, b: string): number => {
  if (a === b) return 0;
  // A release comes after its own pre-releases.
  if (a === '') return 1;
  if (b === '') return -1;
  return compareNumbered(a, b);
};

export const checkVersion: Check<string> = (text) => {
  if (parseVersion(text) !== undefined) return undefined;
  const [release = ''] = text.split('+');
  if (parseVersion(release) !== undefined) {
    return { message: "names another distribution's build; Slipway installs the releases of Kubernetes", expected: `write "${release}"` };
  }
  const withPrefix = `v${text}`;
  const hint = parseVersion(withPrefix) === undefined ? `write a version such as "${newestRelease}"` : `write "${withPrefix}"`;
  return { message: 'must be "v" and a full semantic version', expected: hint };
};

/**
 * Checks Kubernetes' version skew policy: a kubelet must not be newer than the API server, and at most three minor
 * versions older.
 */
export const checkSkew = ({ controlPlane, workers }: { readonly controlPlane: string; readonly workers: string }): Wrong | undefined => {
  const [server, kubelet] = [parseVersion(controlPlane), parseVersion(workers)];
  if (server === undefined || kubelet === undefined) return undefined;
  if (compareVersions(kubelet, server) > 0) {
    return {
      message: `must not be newer than the control plane, which is ${controlPlane}`,
      expected: `use ${controlPlane} or older, or raise the KubeadmControlPlane's spec.version`,
    };
  }
  if (kubelet.major !== server.major || server.minor - kubelet.minor > 3) {
    return {
      message: `must not be more than three minor versions older than the control plane, which is ${controlPlane}`,
      expected: `use v${server.major}.${Math.max(0, server.minor - 3)}.0 or newer`,
    };
  }
  return undefined;
};

type Dropped = (typeof kubernetesMinors)[string]['dropped'];

/** Returns the Kubernetes minor version that removed a feature, for example "v1.36"; undefined if `version` still has the feature. */
export const findDropped = (
  version: string,
  names: (dropped: Dropped) => readonly string[] | undefined,
  name: string,
): string | undefined => {
  const wanted = parseVersion(version);
  if (wanted === undefined) return undefined;
  return Object.entries(kubernetesMinors).find(([minor, { dropped }]) => {
    const since = parseVersion(`${minor}.0`);
    return since !== undefined && compareVersions(since, wanted) <= 0 && names(dropped)?.includes(name) === true;
  })?.[0];
};
