/** Label of a tenant's Namespaces. Its value is the tenant's name. */
export const TENANT_LABEL = 'slipway.dev/tenant';

/** Key of the label and taint that dedicate a Node to a tenant. Kubernetes does not let a kubelet set labels of this domain. */
export const POOL_KEY = 'node-restriction.kubernetes.io/tenant';

/** Longest name of a tenant. It leaves room for the prefixes that Slipway adds in object names and in the admin's certificate. */
export const TENANT_NAME_LENGTH = 40;

/** Returns the group whose members administer the tenant's Namespaces. */
export const tenantGroup = (tenant: string): string => `slipway:tenant:${tenant}`;

/** Returns the name for a tenant's admin that `get kubeconfig` uses without --user. */
export const tenantAdmin = (tenant: string): string => `${tenantGroup(tenant)}:admin`;
