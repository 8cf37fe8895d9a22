import { AFTER_CHARTS_ANNOTATION } from '../helm-release.ts';
import { selects } from '../label-selector.ts';
import { bringsNetwork, readObjects } from '../delivered-objects.ts';
import type { DeliveredResource, DesiredCluster, ProvidedKeyPair, ProvidedPki, ResourceSet } from '../desired-cluster.ts';
import { NETWORK_ADDON_ANNOTATION } from '../network-addon.ts';
import { PKI_PURPOSES } from '../pki-purposes.ts';
import { listTexts, readSecretText } from '../read/provided-data.ts';
import { CERTIFICATE_KEY, PRIVATE_KEY_KEY } from '../read/provided-pki.ts';
import { AUTHORITY_DAYS } from '../defaults.ts';
import { numberAt } from '../read/manifest-document.ts';
import { CA_VALIDITY } from '../validation/certificate-rules.ts';
import { findResource, ofKind, type Resource } from '../read/read-resources.ts';
import { labelsOfCluster } from '../machine-labels.ts';
import type { Manifests } from '../schema/manifests.ts';
import { unless, withoutEmpty } from '../generate/without-empty.ts';
import { findManifest } from '../read/find-manifest.ts';
import { defined } from '../defined.ts';
import { convertHelmReleases } from './helm-releases.ts';

/**
 * Reads a manifest's ClusterResourceSets, Helm releases, choice of network add-on and certificates. Unset fields are omitted, so that the result compares
 * equal to a cluster that was stored without them.
 */
export const convertProvided = (
  resources: readonly Resource[],
  { metadata }: Manifests['Cluster'],
): Pick<DesiredCluster, 'resourceSets' | 'helmReleases' | 'networkAddon' | 'pki'> => {
  const resourceSets = convertSets(resources, labelsOfCluster(metadata));
  const helmReleases = convertHelmReleases(resources, labelsOfCluster(metadata));
  const pki = convertPki(resources, metadata.name);
  const chosen = metadata.annotations?.[NETWORK_ADDON_ANNOTATION];
  const hasNetwork = resourceSets.some(deliversNetwork) || helmReleases.some(({ network }) => network);
  const isProvided = chosen === undefined ? hasNetwork : chosen === 'provided';
  return {
    ...withoutEmpty({ resourceSets, helmReleases }),
    ...(isProvided ? { networkAddon: 'provided' as const } : {}),
    ...withoutEmpty({ pki }),
  };
};

const convertSets = (resources: readonly Resource[], labels: Readonly<Record<string, string>>): readonly ResourceSet[] =>
  ofKind(resources, 'ClusterResourceSet')
    .flatMap(({ manifest }) => (manifest !== undefined && selects(manifest.spec.clusterSelector, labels) ? [manifest] : []))
    .map(({ metadata, spec }): ResourceSet => ({
      name: metadata.name,
      strategy: spec.strategy === 'Reconcile' ? 'Reconcile' : 'ApplyOnce',
      resources: (spec.resources ?? []).map(({ kind, name }) => convertResource(resources, kind, name)),
      ...(metadata.annotations?.[AFTER_CHARTS_ANNOTATION] === 'true' && { afterCharts: true }),
    }))
    .toSorted((a, b) => (a.name < b.name ? -1 : 1));

const convertResource = (resources: readonly Resource[], kind: DeliveredResource['kind'], name: string): DeliveredResource => {
  const texts = listTexts(findManifest(resources, kind, name)).map(([, text]) => text.trimEnd());
  return { kind, name, content: { plain: texts.join('\n---\n') } };
};

const deliversNetwork = (set: ResourceSet): boolean =>
  set.resources.some(({ content }) => 'plain' in content && (readObjects(content.plain) ?? []).some(bringsNetwork));

const convertPki = (resources: readonly Resource[], cluster: string): ProvidedPki => ({
  ...defined({
    validityDays: unless<number>(AUTHORITY_DAYS, numberAt(findResource(resources, 'KubeadmControlPlane')?.document, CA_VALIDITY)),
  }),
  ...Object.fromEntries(
    PKI_PURPOSES.flatMap((purpose): readonly (readonly [string, ProvidedKeyPair])[] => {
      const secret = findResource(resources, 'Secret', `${cluster}-${purpose}`)?.manifest;
      if (secret === undefined) return [];
      const read = (key: string) => ({ plain: readSecretText(secret, key) });
      return [[purpose, { certificate: read(CERTIFICATE_KEY), privateKey: read(PRIVATE_KEY_KEY) }]];
    }),
  ),
});
