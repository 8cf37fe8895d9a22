import type { VolumeClaim } from '../../input.ts';
import type { PodClass } from '../../pod-class.ts';
import type { Refusal } from '../../refusal.ts';
import { matchesSome, type NamedLabels } from './node-affinity.ts';

/** Old names of zone and region labels on volumes, and the current names on Nodes. */
const newNames: Readonly<Record<string, string>> = {
  'failure-domain.beta.kubernetes.io/zone': 'topology.kubernetes.io/zone',
  'failure-domain.beta.kubernetes.io/region': 'topology.kubernetes.io/region',
};
/** Labels for the zone and region of a volume or a Node. */
export const ZONE_LABELS: readonly string[] = Object.entries(newNames).flat();

/**
 * Returns why the volumes of a Pod exclude a Node. An existing volume must be usable from there; a new one must be
 * allowed there by its StorageClass.
 */
export function refuseVolumes(
  { namespace, claims = [] }: PodClass,
  node: NamedLabels,
  known: Readonly<Record<string, VolumeClaim>>,
): Refusal | undefined {
  const hasZone = ZONE_LABELS.some((key) => node.labels[key] !== undefined);
  for (const claim of claims) {
    const { state = 'Unbound', nodeAffinity, zones = {} } = known[`${namespace}/${claim}`] ?? {};
    if (state === 'Unbound') return { code: 'VolumeUnbound', claim };
    const isInZone =
      !hasZone ||
      Object.entries(zones).every(([key, values]) => values.includes(node.labels[key] ?? node.labels[newNames[key] ?? ''] ?? ''));
    if (!isInZone || (nodeAffinity !== undefined && !matchesSome(nodeAffinity, node))) return { code: 'VolumeZone', claim };
  }
  return undefined;
}

/** Returns the number of volumes that a Pod mounts, by CSI driver. A claim that several Pods share counts for each of them. */
export function volumesByDriver(
  { namespace, claims = [] }: PodClass,
  known: Readonly<Record<string, VolumeClaim>>,
): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const claim of claims) {
    const driver = known[`${namespace}/${claim}`]?.driver;
    if (driver !== undefined) counts.set(driver, (counts.get(driver) ?? 0) + 1);
  }
  return counts;
}
