import { defined } from '../../api/defined.ts';
import { tenantGroup } from '../../api/tenant.ts';
import { canonicalHash } from '../rollout/canonical-hash.ts';
import { subjectName } from '../state/client-identity.ts';
import { placeOf, RBAC_GROUP as apiGroup, RBAC_VERSION, type Binding } from '../../api/binding.ts';
import { isRevocable, type IssuedKubeconfig, type KubeconfigRecord } from './issued-kubeconfig.ts';

/** Label of all bindings that Slipway makes for kubeconfigs. Its value is the kubeconfig's ID. */
export const KUBECONFIG_LABEL = 'slipway.dev/kubeconfig';
/** Annotation with a copy of the kubeconfig's record, from which a store that lacks the record gets it back (ADR 42). */
export const RECORD_ANNOTATION = 'slipway.dev/kubeconfig-record';

/** A ClusterRole that Slipway has made for a kubeconfig. */
export type Role = {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly labels: Readonly<Record<string, string>> };
  readonly rules?: unknown;
};

function roleOf({ id, grant, impersonates }: IssuedKubeconfig): string {
  if (impersonates === true) return subjectName(id);
  // Every user has system:basic-user anyway, so that binding only carries the record.
  return grant === 'admin' ? 'cluster-admin' : 'system:basic-user';
}

/** Returns the ClusterRole that lets a kubeconfig act as its user and groups, and as nobody else. */
function impersonationOf({ id, user, groups }: IssuedKubeconfig): Role {
  // A rule without resourceNames would allow all names.
  const rules = Object.entries({ users: [user], groups })
    .filter(([, names]) => names.length > 0)
    .map(([resource, resourceNames]) => ({ apiGroups: [''], resources: [resource], resourceNames, verbs: ['impersonate'] }));
  return { apiVersion: RBAC_VERSION, kind: 'ClusterRole', metadata: { name: subjectName(id), labels: { [KUBECONFIG_LABEL]: id } }, rules };
}

const subjectOf = ({ id, user }: IssuedKubeconfig) => ({
  apiGroup,
  kind: user === subjectName(id) ? 'User' : 'Group',
  name: subjectName(id),
});

/** Returns a kubeconfig's ClusterRoleBinding. That of a revoked kubeconfig has no subjects, and stays until the certificate expires. */
function bindingOf({ issued, revoked }: KubeconfigRecord): Binding {
  return {
    apiVersion: RBAC_VERSION,
    kind: 'ClusterRoleBinding',
    metadata: {
      name: subjectName(issued.id),
      labels: { [KUBECONFIG_LABEL]: issued.id },
      annotations: { [RECORD_ANNOTATION]: JSON.stringify({ issued, ...defined({ revoked }) }) },
    },
    roleRef: { apiGroup, kind: 'ClusterRole', name: roleOf(issued) },
    // The right to impersonate belongs to the certificate's own name, and a tenant's roles to the group that it then has.
    subjects: revoked === undefined ? [{ ...subjectOf(issued), ...(issued.impersonates && { kind: 'User' }) }] : [],
  };
}

/** Returns bindings that give a tenant's kubeconfig each role that the tenant's group has. */
function tenantBindingsOf({ issued, revoked }: KubeconfigRecord, found: readonly Binding[]): readonly Binding[] {
  if (typeof issued.grant === 'string' || revoked !== undefined) return [];
  const group = tenantGroup(issued.grant.tenant);
  return found
    .filter((binding) => !isOurs(binding) && binding.subjects.some(({ kind, name }) => kind === 'Group' && name === group))
    .map(({ kind, metadata: { namespace }, roleRef }) => ({
      apiVersion: RBAC_VERSION,
      kind,
      metadata: {
        // Another role needs another name, because roleRef is immutable.
        name: `${subjectName(issued.id)}:${canonicalHash(roleRef).slice(0, 8)}`,
        ...defined({ namespace }),
        labels: { [KUBECONFIG_LABEL]: issued.id },
        annotations: {},
      },
      roleRef,
      subjects: [subjectOf(issued)],
    }));
}

const isOurs = ({ metadata }: Binding): boolean => KUBECONFIG_LABEL in metadata.labels;

/**
 * True if a binding has the name and the role that its record stands for. Other records must not be trusted, because a user who may bind
 * only a small role could make Slipway grant cluster-admin.
 */
export function isBindingOf(binding: Binding, record: KubeconfigRecord, roles: readonly Role[]): boolean {
  const { issued, revoked } = record;
  const rulesOf = (role: Role | undefined): string => canonicalHash(role?.rules ?? []);
  const role = roles.find(({ metadata }) => metadata.name === roleOf(issued));
  if (issued.impersonates === true && revoked === undefined && rulesOf(role) !== rulesOf(impersonationOf(issued))) return false;
  return placeOf(binding) === placeOf(bindingOf(record)) && binding.roleRef.name === roleOf(issued);
}

function except(roles: readonly Role[], others: readonly Role[]): readonly Role[] {
  const names = new Set(others.map(({ metadata }) => metadata.name));
  return roles.filter(({ metadata }) => !names.has(metadata.name));
}

type BindingChanges = {
  /** Must not overwrite a binding that exists, because it may be that of a revocation which another worker has just written. */
  readonly create: readonly (Role | Binding)[];
  readonly overwrite: readonly Binding[];
  readonly remove: readonly (Binding | Role)[];
};

/**
 * Decides how the bindings that were found in a cluster must change, so that they match the records of unexpired kubeconfigs.
 * @param found Slipway's bindings for these kubeconfigs, and all other bindings if one of the kubeconfigs is a tenant's
 * @param roles Slipway's ClusterRoles for these kubeconfigs
 */
export function decideBindings(records: readonly KubeconfigRecord[], found: readonly Binding[], roles: readonly Role[]): BindingChanges {
  const granted = records.filter(({ issued }) => isRevocable(issued) && issued.grant !== 'backup');
  const wantedRoles = granted.filter(({ issued, revoked }) => issued.impersonates && !revoked).map(({ issued }) => impersonationOf(issued));
  const present = new Map(found.map((binding) => [placeOf(binding), binding]));
  const wanted = new Map(
    granted.flatMap((record) => [bindingOf(record), ...tenantBindingsOf(record, found)]).map((binding) => [placeOf(binding), binding]),
  );
  const isWritten = (binding: Binding): boolean => {
    const there = present.get(placeOf(binding));
    return (
      there?.subjects.length === 0 && there.metadata.annotations[RECORD_ANNOTATION] === binding.metadata.annotations[RECORD_ANNOTATION]
    );
  };
  return {
    create: [
      ...except(wantedRoles, roles),
      ...[...wanted.values()].filter((binding) => binding.subjects.length > 0 && !present.has(placeOf(binding))),
    ],
    overwrite: [...wanted.values()].filter((binding) => binding.subjects.length === 0 && !isWritten(binding)),
    remove: [...found.filter((binding) => isOurs(binding) && !wanted.has(placeOf(binding))), ...except(roles, wantedRoles)],
  };
}
