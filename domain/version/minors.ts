import { parseVersion, type KubernetesVersion } from '../../api/validation/versions.ts';

/** Returns by how many Kubernetes minor versions `to` is newer than `from`; negative if it is older, infinite across major versions. */
export function minorsBetween(from: KubernetesVersion, to: KubernetesVersion): number {
  return from.major === to.major ? to.minor - from.minor : (to.major - from.major) * Infinity;
}

/** Returns a minor version as text, for example "v1.34". */
export function describeMinor({ major, minor }: Pick<KubernetesVersion, 'major' | 'minor'>): string {
  return `v${major}.${minor}`;
}

/** Parses a version that was validated before. Throws if it is invalid. */
export function readVersion(text: string): KubernetesVersion {
  const version = parseVersion(text);
  if (version === undefined) {
    throw new RangeError(
      `${JSON.stringify(text)} is not a Kubernetes version: validation should have refused it, so this is a bug in Slipway`,
    );
  }
  return version;
}
