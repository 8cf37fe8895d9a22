/** Finds out which documents belong to which Cluster, so that each cluster is checked as if it were alone (ADR 41). */
import type { RenderTemplates } from '../go-template.ts';
import { selects, type LabelSelector } from '../label-selector.ts';
import { labelsOfCluster } from '../machine-labels.ts';
import { PKI_PURPOSES } from '../pki-purposes.ts';
import { labelSelector } from '../schema/label-selector.ts';
import { expandTopologies, kindOf } from '../topology/expand-topology.ts';
import { notUsed } from '../validation/warning.ts';
import { isMap, problemAt, textAt, textsAt, valueAt, type ManifestDocument } from './manifest-document.ts';
import { mayHold, type MissingInput } from './missing-input.ts';
import type { ReadDocuments } from './yaml-documents.ts';

type Documents = readonly ManifestDocument[];

export const nameOf = (document: ManifestDocument): string => textAt(document, ['metadata', 'name']) ?? '';
export const labelsOf = (cluster: ManifestDocument) =>
  labelsOfCluster({ name: nameOf(cluster), labels: textsAt(cluster, ['metadata', 'labels']) });
const namespaceOf = (document: ManifestDocument): string | undefined => textAt(document, ['metadata', 'namespace']);
const keyOf = (document: ManifestDocument): string => `${kindOf(document)}/${nameOf(document)}`;

const selector = labelSelector();

/** Returns the selector by which a document chooses its Clusters; undefined if it has no valid one. */
export const selectorOf = (document: ManifestDocument): LabelSelector | undefined =>
  selector.safeParse(kindOf(document) === 'MachineDrainRule' ? {} : valueAt(document, ['spec', 'clusterSelector'])).data;

const NAME = ['metadata', 'name'];
const OUTRANKED = notUsed('each Cluster that could take this document takes a nearer one of the same name');

/**
 * Returns one manifest for each Cluster, with its topology expanded. A document that belongs to none is added to the manifest of the
 * nearest Cluster, whose checks then warn of it or refuse it.
 */
export const splitClusters = async (
  documents: Documents,
  render: RenderTemplates,
  missing: readonly MissingInput[],
): Promise<readonly ReadDocuments[]> => {
  const clusters = documents.filter((document) => kindOf(document) === 'Cluster');
  const named = Map.groupBy(documents, keyOf);
  const owned = Map.groupBy(documents, (document) => textAt(document, ['spec', 'clusterName']));
  const selecting = documents.flatMap((document) => {
    const parsed = selectorOf(document);
    return parsed === undefined ? [] : [{ document, parsed }];
  });
  const used = new Set<string>();
  const considered = new Set<ManifestDocument>();
  const nearest = new Map<string | undefined, Documents>();

  /** Returns a Cluster whose folder is nearer to a document than that of `cluster`; undefined if there is none. */
  const findNeighbour = (document: ManifestDocument, cluster: ManifestDocument): ManifestDocument | undefined => {
    const owners = nearest.get(document.source) ?? keepHighest(clusters, (each) => countSharedFolders(each, document));
    nearest.set(document.source, owners);
    return owners.includes(cluster) ? undefined : owners[0];
  };

  /** Chooses among documents of one kind and name. Returns several only if they differ, which the cluster's checks then refuse. */
  const chooseNearest = (candidates: Documents, cluster: ManifestDocument): Documents => {
    for (const candidate of candidates) considered.add(candidate);
    const chosen = keepNearest(candidates, cluster, (each) => findNeighbour(each, cluster) === undefined);
    return [...new Map(chosen.map((document) => [contentOf(document), document])).values()];
  };

  /** Warns of the documents that a cluster takes from another one's place. Refuses them if its own seem to be in a missing file. */
  const checkBorrowed = (cluster: ManifestDocument, taken: Documents) => {
    const found = [...new Set(taken)]
      .filter((document) => considered.has(document))
      .flatMap((document) => {
        const [kind, name] = [kindOf(document), nameOf(document)];
        const ofFile =
          kind === 'Secret' && document.source !== cluster.source ? clusters.find(({ source }) => source === document.source) : undefined;
        const neighbour = ofFile ?? findNeighbour(document, cluster);
        // A MachineDrainRule goes to all clusters, and has selectors of its own.
        if (neighbour === undefined || kind === 'MachineDrainRule') return [];
        // An empty or encrypted file is probably a Secret, and no reason to refuse a shared class.
        const own = missing
          .filter(({ kinds }) => kinds !== undefined || kind === 'Secret')
          .find((input) => mayHold(input, { kind, name }) && countSharedFolders(input, cluster) > countSharedFolders(document, cluster));
        const message = `Cluster ${nameOf(cluster)} takes this ${kind} from the ${ofFile === undefined ? 'folder' : 'file'} of Cluster ${nameOf(neighbour)}`;
        const instead = selectorOf(document) === undefined ? `give ${nameOf(cluster)} its own` : 'narrow its clusterSelector';
        const wrong =
          own === undefined
            ? { message, expected: `${instead}; to share it, move it to a file without a Cluster, in a folder that holds both` }
            : { message: `${message}, while ${own.source} ${own.why}`, expected: `${own.remedy}, or delete that file` };
        return [{ isError: own !== undefined, problem: problemAt(document, NAME, { reason: 'Not found', ...wrong }) }];
      });
    return {
      problems: found.flatMap(({ isError, problem }) => (isError ? [problem] : [])),
      warnings: found.flatMap(({ isError, problem }) => (isError ? [] : [problem])),
    };
  };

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
    const all = withReferred(cluster, [...expanded.documents, ...addons]);
    const { problems, warnings } = checkBorrowed(cluster, [...own, ...all]);
    return { ...expanded, documents: all, problems: [...expanded.problems, ...problems], warnings: [...expanded.warnings, ...warnings] };
  };

  const manifests = await Promise.all(clusters.map(collect));
  const left = documents.filter((document) => !used.has(contentOf(document)));
  const outranked = new Set(left.filter((document) => considered.has(document)));
  const leftBy = Map.groupBy(left, (document) => keepNearest(clusters, document)[0]);
  return Promise.all(
    manifests.map(async (manifest, index) => {
      const cluster = clusters[index];
      const mine = leftBy.get(cluster);
      if (cluster === undefined || mine === undefined) return manifest;
      const warnings = [
        ...manifest.warnings,
        ...mine.filter((each) => outranked.has(each)).map((each) => problemAt(each, NAME, OUTRANKED)),
      ];
      const strays = mine.filter((each) => !outranked.has(each));
      const more = await expandTopologies({ ...manifest, warnings, documents: withReferred(cluster, strays, manifest.documents) }, render);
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

type Placed = Pick<ManifestDocument, 'source'>;

const foldersOf = ({ source = '' }: Placed): readonly string[] =>
  source
    .split('/')
    .slice(0, -1)
    .filter((name) => name !== '.');

/** Returns the number of folders with which the paths of two files begin alike. */
const countSharedFolders = (a: Placed, b: Placed): number => {
  const [one, other] = [foldersOf(a), foldersOf(b)];
  const differing = one.findIndex((name, index) => name !== other[index]);
  return differing === -1 ? one.length : differing;
};

const keepHighest = (candidates: Documents, rank: (each: ManifestDocument) => number | boolean): Documents => {
  const ranked = Map.groupBy(candidates, (each) => Number(rank(each)));
  return ranked.get(Math.max(...ranked.keys())) ?? [];
};

/**
 * Prefers the candidates in the namespace of `to`, of these the `isFree` ones, and of these those in its file, in its folder, below it, and
 * below each folder above it. `isFree` is false for a document in another Cluster's folder.
 */
const keepNearest = (candidates: Documents, to: ManifestDocument, isFree: (each: ManifestDocument) => boolean = () => true): Documents =>
  [
    (each: ManifestDocument) => mayShareNamespace(each, to),
    isFree,
    (each: ManifestDocument) => each.source === to.source,
    (each: ManifestDocument) => countSharedFolders(each, to),
    (each: ManifestDocument) => foldersOf(each).length === countSharedFolders(each, to),
  ].reduce<Documents>(keepHighest, candidates);
