import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { controlPlanesOf, type Machine } from '../state/machine.ts';
import { decideVersionChange } from './decide-version-change.ts';
import { knownFor, type KnownVersions } from './known-versions.ts';
import { minorsBetween, readVersion } from './minors.ts';
import { decideOlderEtcdFirst } from './older-etcd-first.ts';
import { oldestVersion } from './oldest-version.ts';

/** The version that a new control-plane Machine gets now. */
export type EffectiveVersion = {
  readonly version: string;
  /** Why new Machines do not get the desired Kubernetes version yet. Empty if they do. */
  readonly reasons: readonly string[];
  /**
   * True if the control plane cannot move to its next Kubernetes version now, for example because workers are too old. `reasons` says why.
   */
  readonly held: boolean;
  /**
   * True if new Machines first get a newer patch release of the current etcd minor version, regardless of the manifest's image tag, so that
   * the upgrade to the next etcd minor version is safe.
   */
  readonly olderEtcd?: true;
  /** True if no upgrade path leads to the desired Kubernetes version. The user has to change the manifest. */
  readonly refused?: true;
};

/** Maximum number of minor versions that a kubelet may be older than its API servers, as Kubernetes defines it. */
const mostMinorsBehind = 3;

export type VersionFacts = {
  readonly desired: DesiredCluster;
  readonly machines: readonly Machine[];
  readonly known: KnownVersions;
};

/**
 * Returns the Kubernetes version for new control-plane Machines during an upgrade. The next minor version starts only when all control
 * planes have the previous one and no kubelet would become too old. etcd members that are too old for the next etcd version are replaced
 * first, at their current Kubernetes version.
 */
export function controlPlaneVersion({ desired, machines, known }: VersionFacts): EffectiveVersion {
  const { version: wanted, infrastructure } = desired.controlPlane;
  const controlPlanes = controlPlanesOf(machines);
  const oldest = oldestVersion(controlPlanes);
  if (oldest === undefined) return { version: wanted, reasons: [], held: false };
  const { hops, reasons, action } = decideVersionChange({ current: oldest, wanted, known: knownFor(infrastructure, known), undo: true });
  const next = action === 'keep' ? wanted : hops[0];
  if (next === undefined) return { version: oldest, reasons, held: true };
  // Skips the kubelet skew check once a control plane has the next version, because holding the upgrade now would downgrade that Machine.
  const hasBegun = controlPlanes.some(({ version }) => minorsBetween(readVersion(version), readVersion(next)) === 0);
  const against = hasBegun ? [] : kubeletReasons(machines, next);
  if (against.length > 0) return { version: oldest, reasons: against, held: true };
  const etcd = decideOlderEtcdFirst({ wanted: desired.controlPlane, controlPlanes, next });
  if (etcd.action === 'roll') return { version: etcd.version, reasons: etcd.reasons, held: false, olderEtcd: true };
  if (etcd.action === 'refuse') return { version: oldest, reasons: etcd.reasons, held: true, refused: true };
  return { version: next, reasons: next === wanted ? [] : reasons, held: false };
}

/** Returns one reason for each worker whose kubelet would be too old, or too new, for the control plane's next version. */
function kubeletReasons(machines: VersionFacts['machines'], next: string): readonly string[] {
  const to = readVersion(next);
  return machines
    .filter(({ role }) => role === 'worker')
    .flatMap(({ name, version }) => {
      const ahead = minorsBetween(readVersion(version), to);
      if (ahead > mostMinorsBehind) {
        return [
          `${name} is at ${version}: with a control plane of ${next} it would be ${ahead} minor versions behind, and at most ${mostMinorsBehind} are allowed`,
        ];
      }
      return ahead < 0 ? [`${name} is at ${version}: workers must be downgraded before the control plane goes back to ${next}`] : [];
    });
}
