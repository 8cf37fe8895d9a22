import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { findNodeDrift, type NamedNode } from '../node/node-drift.ts';
import type { Drift } from '../state/control-plane-health.ts';
import { joinedControlPlanes, type Machine } from '../state/machine.ts';
import type { Observed } from '../state/observation.ts';

/**
 * Result of one drift check, such as that of the endpoint or the network add-on. `reason` describes the drift; undefined: there is none.
 */
export type SeenPart = Pick<Drift, 'part'> & Partial<Pick<Drift, 'reason'>>;

type Cluster = { readonly desired: DesiredCluster; readonly machines: readonly Machine[] };

/**
 * Compares the load balancer's backends with the control planes that have joined.
 * @param backends API servers that the load balancer knows; `missingOn`: hosts of the load balancer that lack this one
 * @param ofHosts why a host of the load balancer must be replaced now
 */
export function seeEndpoint(
  { machines }: { readonly machines: readonly Pick<Machine, 'name' | 'role' | 'phase'>[] },
  backends: Observed<readonly { readonly name: string; readonly missingOn?: readonly string[] }[]>,
  ofHosts: readonly string[] = [],
): readonly SeenPart[] {
  if (ofHosts.length > 0) return [{ part: 'endpoint', reason: ofHosts.join('; ') }];
  if (!backends.known) return [];
  const missing = joinedControlPlanes(machines).filter((machine) => !backends.value.some(({ name }) => name === machine.name));
  const reasons = [
    ...(missing.length === 0 ? [] : [`the load balancer does not forward to ${missing.map(({ name }) => name).join(', ')}`]),
    // Reports drift if the load balancer's hosts have different backends, for example because one was down during a change. Any host could
    // be the outdated one, so the repair rewrites all of them.
    ...backends.value.flatMap(({ name, missingOn }) =>
      missingOn === undefined ? [] : [`not all hosts of the load balancer forward to ${name}: ${missingOn.join(', ')} does not`],
    ),
  ];
  return [reasons.length === 0 ? { part: 'endpoint' } : { part: 'endpoint', reason: reasons.join('; ') }];
}

export function seeNodes({ desired, machines }: Cluster, nodes: Observed<readonly NamedNode[]>): readonly SeenPart[] {
  if (!nodes.known) return [];
  const changed = findNodeDrift(desired, machines, nodes.value);
  return [
    changed.length === 0
      ? { part: 'nodes' }
      : { part: 'nodes', reason: changed.flatMap(({ subject, reasons }) => reasons.map((reason) => `${subject}: ${reason}`)).join('; ') },
  ];
}

/** Reports drift if Slipway's network add-on or kubeadm's configuration was deleted. Returns no result if the check could not read it. */
export function seeWhole(part: 'network add-on' | 'kubeadm configuration', isThere: Observed<boolean>): readonly SeenPart[] {
  if (!isThere.known) return [];
  return [isThere.value ? { part } : { part, reason: `the ${part} was deleted outside Slipway` }];
}

/** An object of a ClusterResourceSet that was changed or deleted outside Slipway. `object` is like "ResourceQuota red/tenant". */
export type ChangedObject = { readonly object: string; readonly how: 'deleted' | 'changed' };

export function seeKeptObjects(changed: Observed<readonly ChangedObject[]>): readonly SeenPart[] {
  if (!changed.known) return [];
  const reasons = changed.value.map(({ object, how }) => `${object} was ${how} outside Slipway`);
  return [reasons.length === 0 ? { part: 'kept objects' } : { part: 'kept objects', reason: reasons.join('; ') }];
}

/** Merges the results of new drift checks into the known drift. A check without a new result keeps its earlier finding. */
export function mergeDrift(before: readonly Drift[], seen: readonly SeenPart[]): readonly Drift[] {
  const unseen = before.filter(({ part }) => !seen.some((other) => other.part === part));
  return [...unseen, ...seen.flatMap(({ reason, part }) => (reason === undefined ? [] : [{ part, reason }]))];
}
