import { isMap, itemsAt, problemAt, valueAt, type ManifestDocument, type Path } from './manifest-document.ts';
import { sortProblems, type ManifestProblem } from './manifest-problem.ts';
import { isUnset } from '../schema/fields.ts';
import type { Wrong } from '../validation/wrong.ts';
import { writtenMetadata } from '../schema/metadata.ts';

/** Fields that API servers and controllers add to objects. The output of `kubectl get -o yaml` contains them. */
const WRITTEN: readonly Path[] = [
  ['status'],
  ...Object.keys(writtenMetadata).map((name) => ['metadata', name]),
  // In this annotation kubectl stores a copy of the whole object, including the data of a Secret.
  ['metadata', 'annotations', 'kubectl.kubernetes.io/last-applied-configuration'],
  ['metadata', 'annotations', 'machinedeployment.clusters.x-k8s.io/revision'],
];

/**
 * Path of controlPlaneEndpoint. Slipway ignores it in `kubectl get -o yaml` output, because Cluster API may have filled it in. It is kept
 * in an SSHCluster, where the user sets it.
 */
const ENDPOINT: Path = ['spec', 'controlPlaneEndpoint'];

/** Removes from a manifest document the fields that an API server added, and returns the paths of the removed fields that had a value. */
export const withoutWritten = (document: ManifestDocument): { readonly document: ManifestDocument; readonly written: readonly Path[] } => {
  const isSaved = typeof valueAt(document, ['metadata', 'uid']) === 'string' && document.value['kind'] !== 'SSHCluster';
  const written = [...WRITTEN, ...(isSaved ? [ENDPOINT] : [])].filter((path) => valueAt(document, path) !== undefined);
  const value = written.reduce<Readonly<Record<string, unknown>>>(remove, document.value);
  return { document: { ...document, value }, written: written.filter((path) => !isUnset(valueAt(document, path))) };
};

const remove = (value: Readonly<Record<string, unknown>>, [field, ...rest]: Path): Readonly<Record<string, unknown>> => {
  const { [String(field)]: inner, ...others } = value;
  return rest.length > 0 && isMap(inner) ? { ...value, [String(field)]: remove(inner, rest) } : others;
};

/** Kinds that Cluster API's controllers create from other objects. */
const MADE: ReadonlySet<unknown> = new Set([
  'Machine',
  'MachineSet',
  'KubeadmConfig',
  'DockerMachine',
  'DevMachine',
  'OpenStackMachine',
  'OpenStackServer',
  'ClusterResourceSetBinding',
]);

/** Returns whether a controller created the object. An object without an owner was written by a user. */
export const isMadeByController = (document: ManifestDocument): boolean =>
  MADE.has(document.value['kind']) && itemsAt(document, ['metadata', 'ownerReferences']).length > 0;

/** Warns about objects that a controller created. Reports only the first, because `kubectl get` output may contain many. */
export const warnOfMade = (documents: readonly ManifestDocument[]): readonly ManifestProblem[] => {
  const first = documents.find(isMadeByController);
  return first === undefined ? [] : [problemAt(first, ['kind'], ARE_MADE)];
};

const ARE_MADE: Wrong = {
  reason: 'Not used',
  message: 'objects that a controller created have no effect, here and in the rest of the file: Slipway creates its own',
  expected: 'remove them, or ignore this warning',
};

/** Warns about fields that an API server added. Reports only the first, because `kubectl get` output contains many. */
export const warnOfWritten = (documents: readonly ManifestDocument[]): readonly ManifestProblem[] => {
  for (const document of documents.filter((one) => !isMadeByController(one))) {
    const [first] = sortProblems(withoutWritten(document).written.map((path) => problemAt(document, toShown(path), HAS_NO_EFFECT)));
    if (first !== undefined) return [first];
  }
  return [];
};

const HAS_NO_EFFECT: Wrong = {
  reason: 'Not used',
  message: 'fields that an API server writes have no effect, here and in the rest of the file',
  expected: 'remove them, or ignore this warning',
};

/**
 * Makes a warning point to metadata.annotations instead of a single annotation, because kubectl's last-applied-configuration annotation may
 * contain a Secret.
 */
const toShown = (path: Path): Path => (path[1] === 'annotations' ? path.slice(0, 2) : path);
