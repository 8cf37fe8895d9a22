import { defined } from '../../api/defined.ts';
import { DEFAULT_LIMITS, generateTenant } from '../../api/generate/tenant.ts';
import { NAME_LENGTHS } from '../../api/limits.ts';
import { parseQuantity } from '../../api/quantity.ts';
import { TENANT_NAME_LENGTH } from '../../api/tenant.ts';
import { checkName, checkNamespace } from '../../api/validation/names.ts';
import { checkUnit } from '../../api/validation/quantities.ts';
import { checkThat, type Check, type Wrong } from '../../api/validation/wrong.ts';
import { refuseWrong } from './generate-flags.ts';

export type TenantFlags = Readonly<Record<'cluster' | 'cpu' | 'memory' | 'storage' | 'pods', string>> & {
  readonly namespace?: readonly string[];
  readonly adminGroup?: readonly string[];
  readonly pool?: true;
  readonly targetNamespace?: string;
};

const checkQuantity = (resource: string, text: string): Wrong | undefined =>
  parseQuantity(text) === undefined
    ? { message: 'is not a quantity', expected: `write a quantity such as ${resource === 'cpu' ? '4 or 500m' : '8Gi or 512Mi'}` }
    : checkUnit(resource, text);

const checkCount: Check<string> = (text) =>
  /^\d{1,6}$/.test(text) ? undefined : { message: 'is not a whole number', expected: 'write a number such as 50' };

const checkOwnNamespace: Check<string> = (name) =>
  checkNamespace(name) ??
  (name === 'default' || name.startsWith('kube-')
    ? { message: `Namespace ${name} is reserved by Kubernetes`, expected: 'use another name' }
    : undefined);

/** Requires a prefix, because the groups of a ClusterLogin always have one. A group such as system:authenticated would admit everybody. */
const checkAdminGroup = checkThat(/^(?!system:)[^\s:#]+[:#]\P{Cc}+$/u, {
  message: "is not the name of an identity provider's group",
  expected: 'write it with the groupsPrefix of the ClusterLogin, such as oidc:team-red',
});

/** Returns the manifest of a tenant. @throws UsageError for a flag that is not valid */
export function generateTenantFrom(name: string, flags: TenantFlags): string {
  const { cluster, cpu, memory, storage, pods, namespace = [name], adminGroup = [], pool, targetNamespace } = flags;
  refuseWrong('NAME', checkName(TENANT_NAME_LENGTH)(name));
  refuseWrong('--cluster', checkName(NAME_LENGTHS.cluster)(cluster));
  for (const each of namespace) refuseWrong(flags.namespace === undefined ? 'NAME' : '--namespace', checkOwnNamespace(each));
  for (const [resource, amount] of Object.entries({ cpu, memory, storage })) refuseWrong(`--${resource}`, checkQuantity(resource, amount));
  for (const group of adminGroup) refuseWrong('--admin-group', checkAdminGroup(group));
  refuseWrong('--pods', checkCount(pods));
  if (targetNamespace !== undefined) refuseWrong('--target-namespace', checkNamespace(targetNamespace));
  const quota = { cpu, memory, storage, pods };
  return generateTenant({
    name,
    cluster,
    namespaces: [...new Set(namespace)],
    adminGroups: [...new Set(adminGroup)],
    quota,
    hasPool: pool === true,
    ...defined({ targetNamespace }),
  });
}

/** Returns a warning for each quota that is too small for one container with the LimitRange's defaults. */
export function warnOfSmallQuotas(flags: TenantFlags): readonly string[] {
  return (['cpu', 'memory', 'storage'] as const)
    .filter((resource) => (parseQuantity(flags[resource], 1000) ?? 0) < (parseQuantity(DEFAULT_LIMITS[resource], 1000) ?? 0))
    .map(
      (resource) =>
        `--${resource} ${flags[resource]} is below ${DEFAULT_LIMITS[resource]}, the default limit of a container, so Pods without a lower limit of their own are refused; raise it, or lower the default in the LimitRange`,
    );
}
