import { INFRASTRUCTURE_CLUSTERS, isKind, KINDS, MACHINE_TEMPLATES, withArticle, type Kind } from '../kinds.ts';
import { mapAt, problemAt, textAt, valueAt, type Path } from '../read/manifest-document.ts';
import type { ManifestProblem } from '../read/manifest-problem.ts';
import { findResource, ofKind, type Resource } from '../read/read-resources.ts';
import { findReplacement } from '../read/unsupported-kinds.ts';
import { isObjectName } from './names.ts';
import { findNearest } from './suggestions.ts';
import { notUsed } from './warning.ts';
import { quoteAll, type Wrong } from './wrong.ts';

type Reference = {
  readonly from: Kind;
  readonly path: Path;
  /** Path of the reference field in v1beta2, if it differs from that in v1beta1. */
  readonly newPath?: Path;
  readonly to: readonly [Kind, ...Kind[]];
};

/**
 * All fields by which documents of a manifest refer to each other. References to ConfigMaps and Secrets are in
 * provided-references.ts.
 */
const REFERENCES: readonly Reference[] = [
  { from: 'Cluster', path: ['spec', 'controlPlaneRef'], to: ['KubeadmControlPlane'] },
  { from: 'Cluster', path: ['spec', 'infrastructureRef'], to: INFRASTRUCTURE_CLUSTERS },
  {
    from: 'KubeadmControlPlane',
    path: ['spec', 'machineTemplate', 'infrastructureRef'],
    newPath: ['spec', 'machineTemplate', 'spec', 'infrastructureRef'],
    to: MACHINE_TEMPLATES,
  },
  {
    from: 'MachineDeployment',
    path: ['spec', 'template', 'spec', 'bootstrap', 'configRef'],
    to: ['KubeadmConfigTemplate'],
  },
  { from: 'MachineDeployment', path: ['spec', 'template', 'spec', 'infrastructureRef'], to: MACHINE_TEMPLATES },
];

/** Checks that the documents of a manifest belong together: one cluster, no duplicates and one namespace. */
export const checkCoherence = (resources: readonly Resource[]): readonly ManifestProblem[] => [
  ...checkSingleCluster(resources),
  ...checkDuplicates(resources),
  ...checkNamespaces(resources),
];

const checkSingleCluster = (resources: readonly Resource[]): readonly ManifestProblem[] =>
  ofKind(resources, 'Cluster')
    .slice(1)
    .map(({ document }) =>
      problemAt(document, ['kind'], {
        reason: 'Forbidden',
        message: 'a manifest describes one cluster',
        expected: 'put the other cluster into its own file, and apply that separately',
      }),
    );

export const checkDuplicates = (resources: readonly Resource[]): readonly ManifestProblem[] => {
  const seen = new Map<string, Resource>();
  return resources.flatMap((resource) => {
    const id = `${resource.kind}/${resource.name}`;
    const first = seen.get(id);
    if (resource.name === '' || first === undefined) {
      seen.set(id, resource);
      return [];
    }
    const { source, number } = first.document;
    const place = source === resource.document.source ? `document ${number}` : `document ${number} of ${source}`;
    const message = `${place} is ${withArticle(resource.kind)} of this name already`;
    return [
      problemAt(resource.document, ['metadata', 'name'], {
        reason: 'Duplicate value',
        message,
        expected: 'rename or remove one of them',
      }),
    ];
  });
};

const checkNamespaces = (resources: readonly Resource[]): readonly ManifestProblem[] => {
  const main = findResource(resources, 'Cluster') ?? findResource(resources, 'SSHHostPool');
  if (main === undefined) return [];
  // An object without a namespace is in that of the others, as with `kubectl apply --namespace`.
  const placed = [main, ...resources].filter(({ document }) => textAt(document, ['metadata', 'namespace']) !== undefined);
  const [owner = main] = placed;
  const objects = placed
    .filter(({ namespace }) => namespace !== owner.namespace)
    .map(({ document, namespace }) =>
      problemAt(document, ['metadata', 'namespace'], {
        message: `the object is in the namespace ${namespace}, its ${owner.kind} in ${owner.namespace}`,
        expected: `use "${owner.namespace}"`,
      }),
    );
  const references = resources.flatMap((resource) =>
    referencesOf(resource).flatMap(({ path }) => {
      const { document } = resource;
      const named = valueAt(document, [...path, 'namespace']);
      // A reference must not point to another namespace.
      if (typeof named !== 'string' || named === owner.namespace) return [];
      const wrong = {
        message: 'must be the namespace of the object itself',
        expected: `use "${owner.namespace}", or leave it out`,
      };
      return [problemAt(document, [...path, 'namespace'], wrong)];
    }),
  );
  return [...objects, ...references];
};

const referencesOf = ({ kind, version }: Resource): readonly Pick<Reference, 'path' | 'to'>[] =>
  REFERENCES.filter(({ from }) => from === kind).map(({ path, newPath = path, to }) => ({
    path: version === 'v1beta2' ? newPath : path,
    to,
  }));

/** Checks that each reference in the manifest, such as an infrastructureRef, has an allowed kind and names a document that exists. */
export const checkTargets = (resources: readonly Resource[]): readonly ManifestProblem[] =>
  resources.flatMap((resource) =>
    referencesOf(resource).flatMap(({ path, to }) => {
      const { kind: written, name } = mapAt(resource.document, path);
      if (typeof written !== 'string' || typeof name !== 'string') return [];
      const at = (field: string, wrong: Wrong) => [problemAt(resource.document, [...path, field], wrong)];
      const candidates = resources.filter(({ kind }) => to.includes(kind));
      const kind = to.find((allowed) => allowed === written);
      const named = candidates.filter((candidate) => candidate.name === name);
      if (named.some((candidate) => candidate.kind === kind)) return [];
      if (named[0] !== undefined) {
        const message = `the document of this name is ${withArticle(named[0].kind)}`;
        return at('kind', { message, expected: `use "${named[0].kind}"` });
      }
      if (kind === undefined) return at('kind', describeKind(written, to, candidates));
      const names = ofKind(candidates, kind).map((candidate) => candidate.name);
      // Does not report a missing target while an object of that kind has an invalid name, because the user may have meant that object.
      if (!names.every(isObjectName)) return [];
      return at('name', notFound(kind, findNearest(name, names) ?? (names.length === 1 ? names[0] : undefined)));
    }),
  );

/** Describes a kind that a reference does not allow. `candidates` are the manifest's documents of the allowed kinds. */
const describeKind = (written: string, allowed: Reference['to'], candidates: readonly Resource[]): Wrong => {
  const instead = isKind(written) ? undefined : findReplacement({ kind: written, group: KINDS[allowed[0]].group });
  if (instead !== undefined) return { reason: 'Unsupported value', message: 'Slipway does not read this kind', expected: instead };
  const present = allowed.filter((kind) => candidates.some((candidate) => candidate.kind === kind));
  const expected = `use ${quoteAll(present.length > 0 ? present : allowed)}`;
  return { reason: 'Unsupported value', message: 'this field cannot refer to this kind', expected };
};

/** Returns the problem of a reference to a missing object. `nearest` is the name that was probably meant. */
export const notFound = (kind: Kind, nearest: string | undefined): Wrong => {
  const add = `add a document of kind ${kind} and this name`;
  const expected = nearest === undefined ? add : `use "${nearest}", or ${add}`;
  return { reason: 'Not found', message: `there is no ${kind} of this name in the manifest`, expected };
};

/** Returns the objects that no document refers to. Cluster API's templates are immutable, so manifests often keep earlier ones. */
export const listUnreferred = (resources: readonly Resource[]): readonly Resource[] => {
  const hasCluster = findResource(resources, 'Cluster') !== undefined;
  const kinds = REFERENCES.flatMap(({ from, to }) => (from !== 'Cluster' || hasCluster ? to : []));
  const references = resources.flatMap((resource) =>
    referencesOf(resource).map(({ path, to }) => ({ to, target: mapAt(resource.document, path) })),
  );
  // A reference that leads to no document may mean any object of the kinds that it allows.
  const used = new Set(
    references.flatMap(({ to, target: { kind, name } }) => {
      const candidates = resources.filter((resource) => to.includes(resource.kind));
      const named = candidates.filter((candidate) => candidate.kind === kind && candidate.name === name);
      return named.length > 0 ? named : candidates;
    }),
  );
  return resources.filter((resource) => kinds.includes(resource.kind) && !used.has(resource));
};

const USES: Readonly<Partial<Record<Kind, string>>> = {
  ConfigMap: 'name it in a ClusterResourceSet',
  Secret:
    'name it in a ClusterResourceSet, a HelmChartProxy, a ClusterEgress, a contentFrom, a passwdFrom, an SSHHostPool or an OpenStackCluster',
};

export const warnOfUnused = ({ kind, document }: Resource): ManifestProblem =>
  problemAt(
    document,
    ['metadata', 'name'],
    notUsed(`nothing refers to this ${kind}`, `${USES[kind] ?? 'refer to it'}, or remove the document`),
  );
