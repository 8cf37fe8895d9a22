import type { BootstrapSpec, DesiredCluster, ProvidedKeyPair, ResourceSet } from '../desired-cluster.ts';
import type { ClusterEgress, Registry } from '../cluster-egress.ts';
import type { SecretValue } from './secret-value.ts';
import type { HelmRelease } from '../helm-release.ts';
import { PKI_PURPOSES } from '../pki-purposes.ts';
import { defined } from '../defined.ts';

type Convert = (value: SecretValue, path: string) => SecretValue;

/** A secret and its path in a DesiredCluster, for example "controlPlane.bootstrap.files[0].content". */
export type FoundSecret = { readonly path: string; readonly value: SecretValue };

/**
 * Returns a copy of the cluster with each secret replaced by the result of `fn`. Paths contain names of
 * MachineDeployments instead of their positions: "machineDeployments[demo-md-0].bootstrap.preKubeadmCommands[0]". The
 * order of calls is always the same.
 */
export const mapSecrets = (cluster: DesiredCluster, fn: Convert): DesiredCluster => ({
  ...cluster,
  controlPlane: {
    ...cluster.controlPlane,
    bootstrap: mapBootstrap(cluster.controlPlane.bootstrap, 'controlPlane.bootstrap', fn),
  },
  machineDeployments: cluster.machineDeployments.map((deployment) => {
    const path = `machineDeployments[${deployment.name}].bootstrap`;
    return { ...deployment, bootstrap: mapBootstrap(deployment.bootstrap, path, fn) };
  }),
  ...(cluster.resourceSets === undefined ? {} : { resourceSets: cluster.resourceSets.map((set) => mapSet(set, fn)) }),
  ...defined({ helmReleases: cluster.helmReleases?.map((release) => mapRelease(release, fn)) }),
  ...defined({ egress: cluster.egress && mapEgress(cluster.egress, fn) }),
  ...(cluster.oidc?.clientSecret && { oidc: { ...cluster.oidc, clientSecret: fn(cluster.oidc.clientSecret, 'oidc.clientSecret') } }),
  ...(cluster.pki === undefined ? {} : { pki: mapPki(cluster.pki, fn) }),
  ...defined({ transitionVariables: cluster.transitionVariables && fn(cluster.transitionVariables, 'transitionVariables') }),
});

// The following functions are the only ones that know which fields of a cluster may hold a secret.
const mapSet = (set: ResourceSet, fn: Convert): ResourceSet => ({
  ...set,
  resources: set.resources.map((resource) => ({
    ...resource,
    content: fn(resource.content, `${RESOURCE_SETS}[${set.name}].${resource.kind}/${resource.name}`),
  })),
});

const mapRelease = (release: HelmRelease, fn: Convert): HelmRelease => {
  const { name, valuesTemplate, templateObjects, credentials, caCertificates, fetched } = release;
  const at = (field: string): string => `${HELM_RELEASES}[${name}].${field}`;
  return {
    ...release,
    ...defined({
      valuesTemplate: valuesTemplate && fn(valuesTemplate, at('valuesTemplate')),
      templateObjects: templateObjects && fn(templateObjects, at('templateObjects')),
      credentials: credentials && fn(credentials, at('credentials')),
      caCertificates: caCertificates && fn(caCertificates, at('caCertificates')),
      fetched: fetched && { ...fetched, archive: fn(fetched.archive, at('archive')) },
    }),
  };
};

const mapEgress = (egress: ClusterEgress, fn: Convert): ClusterEgress => {
  const mapBoth = <T extends Pick<Registry, 'credentials' | 'caCertificates'>>(holder: T, path: string): T => ({
    ...holder,
    ...defined({
      credentials: holder.credentials && fn(holder.credentials, `${path}.credentials`),
      caCertificates: holder.caCertificates && fn(holder.caCertificates, `${path}.caCertificates`),
    }),
  });
  return {
    ...mapBoth(egress, 'egress'),
    ...defined({ proxy: egress.proxy && mapBoth(egress.proxy, 'egress.proxy') }),
    registries: egress.registries.map((registry) => mapBoth(registry, `egress.registries[${registry.host}]`)),
  };
};

const RESOURCE_SETS = 'resourceSets';
const HELM_RELEASES = 'helmReleases';

/** Returns whether a secret belongs to an add-on. Such secrets are large and never appear in commands on a Machine. */
export const isDelivered = (path: string): boolean => [RESOURCE_SETS, HELM_RELEASES].some((list) => path.startsWith(`${list}[`));

const mapPki = (pki: NonNullable<DesiredCluster['pki']>, fn: Convert): NonNullable<DesiredCluster['pki']> => ({
  ...pki,
  ...Object.fromEntries(
    PKI_PURPOSES.flatMap((purpose): readonly (readonly [string, ProvidedKeyPair])[] => {
      const pair = pki[purpose];
      if (pair === undefined) return [];
      const at = (field: string): string => `pki.${purpose}.${field}`;
      return [[purpose, { certificate: fn(pair.certificate, at('certificate')), privateKey: fn(pair.privateKey, at('privateKey')) }]];
    }),
  ),
});

const mapBootstrap = (bootstrap: BootstrapSpec, path: string, fn: Convert): BootstrapSpec => ({
  ...bootstrap,
  files: bootstrap.files.map((file, index) => ({
    ...file,
    content: fn(file.content, `${path}.files[${index}].content`),
  })),
  users: bootstrap.users.map((user, index) =>
    user.passwd === undefined ? user : { ...user, passwd: fn(user.passwd, `${path}.users[${index}].passwd`) },
  ),
  preKubeadmCommands: bootstrap.preKubeadmCommands.map((command, index) => fn(command, `${path}.preKubeadmCommands[${index}]`)),
  postKubeadmCommands: bootstrap.postKubeadmCommands.map((command, index) => fn(command, `${path}.postKubeadmCommands[${index}]`)),
  ...defined({ bootCommands: bootstrap.bootCommands?.map((command, index) => fn(command, `${path}.bootCommands[${index}]`)) }),
});

/** Returns all secrets of a cluster with their paths, in the order in which {@link mapSecrets} visits them. */
export const collectSecrets = (cluster: DesiredCluster): readonly FoundSecret[] => {
  const found: FoundSecret[] = [];
  mapSecrets(cluster, (value, path) => {
    found.push({ path, value });
    return value;
  });
  return found;
};

/**
 * Replaces each secret of a cluster with the result of an asynchronous `fn`. The calls run one at a time, because `fn` may lock the store.
 */
export const mapSecretsAsync = async (
  cluster: DesiredCluster,
  fn: (value: SecretValue, path: string) => Promise<SecretValue>,
): Promise<DesiredCluster> => {
  const converted = new Map<string, SecretValue>();
  for (const { value, path } of collectSecrets(cluster)) converted.set(path, await fn(value, path));
  return mapSecrets(cluster, (value, path) => converted.get(path) ?? value);
};
