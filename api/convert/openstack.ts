import { DEFAULT_HOST } from '../defaults.ts';
import { defined } from '../defined.ts';
import type { DesiredEndpoint } from '../desired-cluster.ts';
import { withoutEmpty } from '../generate/without-empty.ts';
import type { ProvisionedPool, Provisioner } from '../host-pool.ts';
import { CLOUDS_SECRET, OPENSTACK_PROGRAM, OPENSTACK_VARIABLES, explainNoBastion } from '../openstack-parameters.ts';
import { ORDERED_LOAD_BALANCERS } from '../own-endpoint.ts';
import { nameOpenStackPool } from '../provider-name.ts';
import { findManifest } from '../read/find-manifest.ts';
import { findOpenStackHost } from '../read/kube-vip.ts';
import { readSecretText } from '../read/provided-data.ts';
import { findResource, type Resource } from '../read/read-resources.ts';
import type { Manifests } from '../schema/manifests.ts';

/** Returns the name of the host pool that supplies the Machines of a cluster on OpenStack. */
export const findOpenStackPool = (resources: readonly Resource[]): string =>
  nameOpenStackPool(findManifest(resources, 'Cluster').metadata.name);

/**
 * Adds the host pool that an OpenStackCluster implies. It is merged with an SSHHostPool of the same name, if there is one; the
 * OpenStackCluster's settings win.
 */
export const withOpenStackPool = (
  resources: readonly Resource[],
  pools: readonly ProvisionedPool[],
  withDefaults: (given: { readonly command: string; readonly idleTimeout: string }) => Provisioner,
): readonly ProvisionedPool[] => {
  const spec = findResource(resources, 'OpenStackCluster')?.manifest?.spec;
  if (spec === undefined) return pools;
  const { name, cloudName, region } = spec.identityRef;
  const secret = findManifest(resources, 'Secret', name);
  const template = findManifest(resources, 'KubeadmControlPlane').spec.machineTemplate.infrastructureRef.name;
  const { flavor, image, rootVolume } = findManifest(resources, 'OpenStackMachineTemplate', template).spec.template.spec.parameters;
  const env: Provisioner['env'] = [
    { name: OPENSTACK_VARIABLES.clouds, value: readSecretText(secret, CLOUDS_SECRET.clouds), isSecret: true },
    { name: OPENSTACK_VARIABLES.authority, value: readSecretText(secret, CLOUDS_SECRET.authority) },
    { name: 'OS_CLOUD', value: cloudName },
    { name: 'OS_REGION_NAME', value: region ?? '' },
  ];
  const poolName = findOpenStackPool(resources);
  // The idle timeout is 0, so that an OpenStack server is deleted together with its Machine, as in Cluster API.
  const usual = { name: poolName, ...DEFAULT_HOST, provisioner: withDefaults({ command: OPENSTACK_PROGRAM, idleTimeout: '0s' }) };
  const pool: ProvisionedPool = pools.find((one) => one.name === poolName) ?? usual;
  const bastion = spec.bastion && {
    ...withoutEmpty(spec.bastion.flavor === undefined ? { flavor, image, rootVolume } : { image }),
    ...spec.bastion,
  };
  const provisioner = {
    ...pool.provisioner,
    ...(explainNoBastion(pool) === undefined && defined({ bastion })),
    env: [...pool.provisioner.env, ...env.filter(({ value }) => value.trim() !== '')],
    parameters: { loadBalancer: withoutEmpty({ flavor, image, rootVolume }), ...pool.provisioner.parameters, ...spec.parameters },
  };
  return [...pools.filter((one) => one !== pool), { ...pool, provisioner }];
};

/** Returns the endpoint of an OpenStackCluster. Slipway runs a load balancer unless the manifest names an endpoint that the user serves. */
export const convertOpenStackEndpoint = (
  resources: readonly Resource[],
  { host, port, hasLoadBalancer }: Manifests['OpenStackCluster']['spec'],
  apiServerPort: number,
): DesiredEndpoint => {
  const usersHost = findOpenStackHost(resources);
  const ordered = { pool: findOpenStackPool(resources), replicas: hasLoadBalancer ? ORDERED_LOAD_BALANCERS : 1 };
  return {
    port: port ?? apiServerPort,
    ...(usersHost === undefined ? { ...defined({ host: host?.toLowerCase() }), ordered } : { host: usersHost }),
  };
};
