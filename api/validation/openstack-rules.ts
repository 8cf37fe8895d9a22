import { CLOUDS_SECRET, DEFAULT_OPENSTACK_CIDR, nameOpenStackPool } from '../openstack-parameters.ts';
import { readCloud } from '../read/clouds-yaml.ts';
import { argumentsAt, problemAt, valueAt, type Path } from '../read/manifest-document.ts';
import type { ManifestProblem } from '../read/manifest-problem.ts';
import { decodeText, readSecretData } from '../read/provided-data.ts';
import { ofKind, type Resource } from '../read/read-resources.ts';
import { CONFIG_PATHS } from '../read/secret-sources.ts';
import { checkKubeletArgument, CLOUD_ARGUMENTS } from './arguments.ts';
import { placeOf } from './provided-rules.ts';
import { notUsed } from './warning.ts';

const TEMPLATE: Path = ['spec', 'template', 'spec'];

/** Checks the Secret with clouds.yaml, and that each OpenStackMachineTemplate has what a server needs. */
export const checkOpenStack = (resources: readonly Resource[]): readonly ManifestProblem[] => {
  const [cluster] = ofKind(resources, 'OpenStackCluster');
  if (cluster === undefined) {
    return listCloudArguments(resources).flatMap(({ document, name, value, path }) => {
      const wrong = checkKubeletArgument(name)(value);
      return wrong === undefined ? [] : [problemAt(document, path, wrong)];
    });
  }
  if (cluster.manifest === undefined) return [];
  const { identityRef } = cluster.manifest.spec;
  const poolName = nameOpenStackPool(ofKind(resources, 'Cluster')[0]?.name ?? '');
  const pool = ofKind(resources, 'SSHHostPool').find(({ name }) => name === poolName);
  const isInPool = (field: string): boolean =>
    pool !== undefined && valueAt(pool.document, ['spec', 'provisioner', 'parameters', field]) !== undefined;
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
    ...ofKind(resources, 'OpenStackMachineTemplate').flatMap(({ document, manifest }) => {
      if (manifest === undefined) return [];
      const { parameters, identityRef: own = identityRef } = manifest.spec.template.spec;
      const missing = (['flavor', 'image'] as const)
        .filter((field) => parameters[field] === undefined && !isInPool(field))
        .map((field) =>
          problemAt(document, [...TEMPLATE, field], {
            reason: 'Required value',
            message: 'is missing',
            expected: `name it here, or in the parameters of an SSHHostPool called "${poolName}"`,
          }),
        );
      if (
        own.name === identityRef.name &&
        own.cloudName === identityRef.cloudName &&
        (own.region || identityRef.region) === identityRef.region
      ) {
        return missing;
      }
      const message = "differs from the OpenStackCluster's; all machines of a cluster are in one project and region";
      return [
        ...missing,
        problemAt(document, [...TEMPLATE, 'identityRef'], { reason: 'Unsupported value', message, expected: 'leave it out' }),
      ];
    }),
  ];
};

const checkSecret = (secret: Resource<'Secret'>, cloudName: string): readonly ManifestProblem[] => {
  if (secret.manifest === undefined) return [];
  const bytes = readSecretData(secret.manifest).get(CLOUDS_SECRET.clouds);
  const wrong =
    bytes === undefined
      ? ({ reason: 'Required value', message: 'is missing', expected: "write OpenStack's clouds.yaml into it" } as const)
      : readCloud(decodeText(bytes) ?? '', cloudName).wrong;
  return wrong === undefined ? [] : [problemAt(secret.document, placeOf(secret, CLOUDS_SECRET.clouds), wrong)];
};

/** Returns the kubelet's arguments for a cloud controller manager, which Cluster API's templates for OpenStack set. */
const listCloudArguments = (resources: readonly Resource[]) =>
  resources.flatMap(({ kind, document }) => {
    const config = CONFIG_PATHS[kind];
    return (config === undefined ? [] : ['initConfiguration', 'joinConfiguration'])
      .flatMap((command) => argumentsAt(document, [...(config ?? []), command, 'nodeRegistration', 'kubeletExtraArgs']))
      .filter(({ name }) => CLOUD_ARGUMENTS.includes(name))
      .map((argument) => ({ document, ...argument }));
  });

/** Returns a warning for each field of a manifest for OpenStack that has no effect. */
export const findOpenStackWarnings = (resources: readonly Resource[]): readonly ManifestProblem[] => [
  ...ofKind(resources, 'OpenStackCluster').flatMap(({ document, manifest }) =>
    (manifest?.spec.warnings ?? []).map(({ path, wrong }) => problemAt(document, path, wrong)),
  ),
  ...ofKind(resources, 'OpenStackMachineTemplate').flatMap(({ document, manifest }) =>
    (manifest?.spec.template.spec.warnings ?? []).map(({ path, wrong }) => problemAt(document, path, wrong)),
  ),
  ...listCloudArguments(resources).map(({ document, path }) =>
    problemAt(document, path, notUsed('Slipway sets up each Node itself, so Nodes do not wait for a cloud controller manager')),
  ),
];

/** Returns the first address of the subnet that Slipway makes for an OpenStackCluster, if it makes one. */
export const listManagedAddresses = (resources: readonly Resource[]): readonly string[] =>
  ofKind(resources, 'OpenStackCluster').flatMap(({ manifest }) => {
    if (manifest === undefined) return [];
    const { network, subnet, cidr = DEFAULT_OPENSTACK_CIDR } = manifest.spec.parameters;
    return (network ?? subnet) === undefined ? [cidr.replace(/\/\d+$/, '')] : [];
  });
