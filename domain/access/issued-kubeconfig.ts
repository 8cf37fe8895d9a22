import { tenantGroup } from '../../api/tenant.ts';
import type { ClientIdentity } from '../state/client-identity.ts';
import { findAbsence, type GrantHistory } from './grants.ts';

export const KUBECONFIG_ID = /^[0-9a-f]{12}$/;

/** Who has asked, for example "anna@laptop", and why. */
type Stored = { readonly schemaVersion: 1; readonly actor: string; readonly reason?: string };

/** What Slipway remembers of a kubeconfig that it has issued. It holds no key. Times are epoch milliseconds. */
export type IssuedKubeconfig = Stored &
  ClientIdentity & {
    readonly id: string;
    /** The rights that Slipway grants. 'none': only the cluster's own RBAC for `user` and `groups` applies. 'backup': it reads an open backup. */
    readonly grant: 'admin' | 'none' | 'backup' | { readonly tenant: string };
    /** True if the certificate has only the kubeconfig's own name, which may impersonate `user` and `groups`. */
    readonly impersonates?: true;
    /** The user whom Temporal has authenticated. Undefined: the installation was open, or the release earlier. */
    readonly fetchedBy?: string;
    readonly issuedAt: number;
    readonly expiresAt: number;
  };

export type Revocation = Stored & { readonly at: number };

export type KubeconfigRecord = {
  readonly issued: IssuedKubeconfig;
  readonly revoked?: Revocation;
  /** True once the API server has confirmed that the revoked kubeconfig's rights are gone. */
  readonly isWithdrawn?: true;
};

/** False only for a kubeconfig of an earlier release whose certificate has nothing but the names that the cluster's owner binds. */
export const isRevocable = ({ grant, impersonates }: IssuedKubeconfig): boolean => grant !== 'none' || impersonates === true;

/** Returns the tenants whose rights a kubeconfig has. */
export function tenantsOf({ grant, groups }: IssuedKubeconfig): readonly string[] {
  const prefix = tenantGroup('');
  const byGroup = groups.flatMap((group) => (group.startsWith(prefix) ? group.slice(prefix.length) : []));
  return typeof grant === 'string' ? byGroup : [grant.tenant, ...byGroup];
}

/** True if a user of Slipway has fetched the kubeconfig. If Temporal has named nobody, the name in `actor` is all that is known. */
export function isFetchedBy({ fetchedBy, actor }: IssuedKubeconfig, user: string): boolean {
  return (fetchedBy ?? actor.replace(/@[^@]*$/, '')) === user;
}

export type UserRemoval = { readonly user: string; readonly at: number; readonly actor: string };

/** Returns the revocation that follows if the kubeconfig's user was removed, or its tenant has left, since it was issued. */
export function findRevocation(issued: IssuedKubeconfig, removals: readonly UserRemoval[], history: GrantHistory): Revocation | undefined {
  if (!isRevocable(issued)) return undefined;
  const removal = removals.find(({ user, at }) => isFetchedBy(issued, user) && issued.issuedAt <= at);
  if (removal !== undefined) return { schemaVersion: 1, actor: removal.actor, reason: `user ${removal.user} was removed`, at: removal.at };
  for (const tenant of tenantsOf(issued)) {
    const { from: at, until = 0 } = findAbsence(history, tenant) ?? {};
    if (at !== undefined && issued.issuedAt < until) return { schemaVersion: 1, actor: 'slipway', reason: `tenant ${tenant} has left`, at };
  }
  return undefined;
}
