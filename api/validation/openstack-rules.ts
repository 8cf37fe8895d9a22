import { explainNoBastion, CLOUDS_SECRET, DEFAULT_OPENSTACK_CIDR } from '../openstack-parameters.ts';
import { nameOpenStackPool } from '../provider-name.ts';
import { readCloud } from '../read/clouds-yaml.ts';
import { readEmbeddedYaml } from '../read/embedded-yaml.ts';
import { findOpenStackHost } from '../read/kube-vip.ts';
import { itemsAt, problemAt, problemsAt, textAt, valueAt, type Path } from '../read/manifest-document.ts';
import type { ManifestProblem } from '../read/manifest-problem.ts';
import { readSecretData, readSecretText } from '../read/provided-data.ts';
import { findResource, ofKind, type Resource } from '../read/read-resources.ts';
import { SAME_TEMPLATE } from '../schema/openstack-machine.ts';
import { placeOf } from './provided-rules.ts';
import { notUsed, onlyErrors, onlyWarnings } from './warning.ts';
import { missing, type Wrong } from './wrong.ts';

const TEMPLATE: Path = ['spec', 'template', 'spec'];

const OTHER_CLOUD: Wrong = {
  reason: 'Unsupported value',
  message: "differs from the OpenStackCluster's; all machines of a cluster are in one project and region",
  expected: 'leave it out',
};

/** Checks the Secret with clouds.yaml, and that each OpenStackMachineTemplate has what a server needs. */
export const checkOpenStack = (resources: readonly Resource[]): readonly ManifestProblem[] => {
  const cluster = findResource(resources, 'OpenStackCluster');
  if (cluster?.manifest === undefined) return [];
  const { identityRef } = cluster.manifest.spec;
  const poolName = nameOpenStackPool(findResource(resources, 'Cluster')?.name ?? '');
  const pool = findResource(resources, 'SSHHostPool', poolName);
  const isInPool = (field: string): boolean => valueAt(pool?.document, ['spec', 'provisioner', 'parameters', field]) !== undefined;
  const needsProvisioner = {
    reason: 'Required value',
    message: 'is missing: the OpenStackCluster uses this pool',
    expected: 'add it, or rename the pool',
  } as const;
  return [
    ...(pool?.manifest !== undefined && pool.manifest.spec.provisioner === undefined
      ? [problemAt(pool.document, ['spec', 'provisioner'], needsProvisioner)]
      : []),
    ...ofKind(resources, 'Secret')
      .filter(({ name }) => name === identityRef.name)
      .flatMap((secret) => checkSecret(secret, identityRef.cloudName)),
    ...onlyErrors(judgeFixedAddresses(resources)),
    ...ofKind(resources, 'OpenStackMachineTemplate').flatMap(({ document, manifest }) => {
      if (manifest === undefined) return [];
      const { parameters, identityRef: own = identityRef } = manifest.spec.template.spec;
      const lacking = (['flavor', 'image'] as const).filter((field) => parameters[field] === undefined && !isInPool(field));
      const unnamed = missing(`name it here, or in the parameters of an SSHHostPool called "${poolName}"`);
      const { name, cloudName, region } = identityRef;
      const isSameCloud = own.name === name && own.cloudName === cloudName && (own.region || region) === region;
      return [
        ...lacking.map((field) => problemAt(document, [...TEMPLATE, field], unnamed)),
        ...problemsAt(document, [...TEMPLATE, 'identityRef'], isSameCloud ? undefined : OTHER_CLOUD),
      ];
    }),
  ];
};

/** Without a load balancer, Cluster API needs the endpoint's fixed address on the control plane's port. Here the endpoint's server holds it. */
const judgeFixedAddresses = (resources: readonly Resource[]): readonly ManifestProblem[] => {
  const { endpointFixedIP } = findResource(resources, 'OpenStackCluster')?.manifest?.spec.parameters ?? {};
  const ofControlPlane = findResource(resources, 'KubeadmControlPlane')?.manifest?.spec.machineTemplate.infrastructureRef.name;
  return ofKind(resources, 'OpenStackMachineTemplate').flatMap(({ name, document }) =>
    itemsAt(document, [...TEMPLATE, 'ports']).flatMap((_port, index) => {
      const path = [...TEMPLATE, 'ports', index, 'fixedIPs', 0, 'ipAddress'];
      const address = textAt(document, path);
      if (!address) return [];
      const isEndpoint = name === ofControlPlane && address === endpointFixedIP && findOpenStackHost(resources) === undefined;
      const wrong: Wrong = isEndpoint
        ? notUsed("the endpoint's own server holds this address, so that control planes can be replaced")
        : { reason: 'Forbidden', message: SAME_TEMPLATE, expected: 'leave it out' };
      return [problemAt(document, path, wrong)];
    }),
  );
};

const checkSecret = (secret: Resource<'Secret'>, cloudName: string): readonly ManifestProblem[] => {
  if (secret.manifest === undefined) return [];
  const key = CLOUDS_SECRET.clouds;
  const wrong = readSecretData(secret.manifest).has(key)
    ? readCloud(readSecretText(secret.manifest, key), cloudName).wrong
    : missing("write OpenStack's clouds.yaml into it");
  return problemsAt(secret.document, placeOf(secret, key), wrong);
};

/** Returns the slips of a clouds.yaml that Slipway can read anyway, such as a repeated key. */
const findCloudsWarnings = (resources: readonly Resource[]): readonly ManifestProblem[] => {
  const name = findResource(resources, 'OpenStackCluster')?.manifest?.spec.identityRef.name;
  const secret = ofKind(resources, 'Secret').find((one) => one.name === name);
  if (secret?.manifest === undefined) return [];
  const { error, warnings } = readEmbeddedYaml(readSecretText(secret.manifest, CLOUDS_SECRET.clouds));
  return [error, ...warnings].flatMap((wrong) => problemsAt(secret.document, placeOf(secret, CLOUDS_SECRET.clouds), wrong));
};

const findBastionWarnings = (resources: readonly Resource[]): readonly ManifestProblem[] => {
  const cluster = findResource(resources, 'OpenStackCluster');
  const pool = findResource(resources, 'SSHHostPool', nameOpenStackPool(findResource(resources, 'Cluster')?.name ?? ''));
  const why = pool?.manifest && explainNoBastion(pool.manifest.spec);
  if (cluster?.manifest?.spec.bastion === undefined || why === undefined) return [];
  return [problemAt(cluster.document, ['spec', 'bastion'], notUsed(`pool ${pool?.name} ${why}, so Slipway makes no bastion`))];
};

/** Returns a warning for each field of a manifest for OpenStack that has no effect. */
export const findOpenStackWarnings = (resources: readonly Resource[]): readonly ManifestProblem[] => [
  ...ofKind(resources, 'OpenStackCluster').flatMap(({ document, manifest }) =>
    (manifest?.spec.warnings ?? []).map(({ path, wrong }) => problemAt(document, path, wrong)),
  ),
  ...ofKind(resources, 'OpenStackMachineTemplate').flatMap(({ document, manifest }) =>
    (manifest?.spec.template.spec.warnings ?? []).map(({ path, wrong }) => problemAt(document, path, wrong)),
  ),
  ...findBastionWarnings(resources),
  ...findCloudsWarnings(resources),
  ...onlyWarnings(judgeFixedAddresses(resources)),
];

/** Returns the first address of the subnet that Slipway makes for an OpenStackCluster, if it makes one. */
export const listManagedAddresses = (resources: readonly Resource[]): readonly string[] =>
  ofKind(resources, 'OpenStackCluster').flatMap(({ manifest }) => {
    if (manifest === undefined) return [];
    const { network, subnet, cidr = DEFAULT_OPENSTACK_CIDR } = manifest.spec.parameters;
    return (network ?? subnet) === undefined ? [cidr.replace(/\/\d+$/, '')] : [];
  });
