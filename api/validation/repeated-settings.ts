import { DEFAULT_NETWORK } from '../defaults.ts';
import { numberAt, problemAt, problemsAt, textAt, valueAt, type ManifestDocument, type Path } from '../read/manifest-document.ts';
import type { ManifestProblem } from '../read/manifest-problem.ts';
import { findResource, ofKind, type Resource } from '../read/read-resources.ts';
import { readEndpoint } from './endpoint-rules.ts';
import type { Wrong } from './wrong.ts';

const CONFIG: Path = ['spec', 'kubeadmConfigSpec'];
const ENDPOINT: Path = [...CONFIG, 'clusterConfiguration', 'controlPlaneEndpoint'];
const NETWORK: Path = ['spec', 'clusterNetwork'];

/** A field of kubeadm's configuration, the value that it must have, and where that value is set. */
type Setting = readonly [field: string, right: unknown, source: string];

/** Lists the fields of kubeadm's configuration that repeat values of the Cluster or the KubeadmControlPlane. */
const listSettings = (cluster: ManifestDocument, controlPlane: ManifestDocument): readonly Setting[] => {
  const read = (...path: Path): unknown => valueAt(cluster, [...NETWORK, ...path]);
  const { serviceCIDR, podCIDR, serviceDomain, apiServerPort } = DEFAULT_NETWORK;
  const port = [read('apiServerPort') ?? apiServerPort, "the Cluster's apiServerPort"] as const;
  return [
    ['clusterConfiguration.networking.serviceSubnet', read('services', 'cidrBlocks', 0) ?? serviceCIDR, "the Cluster's services"],
    ['clusterConfiguration.networking.podSubnet', read('pods', 'cidrBlocks', 0) ?? podCIDR, "the Cluster's pods"],
    ['clusterConfiguration.networking.dnsDomain', read('serviceDomain') ?? serviceDomain, "the Cluster's serviceDomain"],
    ['clusterConfiguration.kubernetesVersion', textAt(controlPlane, ['spec', 'version']), 'spec.version'],
    ['clusterConfiguration.clusterName', textAt(cluster, ['metadata', 'name']), "the Cluster's name"],
    ['initConfiguration.localAPIEndpoint.bindPort', ...port],
    ['joinConfiguration.controlPlane.localAPIEndpoint.bindPort', ...port],
  ];
};

/**
 * Checks that kubeadm settings such as podSubnet agree with the Cluster and the KubeadmControlPlane. Such duplicates are allowed, because
 * manifests exported from Cluster API contain them.
 */
export const checkRepeatedSettings = (resources: readonly Resource[]): readonly ManifestProblem[] => {
  const cluster = findResource(resources, 'Cluster');
  if (cluster === undefined) return [];
  return ofKind(resources, 'KubeadmControlPlane').flatMap(({ document }) => [
    ...problemsAt(document, ENDPOINT, checkEndpoint(resources, textAt(document, ENDPOINT) ?? '')),
    ...listSettings(cluster.document, document).flatMap(([field, right, source]) => {
      const path = [...CONFIG, ...field.split('.')];
      const value = valueAt(document, path);
      if (value === undefined || value === null || value === '' || value === 0 || value === right) return [];
      const expected = right === undefined ? 'leave it out' : `leave it out, use ${JSON.stringify(right)}, or change ${source}`;
      return [problemAt(document, path, { message: `differs from ${source}`, expected })];
    }),
  ]);
};

/** Checks kubeadm's controlPlaneEndpoint, "host" or "host:port", against the endpoint that the manifest chooses. */
const checkEndpoint = (resources: readonly Resource[], written: string): Wrong | undefined => {
  if (written === '') return undefined;
  const kind = (findResource(resources, 'SSHCluster') ?? findResource(resources, 'OpenStackCluster'))?.kind;
  if (kind === undefined) return { reason: 'Forbidden', message: "Slipway sets the cluster's endpoint itself", expected: 'leave it out' };
  const usualPort = numberAt(findResource(resources, 'Cluster')?.document, [...NETWORK, 'apiServerPort']) ?? DEFAULT_NETWORK.apiServerPort;
  const { host, port = usualPort } = readEndpoint(resources);
  const endpoint = written.includes(':') ? written : `${written}:${usualPort}`;
  if (host !== undefined && endpoint === `${host}:${port}`) return undefined;
  return {
    message: `differs from the controlPlaneEndpoint of the ${kind}`,
    expected: `move it to spec.controlPlaneEndpoint of the ${kind}, as host and port`,
  };
};
