import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { templateHash } from '../rollout/machine-template.ts';
import type { ClusterState } from '../state/cluster-state.ts';

/**
 * True while Machines still lack a safeguard that tenants need, and that the unfinished change has switched on. The bindings of tenants
 * are not delivered until then.
 */
export function awaitsIsolation({ desired, previous = desired, machines }: ClusterState): boolean {
  const isNew = (['networkPolicies', 'tenantPools', 'podSecurity'] as const).some(
    (name) => desired.controlPlane.safeguards?.[name] === true && previous.controlPlane.safeguards?.[name] !== true,
  );
  return (
    isNew &&
    desired.resourceSets !== undefined &&
    machines.some((machine) => machine.template !== templateHash(desired, machine) || machine.upgrading?.settings !== undefined)
  );
}

/**
 * Returns the safeguards that the tenants of a stored specification lack, as those of earlier releases may. Its objects are encrypted, so
 * tenants are recognized by the names that `generate tenant` gives their sets.
 */
export function lackingIsolation({ resourceSets = [], networkAddon, controlPlane }: DesiredCluster) {
  if (!resourceSets.some(({ name }) => name.startsWith('tenant-'))) return [];
  const needed = networkAddon === undefined ? (['networkPolicies', 'tenantPools'] as const) : (['tenantPools'] as const);
  return needed.filter((name) => controlPlane.safeguards?.[name] !== true);
}
