import { knownReleases } from '../../api/kubernetes-releases.mjs';
import { abilitiesOf } from '../../api/provider-abilities.ts';
import type { MachineInfrastructure } from '../../api/desired-cluster.ts';
import { compareVersions, parseVersion, type KubernetesVersion } from '../../api/validation/versions.ts';
import { describeMinor, readVersion } from './minors.ts';

/**
 * The supported Kubernetes versions, one for each minor version, for example "v1.34.4". Images for other patch releases can be built. 'any'
 * allows every version, as in the simulator.
 */
export type KnownVersions = 'any' | readonly string[];

/**
 * Returns the Kubernetes versions allowed on this infrastructure. Any version is allowed if Slipway does not build the node image, as with
 * the simulator or a customImage.
 */
export function knownFor(infrastructure: Pick<MachineInfrastructure, 'inMemory' | 'customImage'>, known: KnownVersions): KnownVersions {
  return abilitiesOf(infrastructure).versions === 'built' && infrastructure.customImage === undefined ? known : 'any';
}

/** True if Slipway supports Machines of this Kubernetes version. The provider checks separately whether an image exists. */
export function isKnown(version: string, known: KnownVersions): boolean {
  const parsed = parseVersion(version);
  if (parsed === undefined || known === 'any') return parsed !== undefined;
  return known.includes(version) || (parsed.prerelease === '' && newestOf(parsed, known) !== undefined);
}

/**
 * Returns the release of a minor version that an upgrade passes through, for example "v1.35.12". Undefined: none is
 * known.
 */
export function newestOf(minor: Pick<KubernetesVersion, 'major' | 'minor'>, known: KnownVersions): string | undefined {
  const stands = releaseIn(minor, knownReleases);
  return known === 'any' ? (stands ?? `${describeMinor(minor)}.0`) : releaseIn(minor, known);
}

function releaseIn({ major, minor }: Pick<KubernetesVersion, 'major' | 'minor'>, releases: readonly string[]): string | undefined {
  return releases
    .map((text) => ({ text, version: readVersion(text) }))
    .filter(({ version }) => version.major === major && version.minor === minor)
    .toSorted((a, b) => compareVersions(b.version, a.version))
    .at(0)?.text;
}

/** Returns why Slipway does not support this Kubernetes version, or undefined if it does. */
export function unknownReason(version: string, known: KnownVersions): string | undefined {
  if (isKnown(version, known)) return undefined;
  if (known === 'any') return `${JSON.stringify(version)} is not a Kubernetes version`;
  return `Slipway does not know Kubernetes ${version}; it knows ${known.join(', ')} and other patch releases of these minor versions`;
}
