import { type ApiResource, type StoredObject, keyOf } from './api-resource.ts';
import { isMadeByController, isRecord, mirrorsPodOrNode } from './made-by-controllers.ts';
import { defined } from '../../../api/defined.ts';
import { hasRun } from './has-run.ts';

/** Which objects of a backup a person asks for. All parts must match. */
export type ObjectSelection = {
  readonly namespace?: string;
  /** In any of kubectl's spellings: "Deployment", "deploy", "deployments.apps". */
  readonly kinds?: readonly string[];
  readonly name?: string;
  readonly selector?: string;
  /** Also takes what controllers make. */
  readonly all?: true;
};

/** The order in which objects can be applied. `*` stands for all others. What could refuse the rest comes last. */
const order = [
  'namespaces',
  'customresourcedefinitions.apiextensions.k8s.io',
  'priorityclasses.scheduling.k8s.io',
  'runtimeclasses.node.k8s.io',
  'storageclasses.storage.k8s.io',
  'limitranges',
  'networkpolicies.networking.k8s.io',
  'serviceaccounts',
  'clusterroles.rbac.authorization.k8s.io',
  'roles.rbac.authorization.k8s.io',
  'clusterrolebindings.rbac.authorization.k8s.io',
  'rolebindings.rbac.authorization.k8s.io',
  'secrets',
  'configmaps',
  'persistentvolumeclaims',
  'persistentvolumes',
  'services',
  '*',
  'resourcequotas',
  'apiservices.apiregistration.k8s.io',
  'admissionregistration.k8s.io',
];

const rankOf = ({ name, group }: ApiResource): number => order.indexOf([name, group].find((each) => order.includes(each)) ?? '*');

function isCalled({ plural, kind, shortNames, group, apiVersion }: ApiResource, given: string): boolean {
  const endings = ['', `.${group}`, `.${apiVersion.split('/').toReversed().join('.')}`];
  return [plural, kind.toLowerCase(), ...shortNames].some((name) => endings.some((ending) => name + ending === given.toLowerCase()));
}

/** Returns the resources to read, in the order of an export, and the kinds that name none. */
export function selectResources(resources: readonly ApiResource[], { kinds, namespace, name, all }: ObjectSelection) {
  const isWanted = (resource: ApiResource): boolean =>
    kinds?.some((kind) => isCalled(resource, kind)) ??
    ((all === true || !isRecord(resource)) &&
      (namespace === undefined || resource.isNamespaced || (resource.name === 'namespaces' && name === undefined)));
  return {
    selected: resources.filter(isWanted).toSorted((a, b) => rankOf(a) - rankOf(b) || (a.name < b.name ? -1 : 1)),
    unknown: (kinds ?? []).filter((kind) => !resources.some((resource) => isCalled(resource, kind))),
  };
}

/** Returns the part of a selection that the API server carries out. */
export function narrowList(resource: ApiResource, { namespace, name, selector }: ObjectSelection) {
  const named = name ?? (resource.name === 'namespaces' ? namespace : undefined);
  return {
    namespace: resource.isNamespaced ? namespace : undefined,
    query: defined({ fieldSelector: named && `metadata.name=${named.replaceAll(/[\\,=]/g, '\\$&')}`, labelSelector: selector }),
  };
}

/** An object that is named by kind and name counts, whoever has made it. */
export function isSelected(resource: ApiResource, object: StoredObject, { all, kinds, name }: ObjectSelection): boolean {
  return all === true || (kinds !== undefined && name !== undefined) || !isMadeByController(resource, object);
}

/** Why an export leaves objects out. */
const omissions = {
  hasRun: 'they have run and would run again',
  mirror: 'they only mirror a Pod or Node',
  controlled: 'a controller makes them again',
} as const;

export type Omission = { readonly why: keyof typeof omissions; readonly kind: string; readonly key: string };

/** Returns why an export leaves out an object of the selected resources. */
export function findOmission(resource: ApiResource, object: StoredObject, selection: ObjectSelection): Omission | undefined {
  const which = { kind: object.kind, key: keyOf(object) };
  if (!isSelected(resource, object, selection)) return { why: mirrorsPodOrNode(object) ? 'mirror' : 'controlled', ...which };
  return selection.all !== true && hasRun(resource, object) ? { why: 'hasRun', ...which } : undefined;
}

const namedAtMost = 5;

/** Returns a line for each reason. It counts the objects of each kind, and names the first tasks. */
export function summarizeOmissions(all: readonly Omission[], { kinds, namespace, all: takesAll }: ObjectSelection): readonly string[] {
  const lines = [...Map.groupBy(all, ({ why }) => why)].map(([why, own]) => {
    const counts = [...Map.groupBy(own, ({ kind }) => kind)].map(([kind, same]) => {
      const names = [...same.slice(0, namedAtMost).map(({ key }) => key), ...(same.length > namedAtMost ? ['…'] : [])];
      return `${same.length} ${kind}${why === 'hasRun' ? ` (${names.join(', ')})` : ''}`;
    });
    return `left out, because ${omissions[why]}: ${counts.join(', ')}; --all includes them`;
  });
  const unread = [
    ...(takesAll === true ? [] : ['records such as Events, Leases and the addresses of Pods']),
    ...(namespace === undefined ? [] : ['objects without a Namespace, such as definitions and ClusterRoleBindings']),
  ];
  return kinds === undefined && unread.length > 0 ? [...lines, `not read: ${unread.join('; ')}`] : lines;
}
