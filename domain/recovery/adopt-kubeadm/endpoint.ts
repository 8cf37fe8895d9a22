import { isMap } from '../../../api/read/manifest-document.ts';
import type { HostAndPort } from '../../network/reach.ts';
import { examined, type KubeadmCluster, type KubeadmFacts, type KubeadmHost } from './facts.ts';

type Seen = Pick<KubeadmFacts, 'hosts'> & { readonly cluster: KubeadmCluster };

const usualPort = 6443;

/**
 * Returns the address at which the cluster's Machines reach its API. Undefined: none is configured, and there is not
 * exactly one control plane.
 */
export function endpointOf(seen: Seen): HostAndPort | undefined {
  return ownEndpoint(seen) ?? soleControlPlane(seen);
}

/** Returns kubeadm's controlPlaneEndpoint: a host name or an address, with or without a port. */
function ownEndpoint(seen: Seen): HostAndPort | undefined {
  const { controlPlaneEndpoint: text } = seen.cluster.configuration;
  if (typeof text !== 'string' || text === '') return undefined;
  const [, host = text, port] = /^(.*?)(?::(\d+))?$/.exec(text) ?? [];
  return { host, port: port === undefined ? apiServerPort(seen.hosts) : Number(port) };
}

function soleControlPlane({ cluster, hosts }: Seen): HostAndPort | undefined {
  const [only, ...others] = cluster.nodes.filter(({ isControlPlane }) => isControlPlane);
  return only?.address === undefined || others.length > 0 ? undefined : { host: only.address, port: apiServerPort(hosts) };
}

/** Returns the port that the API servers listen on. */
export function apiServerPort(hosts: readonly KubeadmHost[]): number {
  const ports = examined(hosts).flatMap(({ controlPlane }) => controlPlane?.flags['kube-apiserver']?.['secure-port'] ?? []);
  return Number(ports[0] ?? usualPort);
}

/** Returns a section of kubeadm's configuration, or {} if it is missing. */
export function partOf(configuration: Readonly<Record<string, unknown>>, name: string): Readonly<Record<string, unknown>> {
  const part = configuration[name];
  return isMap(part) ? part : {};
}
