import type { ClusterState } from '../state/cluster-state.ts';
import type { EndpointChoice } from './decide-endpoint.ts';
import { type Machine, controlPlanesOf } from '../state/machine.ts';
import type { NamedEndpoint } from '../network/cluster-network.ts';
import { isServedBySlipway, atEndpoint, endpointOf } from '../rollout/endpoint-move.ts';
import { describeAddress } from '../network/reach.ts';
import { defined } from '../../api/defined.ts';

/** A recovery brings a cluster to the addresses that its hosts have now (ADR 57). */

type Cluster = Pick<ClusterState, 'allocation' | 'desired' | 'machines'>;

/** The present addresses of Machines' hosts by the Machines' names, and the endpoint that a user has named. */
export type NewAddresses = { readonly addresses?: Readonly<Record<string, string>>; readonly endpoint?: EndpointChoice };

export function hasMoved({ addresses }: NewAddresses, { name, address }: Machine): boolean {
  return (addresses?.[name] ?? address) !== address;
}

/** Returns the endpoint that replaces the cluster's: the named one, or the new address of the control plane that served as endpoint. */
export function findNewEndpoint({ allocation, machines }: Cluster, { addresses, endpoint }: NewAddresses): NamedEndpoint | undefined {
  if (allocation?.apiServerHost === undefined) return undefined;
  const old = endpointOf(allocation);
  const serving = controlPlanesOf(machines).find(({ address }) => address === old.host);
  const { host = addresses?.[serving?.name ?? ''] ?? old.host, port = old.port } = endpoint ?? {};
  return host === old.host && port === old.port ? undefined : { ...old, host, port };
}

/** Returns why a recovery cannot give the cluster this endpoint. */
export function whyNoNewEndpoint({ allocation, desired }: Cluster, { host, port }: EndpointChoice): string | undefined {
  const old = desired.endpoint;
  if (allocation?.apiServerHost === undefined || old?.ordered !== undefined) {
    return 'Slipway or a provisioner chooses the endpoint of this cluster';
  }
  if (old === undefined) return "the cluster's endpoint is its control plane's address, and follows that by itself";
  if (desired.controlPlane.bootstrap.files.some(({ path }) => path.includes('kube-vip'))) {
    return `kube-vip's files hold the endpoint. Make a new cluster, which gets them rewritten: slipway recover cluster/NEW --from cluster/${desired.name}`;
  }
  if (!isServedBySlipway(endpointOf(allocation))) return undefined;
  if (!/^[\d.]+$/.test(host)) return `${host} is no IPv4 address, and hosts cannot hold a name`;
  return (port ?? old.port) === old.port ? undefined : `the port stays ${old.port}; change it afterwards in the manifest`;
}

/** Gives the cluster another endpoint. A former virtual address on its control planes is closed once the API answers. */
export function atNewEndpoint<State extends Cluster>(state: State, endpoint: NamedEndpoint | undefined): State {
  const { allocation, desired } = state;
  if (allocation === undefined || endpoint === undefined) return state;
  const old = endpointOf(allocation);
  const formerEndpoints = [...(allocation.formerEndpoints ?? []), { host: old.host, port: old.port }].filter(
    (each) => describeAddress(each) !== describeAddress(endpoint),
  );
  const move = old.onControlPlanes && { others: [...(allocation.move?.others ?? []), old] };
  return {
    ...state,
    allocation: atEndpoint({ ...allocation, formerEndpoints, ...defined({ move }) }, endpoint),
    desired: desired.endpoint === undefined ? desired : { ...desired, endpoint },
  };
}

export function describeNewEndpoint({ desired }: Cluster, endpoint: NamedEndpoint): string {
  const inManifest = desired.endpoint === undefined ? '' : 'write it into your manifest, and ';
  return `the endpoint becomes ${describeAddress(endpoint)}: ${inManifest}get new kubeconfigs with slipway get kubeconfig ${desired.name}`;
}
