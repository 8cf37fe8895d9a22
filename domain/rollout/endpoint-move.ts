import type { ClusterAllocation, NamedEndpoint } from '../network/cluster-network.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { DesiredCluster, DesiredEndpoint } from '../../api/desired-cluster.ts';
import { canonicalHash } from './canonical-hash.ts';
import { controlPlanesOf, isUntouched } from '../state/machine.ts';
import { defined } from '../../api/defined.ts';
import { describeAddress } from '../network/reach.ts';
import { templateParts, isStaticPodFile } from './template-parts.ts';

/** A cluster on hosts gets another endpoint in three steps: it is opened, the clients move, and the former one is closed (ADR 49). */

type Cluster = Pick<ClusterState, 'allocation' | 'desired' | 'machines'>;

export const isSameEndpoint = (a: DesiredEndpoint | undefined, b: DesiredEndpoint | undefined): boolean =>
  canonicalHash(a) === canonicalHash(b);

export const isServedBySlipway = ({ loadBalancer, onControlPlanes }: NamedEndpoint): boolean =>
  (loadBalancer ?? onControlPlanes) !== undefined;

export function endpointOf({
  loadBalancerAddress: host,
  apiServerHostPort: port,
  loadBalancer,
  onControlPlanes,
}: ClusterAllocation): NamedEndpoint {
  return { host, port, ...defined({ loadBalancer, onControlPlanes }) };
}

/** Returns the allocation of a cluster on hosts with this endpoint. */
export function atEndpoint(
  { host: providerHost, encryptsPods, formerEndpoints, move }: ClusterAllocation,
  { host, port, ...carriers }: NamedEndpoint,
): ClusterAllocation {
  const addresses = { loadBalancerAddress: host, loadBalancerPort: port, apiServerHost: host, apiServerHostPort: port };
  return { host: providerHost, ...addresses, ...carriers, ...defined({ encryptsPods, formerEndpoints, move }) };
}

/** Returns the endpoint that the manifest asks for. Undefined: it has none, and more than one control plane is left. */
export function wantedEndpoint({ desired: { endpoint, network }, machines }: Cluster): NamedEndpoint | undefined {
  if (endpoint?.host !== undefined) return { ...endpoint, host: endpoint.host };
  const all = controlPlanesOf(machines);
  const [only, ...others] = all.length === 1 ? all : all.filter((machine) => !isUntouched(machine));
  return only === undefined || others.length > 0 ? undefined : { host: only.address, port: network.apiServerPort };
}

/** Returns those of these endpoints that Slipway must stop if the cluster keeps only one. Another virtualRouterID needs no second keepalived. */
export function endpointsToClose(endpoints: readonly NamedEndpoint[], kept: DesiredEndpoint | undefined): readonly NamedEndpoint[] {
  const isKept = (each: NamedEndpoint): boolean =>
    isSameEndpoint(each, kept) || (each.host === kept?.host && (each.onControlPlanes && kept.onControlPlanes) !== undefined);
  return endpoints.filter((each) => isServedBySlipway(each) && !isKept(each));
}

export function beginMove({ allocation, desired: before }: Cluster, after: DesiredCluster): Pick<Cluster, 'allocation'> {
  if (allocation === undefined || isSameEndpoint(before.endpoint, after.endpoint)) return {};
  return { allocation: { move: { others: [] }, ...allocation } };
}

/** Returns why the cluster cannot get the endpoint of `after`. Undefined: it can, or has it. */
export function checkMove({ allocation, desired: before }: Cluster, after: DesiredCluster): string | undefined {
  const { endpoint: wanted } = after;
  if (allocation === undefined || isSameEndpoint(before.endpoint, wanted)) return undefined;
  if ((before.endpoint?.ordered ?? wanted?.ordered) !== undefined) {
    return "an endpoint of loadBalancer.pool cannot be added, changed or removed, because the pool's provisioner makes it with the cluster";
  }
  if (isSameEndpoint(wanted, endpointOf(allocation))) return undefined;
  const open = endpointsToClose([endpointOf(allocation), ...(allocation.move?.others ?? [])], wanted);
  const beside = 'the new endpoint must work beside the former one until all clients have moved';
  const [file] = findChangedHolders(before, after);
  const isOther = wanted?.host !== undefined && wanted.host !== before.endpoint?.host;
  if (file !== undefined && wanted !== undefined && isOther !== isServedBySlipway({ host: '', ...wanted })) {
    return `${beside}, but a static Pod such as kube-vip holds one address at a time, and ${file} changes too. ${byWayOfSlipway}`;
  }
  if (open.some(({ host }) => host === wanted?.host)) {
    return `${beside}, so it cannot have the address ${wanted?.host}. Choose another; a later apply can return to this one`;
  }
  const shared = open.flatMap(({ loadBalancer }) => loadBalancer?.hosts ?? []).find((name) => wanted?.loadBalancer?.hosts.includes(name));
  return (
    shared &&
    `${beside}, so it cannot use host ${shared}. Name other hosts, abort an unfinished change first, or go by way of loadBalancer.onControlPlanes`
  );
}

const byWayOfSlipway =
  'For another address, first move the endpoint to an unused one with loadBalancer.onControlPlanes, and change or remove the file in a later apply';

/** Returns the static Pods' files that change or go, in a cluster whose endpoint one of them may hold. */
function findChangedHolders(before: DesiredCluster, after: DesiredCluster): readonly string[] {
  const { endpoint } = before;
  if (endpoint?.host === undefined || endpoint.ordered !== undefined || isServedBySlipway({ ...endpoint, host: endpoint.host })) return [];
  const [old, next] = [templateParts(before.controlPlane), templateParts(after.controlPlane)];
  return Object.keys(old).filter((part) => isStaticPodFile(part) && old[part] !== next[part]);
}

/** Tells the user of a plan what a change means for the endpoint and for kubeconfigs. */
export function warnOfMove({ allocation, desired: before }: Cluster, after: DesiredCluster): readonly string[] {
  const { name, endpoint } = after;
  if (allocation === undefined) return [];
  if (isSameEndpoint(before.endpoint, endpoint)) {
    return findChangedHolders(before, after).map(
      (file) =>
        `the static Pod of ${file} ends on each control plane. If it holds the endpoint, as kube-vip does, something must hold ${endpoint?.host} afterwards, or workers and kubectl lose the API. ${byWayOfSlipway}`,
    );
  }
  const old = endpointOf(allocation);
  if (old.host === endpoint?.host && old.port === endpoint.port) return [];
  const fate = isServedBySlipway(old)
    ? 'work until the last step takes that address down'
    : 'keep working while that address leads to an API server';
  return [`kubeconfigs with ${describeAddress(old)} ${fate}. Afterwards, get a new one: slipway get kubeconfig ${name}`];
}
