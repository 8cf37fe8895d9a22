import { INFRASTRUCTURE_CLUSTERS, MACHINE_TEMPLATES, withArticle, type Kind } from '../kinds.ts';
import { mapAt, problemAt, valueAt, type Path } from '../read/manifest-document.ts';
import type { ManifestProblem } from '../read/manifest-problem.ts';
import { findResource, ofKind, type Resource } from '../read/read-resources.ts';
import { isObjectName } from './names.ts';
import { findNearest } from './suggestions.ts';
import type { Wrong } from './wrong.ts';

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

/** Kinds that have an effect only if another document refers to them, such as machine templates. */
const REFERRED: ReadonlySet<Kind> = new Set(REFERENCES.flatMap(({ to }) => to));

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

const checkDuplicates = (resources: readonly Resource[]): readonly ManifestProblem[] => {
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
  const owner = findResource(resources, 'Cluster') ?? findResource(resources, 'SSHHostPool');
  if (owner === undefined) return [];
  const objects = resources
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

type Target = { readonly kind: Kind; readonly name: string };

/** Returns the kind and name that a field refers to; undefined if it has no name. */
const readTarget = (resource: Resource, { path, to }: Pick<Reference, 'path' | 'to'>): Target | undefined => {
  const { name, kind } = mapAt(resource.document, path);
  // If a reference names a wrong kind, the first allowed kind is assumed. The schema reports the wrong kind separately.
  return typeof name === 'string' ? { name, kind: to.find((known) => known === kind) ?? to[0] } : undefined;
};

/** Checks that each reference in the manifest, such as an infrastructureRef, names a document that exists. */
export const checkTargets = (resources: readonly Resource[]): readonly ManifestProblem[] =>
  resources.flatMap((resource) =>
    referencesOf(resource).flatMap((reference) => {
      const target = readTarget(resource, reference);
      if (target === undefined) return [];
      const names = resources.filter(({ kind }) => kind === target.kind).map(({ name }) => name);
      // Does not report a missing target while an object of that kind has an invalid name, because the user may have meant that object.
      if (names.includes(target.name) || !names.every(isObjectName)) return [];
      const nearest = findNearest(target.name, names) ?? (names.length === 1 ? names[0] : undefined);
      return [problemAt(resource.document, [...reference.path, 'name'], notFound(target.kind, nearest))];
    }),
  );

/** Returns the problem of a reference to a missing object. `nearest` is the name that was probably meant. */
export const notFound = (kind: Kind, nearest: string | undefined): Wrong => {
  const add = `add a document of kind ${kind} and this name`;
  const expected = nearest === undefined ? add : `use "${nearest}", or ${add}`;
  return { reason: 'Not found', message: `there is no ${kind} of this name in the manifest`, expected };
};

/** Reports objects, such as machine templates, that are unused because no other document refers to them. */
export const checkUnused = (resources: readonly Resource[]): readonly ManifestProblem[] => {
  const references = resources.flatMap((resource) =>
    referencesOf(resource).map((reference) => ({ to: reference.to, target: readTarget(resource, reference) })),
  );
  // If a reference lacks a name, no object of the kinds that it allows is reported as unused, because any of them may be meant.
  const open = new Set<Kind>(references.flatMap(({ to, target }) => (target === undefined ? to : [])));
  const targets = new Set(references.flatMap(({ target }) => (target === undefined ? [] : [`${target.kind}/${target.name}`])));
  return resources
    .filter(({ kind, name }) => REFERRED.has(kind) && !open.has(kind) && isObjectName(name) && !targets.has(`${kind}/${name}`))
    .map(({ kind, document }) =>
      problemAt(document, ['metadata', 'name'], {
        reason: 'Unused document',
        message: `nothing refers to this ${kind}`,
        expected: 'refer to it, or remove the document',
      }),
    );
};
