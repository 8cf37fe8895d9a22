/** Finds out which documents belong to which Cluster, so that each cluster is checked as if it were alone (ADR 41). */
import type { RenderTemplates } from '../go-template.ts';
import { selects } from '../label-selector.ts';
import { labelsOfCluster } from '../machine-labels.ts';
import { PKI_PURPOSES } from '../pki-purposes.ts';
import { labelSelector } from '../schema/label-selector.ts';
import { expandTopologies, kindOf } from '../topology/expand-topology.ts';
import { isMap, textAt, textsAt, valueAt, type ManifestDocument } from './manifest-document.ts';
import type { ReadDocuments } from './yaml-documents.ts';

type Documents = readonly ManifestDocument[];

const nameOf = (document: ManifestDocument): string => textAt(document, ['metadata', 'name']) ?? '';
export const labelsOf = (cluster: ManifestDocument) =>
  labelsOfCluster({ name: nameOf(cluster), labels: textsAt(cluster, ['metadata', 'labels']) });
const namespaceOf = (document: ManifestDocument): string | undefined => textAt(document, ['metadata', 'namespace']);
const keyOf = (document: ManifestDocument): string => `${kindOf(document)}/${nameOf(document)}`;

const selector = labelSelector();

/**
 * Returns one manifest for each Cluster, with its topology expanded. A document that belongs to none is added to the manifest of the
 * nearest Cluster, whose checks then warn of it or refuse it.
 */
export const splitClusters = async (documents: Documents, render: RenderTemplates): Promise<readonly ReadDocuments[]> => {
  const clusters = documents.filter((document) => kindOf(document) === 'Cluster');
  const named = Map.groupBy(documents, keyOf);
  const owned = Map.groupBy(documents, (document) => textAt(document, ['spec', 'clusterName']));
  const selecting = documents.flatMap((document) => {
    const written = kindOf(document) === 'MachineDrainRule' ? {} : valueAt(document, ['spec', 'clusterSelector']);
    const parsed = selector.safeParse(written).data;
    return parsed === undefined ? [] : [{ document, parsed }];
  });
  const used = new Set<string>();

  /** Returns the documents together with all that they refer to. Leaves out those whose kind and name are among `present`. */
  const withReferred = (cluster: ManifestDocument, start: Documents, present: Documents = []): Documents => {
    const [found, keys] = [new Set(start), new Set([...start, ...present].map(keyOf))];
    // The loop also visits the documents that it adds.
    for (const document of found) {
      used.add(contentOf(document));
      for (const key of listReferences(document.value['spec']).filter((each) => !keys.has(each))) {
        keys.add(key);
        for (const referred of chooseNearest(named.get(key) ?? [], cluster)) found.add(referred);
      }
    }
    return [...found];
  };

  const collect = async (cluster: ManifestDocument): Promise<ReadDocuments> => {
    const name = nameOf(cluster);
    const certificates = PKI_PURPOSES.flatMap((purpose) => named.get(`Secret/${name}-${purpose}`) ?? []);
    const own = withReferred(cluster, [cluster, ...(owned.get(name) ?? []), ...certificates]);
    const expanded = await expandTopologies({ documents: own, problems: [], warnings: [] }, render);
    const labels = labelsOf(expanded.documents.find((document) => kindOf(document) === 'Cluster') ?? cluster);
    const selected = selecting.filter(({ document, parsed }) => mayShareNamespace(document, cluster) && selects(parsed, labels));
    const addons = [...Map.groupBy(selected, ({ document }) => keyOf(document)).values()].flatMap((same) =>
      chooseNearest(
        same.map(({ document }) => document),
        cluster,
      ),
    );
    // Follows the references again, because a class's patches may have written new ones.
    return { ...expanded, documents: withReferred(cluster, [...expanded.documents, ...addons]) };
  };

  const manifests = await Promise.all(clusters.map(collect));
  const left = documents.filter((document) => !used.has(contentOf(document)));
  const leftBy = Map.groupBy(left, (document) => keepNearest(clusters, document)[0]);
  return Promise.all(
    manifests.map(async (manifest, index) => {
      const cluster = clusters[index];
      const mine = leftBy.get(cluster);
      if (cluster === undefined || mine === undefined) return manifest;
      const more = await expandTopologies({ ...manifest, documents: withReferred(cluster, mine, manifest.documents) }, render);
      return { ...more, documents: [...manifest.documents, ...more.documents] };
    }),
  );
};

/** Returns the objects that a value refers to, each as "Kind/name". */
const listReferences = (value: unknown, field = ''): readonly string[] => {
  if (Array.isArray(value)) return value.flatMap((item: unknown) => listReferences(item, field));
  if (field === 'pool' && typeof value === 'string') return [`SSHHostPool/${value}`];
  if (!isMap(value)) return [];
  const { kind = impliedKind(field), name } = field === 'topology' ? { kind: 'ClusterClass', name: value['class'] } : value;
  const own = typeof kind === 'string' && typeof name === 'string' ? [`${kind}/${name}`] : [];
  return [...own, ...Object.entries(value).flatMap(([inner, each]) => listReferences(each, inner))];
};

/** Returns the kind of a reference that has only a name. */
const impliedKind = (field: string): string | undefined => {
  if (field === 'classRef') return 'ClusterClass';
  return /secret|^identityRef$/i.test(field) ? 'Secret' : undefined;
};

const contents = new WeakMap<ManifestDocument, string>();

/** Returns a text that is equal for copies of a document, such as a class that several files repeat. */
const contentOf = (document: ManifestDocument): string => {
  const content = contents.get(document) ?? JSON.stringify(document.value);
  contents.set(document, content);
  return content;
};

const mayShareNamespace = (a: ManifestDocument, b: ManifestDocument): boolean =>
  namespaceOf(a) === undefined || namespaceOf(b) === undefined || namespaceOf(a) === namespaceOf(b);

const folderOf = ({ source = '' }: ManifestDocument): string => source.slice(0, source.lastIndexOf('/') + 1);

/** Prefers the candidates in the namespace of `to`, of these those in its file, and else those in its folder. */
const keepNearest = (candidates: Documents, to: ManifestDocument): Documents =>
  [
    (each: ManifestDocument) => mayShareNamespace(each, to),
    (each: ManifestDocument) => each.source === to.source,
    (each: ManifestDocument) => folderOf(each) === folderOf(to),
  ].reduce((left, isNear) => (left.some(isNear) ? left.filter(isNear) : left), candidates);

/** Chooses among documents of one kind and name. Returns several only if they differ, which the cluster's checks then refuse. */
const chooseNearest = (candidates: Documents, cluster: ManifestDocument): Documents => [
  ...new Map(keepNearest(candidates, cluster).map((document) => [contentOf(document), document])).values(),
];
