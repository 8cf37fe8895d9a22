import type { DesiredControlPlane } from '../../api/desired-cluster.ts';
import { hasJoined, type Machine } from '../state/machine.ts';
import { etcdMinorOf, etcdOf, firstSafeRelease, isTooOldFor } from './etcd-upgrade.ts';
import { minorsBetween, readVersion } from './minors.ts';
import { newestVersion } from './oldest-version.ts';

/**
 * Whether etcd needs a newer patch release before its upgrade to the next minor version.
 * none    the next Machine may join without one
 * roll    all control planes are first replaced at the same Kubernetes version, to get that patch release
 * refuse  the patch release is needed, but no image that Slipway knows has it
 */
export type OlderEtcdFirst =
  | { readonly action: 'none' }
  | { readonly action: 'roll'; readonly version: string; readonly reasons: readonly string[] }
  | { readonly action: 'refuse'; readonly reasons: readonly string[] };

/**
 * Decides whether etcd members have to get a newer patch release before the control plane changes to Kubernetes `next`
 * with a later etcd minor version (see etcdUpgradeSafe). The replacements keep the current Kubernetes version, because
 * its image contains an etcd release that is safe to upgrade from.
 * @param controlPlanes Machines that stay; those with an unknown etcd version do not count
 */
export function decideOlderEtcdFirst(request: {
  readonly wanted: DesiredControlPlane;
  readonly controlPlanes: readonly Machine[];
  readonly next: string;
}): OlderEtcdFirst {
  const { wanted, controlPlanes, next } = request;
  const comes = etcdMinorOf({ version: next, imageTag: wanted.clusterConfiguration.etcd.imageTag });
  if (comes === undefined) return { action: 'none' };
  const joined = controlPlanes.filter(hasJoined);
  const tooOld = joined.filter(({ etcd }) => etcd !== undefined && isTooOldFor(etcd, comes));
  // Once a member of etcd's new minor version has joined, it is too late to give the older members a patch release first.
  if (tooOld.length === 0 || joined.some((machine) => hasEtcd(machine, { comes, next }))) return { action: 'none' };
  const version = newestVersion(joined) ?? next;
  const first = firstSafeRelease(tooOld[0]?.etcd ?? '');
  const names = tooOld.map(({ name, etcd }) => `${name} (${etcd})`).join(', ');
  const why = `etcd of ${names} is too old to be upgraded to 3.${comes}: it must be updated to ${first} first`;
  const against = impossible(wanted, { version, comes, first });
  if (against !== undefined) return { action: 'refuse', reasons: [`${why}, and ${against}`] };
  return { action: 'roll', version, reasons: [`${why}, with new control planes of ${version}`] };
}

function hasEtcd({ etcd, version }: Machine, { comes, next }: { readonly comes: number; readonly next: string }): boolean {
  if (etcd !== undefined) return (etcdMinorOf({ version, imageTag: etcd }) ?? 0) >= comes;
  return (etcdMinorOf({ version }) ?? 0) >= comes && minorsBetween(readVersion(version), readVersion(next)) === 0;
}

/** Returns why Slipway's images cannot provide the etcd patch release that the upgrade needs first; undefined if they can. */
function impossible(
  { infrastructure, clusterConfiguration }: DesiredControlPlane,
  { version, comes, first }: { readonly version: string; readonly comes: number; readonly first: string },
): string | undefined {
  const advice = `first apply ${version} with etcd.local.imageTag ${first}, if the Machines can get that image; then apply this manifest`;
  const { customImage } = infrastructure;
  if (customImage !== undefined) return `customImage ${customImage} is an image of a later version: ${advice}`;
  const repository = clusterConfiguration.etcd.imageRepository ?? clusterConfiguration.imageRepository;
  if (repository !== undefined) return `Slipway does not know which tags imageRepository ${repository} has: ${advice}`;
  const own = etcdOf({ version });
  const isOlderMinor = (etcdMinorOf({ version }) ?? comes) < comes;
  if (own !== undefined && isOlderMinor && !isTooOldFor(own, comes)) return undefined;
  return `Slipway's image of ${version} has etcd ${own ?? 'of an unknown version'}: ${advice}`;
}
