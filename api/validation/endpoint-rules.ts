import { DEFAULT_NETWORK, DEFAULT_REPLICAS } from '../defaults.ts';
import { INFRASTRUCTURE_CLUSTERS } from '../kinds.ts';
import { numberAt, problemAt, problemsAt, textAt, valueAt, type Path } from '../read/manifest-document.ts';
import type { ManifestProblem } from '../read/manifest-problem.ts';
import { FAILS_WITH_MACHINE } from '../own-endpoint.ts';
import { findResource, ofKind, type Resource } from '../read/read-resources.ts';
import { isUnset } from '../schema/fields.ts';
import { checkSharedAddress } from './hosts.ts';
import { notUsed, onlyErrors, onlyWarnings } from './warning.ts';

const ENDPOINT: Path = ['spec', 'controlPlaneEndpoint'];
const HOST: Path = [...ENDPOINT, 'host'];

/** Returns the host and port that the Cluster, or else its SSHCluster or OpenStackCluster, gives the endpoint. */
export const readEndpoint = (resources: readonly Resource[]): { readonly host: string | undefined; readonly port: number | undefined } => {
  const [ofCluster, own] = [findResource(resources, 'Cluster')?.manifest?.spec.controlPlaneEndpoint, readOwnEndpoint(resources)];
  return { host: ofCluster?.host ?? own?.host, port: ofCluster?.port ?? own?.port };
};

const readOwnEndpoint = (resources: readonly Resource[]) =>
  findResource(resources, 'SSHCluster')?.manifest?.spec?.controlPlaneEndpoint ??
  findResource(resources, 'OpenStackCluster')?.manifest?.spec;

/** Returns the SSHClusters for which the manifest chooses no endpoint. */
const listWithoutEndpoint = (resources: readonly Resource[]): readonly Resource[] =>
  ofKind(resources, 'SSHCluster').filter(({ document }) =>
    [
      valueAt(findResource(resources, 'Cluster')?.document, ENDPOINT),
      valueAt(document, ENDPOINT),
      valueAt(document, ['spec', 'loadBalancer']),
    ].every(isUnset),
  );

export const checkEndpoint = (resources: readonly Resource[]): readonly ManifestProblem[] => [
  ...checkEndpointOfCluster(resources),
  ...onlyErrors(judgeDockerEndpoints(resources)),
  ...checkAddressOfLoadBalancer(resources),
  ...checkPortOnControlPlanes(resources),
  ...requireEndpoint(resources),
];

/** Checks the Cluster's endpoint against that of its SSHCluster or OpenStackCluster. */
const checkEndpointOfCluster = (resources: readonly Resource[]): readonly ManifestProblem[] => {
  const cluster = findResource(resources, 'Cluster');
  const kind = resources.find((resource) => INFRASTRUCTURE_CLUSTERS.some((one) => one === resource.kind))?.kind;
  if (cluster === undefined) return [];
  const [written, own] = [cluster.manifest?.spec.controlPlaneEndpoint, readOwnEndpoint(resources)];
  return (['host', 'port'] as const).flatMap((field) => {
    const [here, there] = [written?.[field], own?.[field]];
    if (here === undefined || there === undefined || String(here).toLowerCase() === String(there).toLowerCase()) return [];
    const wrong = { message: `differs from the endpoint's ${field} in the ${kind}, ${there}`, expected: 'keep one of them' };
    return [problemAt(cluster.document, [...ENDPOINT, field], wrong)];
  });
};

/**
 * Judges an endpoint that is written for a cluster in Docker. Cluster API would send all clients to it, and Slipway can only send them to
 * its own load balancer. In Cluster API that is the container CLUSTER-lb, with an address from Docker's default range.
 */
const judgeDockerEndpoints = (resources: readonly Resource[]): readonly ManifestProblem[] => {
  const cluster = findResource(resources, 'Cluster');
  const infrastructure = findResource(resources, 'DockerCluster') ?? findResource(resources, 'DevCluster');
  if (cluster === undefined || infrastructure === undefined) return [];
  const apiServerPort = numberAt(cluster.document, ['spec', 'clusterNetwork', 'apiServerPort']) ?? DEFAULT_NETWORK.apiServerPort;
  const message = `with a ${infrastructure.kind}, Slipway sets the cluster's endpoint itself, to its own load balancer`;
  return [cluster, infrastructure].flatMap(({ document }) => {
    const [host = '', port = 0] = [textAt(document, HOST), numberAt(document, [...ENDPOINT, 'port'])];
    const isAddress = /^172\.(1[6-9]|2\d|3[01])\.\d+\.\d+$/.test(host);
    const isOwn = (isAddress || ['', `${cluster.name}-lb`].includes(host)) && [0, apiServerPort].includes(port);
    if (!isOwn) return [problemAt(document, ENDPOINT, { reason: 'Forbidden', message, expected: 'leave it out' })];
    return isAddress ? [problemAt(document, ENDPOINT, notUsed(`${message}, which gets another address`))] : [];
  });
};

export const findUnusedEndpoints = (resources: readonly Resource[]): readonly ManifestProblem[] =>
  onlyWarnings(judgeDockerEndpoints(resources));

/** Checks the address that the hosts of a loadBalancer share, in the object that sets it. */
const checkAddressOfLoadBalancer = (resources: readonly Resource[]): readonly ManifestProblem[] =>
  ofKind(resources, 'SSHCluster')
    .filter(({ manifest }) => manifest?.spec?.loadBalancer?.hosts !== undefined || manifest?.spec?.loadBalancer?.onControlPlanes === true)
    .flatMap(({ document }) => {
      const source = [document, findResource(resources, 'Cluster')?.document].find((one) => !isUnset(textAt(one, HOST))) ?? document;
      return problemsAt(source, HOST, checkSharedAddress(textAt(source, HOST) ?? ''));
    });

const checkPortOnControlPlanes = (resources: readonly Resource[]): readonly ManifestProblem[] => {
  const [cluster, hosts] = [findResource(resources, 'Cluster'), findResource(resources, 'SSHCluster')];
  const apiServerPort = numberAt(cluster?.document, ['spec', 'clusterNetwork', 'apiServerPort']) ?? DEFAULT_NETWORK.apiServerPort;
  const { port = apiServerPort } = readEndpoint(resources);
  if (hosts?.manifest?.spec?.loadBalancer?.onControlPlanes !== true || port === apiServerPort) return [];
  const wrong = {
    message: `the API servers listen on port ${apiServerPort}, but the endpoint has ${port}`,
    expected: "leave the endpoint's port out",
  };
  return [problemAt(hosts.document, ['spec', 'loadBalancer', 'onControlPlanes'], wrong)];
};

/**
 * Requires an API endpoint for a cluster on SSH hosts with several control-plane Machines. Without one, all clients would depend on a
 * single Machine's address, because Slipway runs a load balancer for SSH hosts only if the manifest asks for one.
 */
const requireEndpoint = (resources: readonly Resource[]): readonly ManifestProblem[] => {
  const replicas = numberAt(findResource(resources, 'KubeadmControlPlane')?.document, ['spec', 'replicas']) ?? DEFAULT_REPLICAS;
  if (replicas <= 1) return [];
  return listWithoutEndpoint(resources).map(({ document }) =>
    problemAt(document, ENDPOINT, {
      reason: 'Required value',
      message: `is missing: with ${replicas} control planes ${FAILS_WITH_MACHINE}`,
      expected:
        'write an unused address with loadBalancer.onControlPlanes: true, or host and port of your own load balancer; or use 1 control plane',
    }),
  );
};
