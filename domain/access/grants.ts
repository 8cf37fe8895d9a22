import { bringsNetwork, type DeliveredObject } from '../../api/delivered-objects.ts';
import { tenantGroup } from '../../api/tenant.ts';
import { workloadsOf } from '../addons/workloads.ts';
import { bindingSchema, placeOf, type Binding, type Subject } from '../../api/binding.ts';

/** Decides which rights end when bindings or their subjects leave the ClusterResourceSets of a manifest. */

/** Annotation of a binding that a recovery has narrowed. Lists the subjects that the backup's etcd snapshot still has, one on each line. */
const WITHDRAWN_ANNOTATION = 'slipway.dev/withdrawn';

/** A role that a binding gives to one subject. */
export type Grant = {
  /** For example "RoleBinding red/tenant-admins to ClusterRole admin". */
  readonly binding: string;
  /** For example "Group oidc:team-red". */
  readonly subject: string;
  /** Set if programs need the grant to run: the workloads of its set, the Pod network, or Kubernetes itself. */
  readonly neededBy?: 'workloads' | 'cluster';
};

/** What the ClusterResourceSets of one specification grant. */
export type Grants = {
  /** Also has the bindings without subjects. */
  readonly bindings: readonly string[];
  readonly given: readonly Grant[];
  readonly withdrawn: readonly Grant[];
};

/** The grants of a cluster's specifications, oldest first. `at` is when each was accepted, in epoch milliseconds. */
export type GrantHistory = readonly (Grants & { readonly at: number })[];

const describeBinding = (binding: Binding): string => `${placeOf(binding)} to ${binding.roleRef.kind} ${binding.roleRef.name}`;
const describeSubject = ({ kind, name, namespace = '' }: Subject): string =>
  `${kind} ${kind === 'ServiceAccount' && namespace !== '' ? `${namespace}/` : ''}${name}`;
const keyOf = ({ binding, subject }: Grant): string => `${binding}\n${subject}`;
const withdrawnFrom = ({ metadata }: Binding): readonly string[] => metadata.annotations[WITHDRAWN_ANNOTATION]?.split('\n') ?? [];
const isBuiltIn = (name: string): boolean => /^(system|kubeadm):/.test(name);
const isProgram = ({ kind, name }: Subject): boolean => kind === 'ServiceAccount' || isBuiltIn(name);

/** @param sets the objects of each ClusterResourceSet */
export function readGrants(sets: readonly (readonly DeliveredObject[])[]): Grants {
  const all = sets.flatMap((objects) => {
    const need = objects.some(bringsNetwork) ? 'cluster' : workloadsOf(objects, 'default').length > 0 ? 'workloads' : undefined;
    return objects
      .flatMap((object) => bindingSchema.safeParse(object).data ?? [])
      .map((found) => {
        const [binding, neededBy] = [describeBinding(found), isBuiltIn(found.metadata.name) ? 'cluster' : need] as const;
        return {
          binding,
          given: found.subjects.map((each) => ({
            binding,
            subject: describeSubject(each),
            ...(neededBy && isProgram(each) && { neededBy }),
          })),
          withdrawn: withdrawnFrom(found).map((subject) => ({ binding, subject })),
        };
      });
  });
  return {
    bindings: all.map(({ binding }) => binding),
    given: all.flatMap(({ given }) => given),
    withdrawn: all.flatMap(({ withdrawn }) => withdrawn),
  };
}

/**
 * Returns the grants of earlier specifications that end with the `present` one.
 * @param replaced specifications that the change under way replaces. Only these cost workloads their grants, because a user has seen
 * that in a plan. A recovery brings workloads back, and those that left under an earlier release may have been handed to another tool.
 */
export function findEnded(present: Grants, earlier: readonly Grants[], replaced: readonly Grants[] = []): readonly Grant[] {
  const ended = [
    ...[...earlier, present].flatMap(({ given, withdrawn }) => [...given, ...withdrawn]).filter(({ neededBy }) => neededBy === undefined),
    ...replaced.flatMap(({ given }) => given).filter(({ neededBy }) => neededBy !== 'cluster'),
  ];
  const stay = new Set(present.given.map(keyOf));
  return [...new Map(ended.map((grant) => [keyOf(grant), grant])).values()].filter((grant) => !stay.has(keyOf(grant)));
}

/** Returns a function that splits a binding's subjects into those whose grant has ended and the others. */
function sortSubjects(ended: readonly Grant[]) {
  const keys = new Set(ended.map(keyOf));
  return (found: Binding) => {
    const hasEnded = (subject: Subject) => keys.has(keyOf({ binding: describeBinding(found), subject: describeSubject(subject) }));
    return { gone: found.subjects.filter(hasEnded), subjects: found.subjects.filter((subject) => !hasEnded(subject)) };
  };
}

/** False for a binding that existed before its set, that was made again by hand, or that a Helm release has taken over. */
function isDelivered({ metadata: { managedFields, annotations } }: Binding): boolean {
  return (managedFields?.some(({ manager }) => manager === 'slipway') ?? true) && !('meta.helm.sh/release-name' in annotations);
}

/** Decides which of a cluster's bindings are deleted, and which only lose subjects, because the manifest or a program still needs them. */
export function decideWithdrawal(found: readonly Binding[], present: Grants, ended: readonly Grant[]) {
  const [sort, wanted, concerned] = [sortSubjects(ended), new Set(present.bindings), new Set(ended.map(({ binding }) => binding))];
  const sorted = found.filter((each) => concerned.has(describeBinding(each)) && isDelivered(each)).map((each) => ({ each, ...sort(each) }));
  const stays = ({ each, subjects }: (typeof sorted)[number]): boolean => wanted.has(describeBinding(each)) || subjects.some(isProgram);
  return {
    remove: sorted.filter((one) => !stays(one)).map(({ each }) => each),
    narrow: sorted
      .filter((one) => stays(one) && one.gone.length > 0)
      .map(
        ({
          each: {
            metadata: { managedFields: _managers, ...metadata },
            ...rest
          },
          subjects,
        }) => ({ ...rest, metadata, subjects }),
      ),
  };
}

/** Returns a backup's objects without the ended grants. Objects that lose none are returned as they are. */
export function withoutGrants(objects: readonly DeliveredObject[], ended: readonly Grant[]): readonly DeliveredObject[] {
  const sort = sortSubjects(ended);
  return objects.map((object) => {
    const binding = bindingSchema.safeParse(object).data;
    const { gone = [], subjects } = binding === undefined ? {} : sort(binding);
    if (binding === undefined || gone.length === 0) return object;
    const withdrawn = [...withdrawnFrom(binding), ...gone.map(describeSubject)].join('\n');
    const annotations = { ...binding.metadata.annotations, [WITHDRAWN_ANNOTATION]: withdrawn };
    return { ...object, metadata: { ...object.metadata, annotations }, subjects };
  });
}

const tenantsOf = (grants: readonly Grant[]): readonly string[] => {
  const prefix = `Group ${tenantGroup('')}`;
  return [...new Set(grants.flatMap(({ subject }) => (subject.startsWith(prefix) ? subject.slice(prefix.length) : [])))];
};

/** Returns when a tenant last left the manifest, and when it came back, if it did. Undefined: it has never left. */
export function findAbsence(history: GrantHistory, tenant: string): { readonly from: number; readonly until: number } | undefined {
  const has = (grants: readonly Grant[] = []): boolean => tenantsOf(grants).includes(tenant);
  const left = history.findLastIndex(({ given, withdrawn }, index) => !has(given) && (has(history[index - 1]?.given) || has(withdrawn)));
  const back = history.slice(left).find(({ given }) => has(given));
  return left === -1 ? undefined : { from: history[left]?.at ?? 0, until: back?.at ?? Infinity };
}

/** Returns the lines of a plan for ended grants. */
export function describeEnded(present: Grants, ended: readonly Grant[]): readonly string[] {
  const staying = tenantsOf(present.given);
  return [
    ...tenantsOf(ended)
      .filter((tenant) => !staying.includes(tenant))
      .map((tenant) => `tenant ${tenant} leaves, and its kubeconfigs are revoked. Its Namespaces, their data and their isolation stay`),
    ...[...Map.groupBy(ended, ({ binding }) => binding)].map(
      ([binding, grants]) => `access ends for ${grants.map(({ subject }) => subject).join(', ')}: ${binding}`,
    ),
  ];
}
