import { itemsAt, mapAt, problemAt, textAt, type ManifestDocument, type Path } from '../read/manifest-document.ts';
import type { ManifestProblem } from '../read/manifest-problem.ts';
import { PKI_PURPOSES } from '../pki-purposes.ts';
import { findResource, ofKind, type Resource } from '../read/read-resources.ts';
import { listKeyReferences, listSecretSources } from '../read/secret-sources.ts';
import { findNearest } from './suggestions.ts';
import { notFound } from './references.ts';

type Reference = { readonly document: ManifestDocument; readonly path: Path; readonly kind: 'ConfigMap' | 'Secret'; readonly name: string };

const RESOURCES: Path = ['spec', 'resources'];
const IDENTITY: Path = ['spec', 'identityRef', 'name'];
const OF_REPOSITORY: readonly Path[] = [
  ['spec', 'credentials', 'secret', 'name'],
  ['spec', 'tlsConfig', 'caSecret', 'name'],
];

/** Returns the references of a ClusterResourceSet to ConfigMaps and Secrets. */
export const listNamed = ({ document }: Resource): readonly Reference[] =>
  itemsAt(document, RESOURCES).flatMap((_entry, index): readonly Reference[] => {
    const { kind, name } = mapAt(document, [...RESOURCES, index]);
    if ((kind !== 'ConfigMap' && kind !== 'Secret') || typeof name !== 'string') return [];
    return [{ document, path: [...RESOURCES, index, 'name'], kind, name }];
  });

const toSecret = (document: ManifestDocument, path: Path): readonly Reference[] => {
  const name = textAt(document, path);
  return name === undefined ? [] : [{ document, path, kind: 'Secret', name }];
};

const listReferences = (resources: readonly Resource[]): readonly Reference[] => [
  ...ofKind(resources, 'ClusterResourceSet').flatMap(listNamed),
  ...listSecretSources(resources).flatMap(({ document, path }) => toSecret(document, [...path, 'name'])),
  ...listKeyReferences(resources).flatMap(({ document, path }) => toSecret(document, path)),
  ...ofKind(resources, 'OpenStackCluster').flatMap(({ document }) => toSecret(document, IDENTITY)),
  ...ofKind(resources, 'HelmChartProxy').flatMap(({ document }) => OF_REPOSITORY.flatMap((path) => toSecret(document, path))),
];

/**
 * Reports ConfigMaps and Secrets that are referenced but missing, or present but unused. Secrets with the cluster's certificates need no
 * reference. Call it only if all documents of the manifest could be read.
 * @param unusedTemplates templates that nothing refers to; their Secrets are reported neither as missing nor as unused
 */
export const checkProvidedReferences = (
  resources: readonly Resource[],
  unusedTemplates: readonly Resource[],
): readonly ManifestProblem[] => {
  const references = listReferences(resources);
  const namesOf = (kind: string): readonly string[] => resources.filter((resource) => resource.kind === kind).map(({ name }) => name);
  const dangling = references
    .filter(({ kind, name }) => !namesOf(kind).includes(name))
    .map(({ document, path, kind, name }) => problemAt(document, path, notFound(kind, findNearest(name, namesOf(kind)))));
  const used = new Set([...references, ...listReferences(unusedTemplates)].map(({ kind, name }) => `${kind}/${name}`));
  const certificates = new Set(namesOf('Cluster').flatMap((cluster) => PKI_PURPOSES.map((purpose) => `${cluster}-${purpose}`)));
  const unused = resources
    .filter(({ kind }) => kind === 'ConfigMap' || kind === 'Secret')
    .filter(({ kind, name }) => name !== '' && !used.has(`${kind}/${name}`) && !(kind === 'Secret' && certificates.has(name)))
    .map(({ kind, document }) =>
      problemAt(document, ['metadata', 'name'], {
        reason: 'Unused document',
        message: `nothing refers to this ${kind}`,
        expected:
          kind === 'ConfigMap'
            ? 'name it in a ClusterResourceSet, or remove it and apply it to the created cluster with kubectl'
            : "name it in a ClusterResourceSet, a HelmChartProxy, a contentFrom, a passwdFrom, an SSHHostPool or an OpenStackCluster, or remove it; a cluster's certificates are called CLUSTER-ca, -etcd, -proxy and -sa",
      }),
    );
  return [...dangling, ...unused];
};

/** Returns the Secrets that hold the cluster's certificates. They are recognised by their names, such as "demo-ca". */
export const findCertificateSecrets = (resources: readonly Resource[]) => {
  const cluster = findResource(resources, 'Cluster');
  if (cluster === undefined) return [];
  return PKI_PURPOSES.flatMap((purpose) =>
    ofKind(resources, 'Secret')
      .filter(({ name }) => name === `${cluster.name}-${purpose}`)
      .map((secret) => ({ purpose, secret })),
  );
};
