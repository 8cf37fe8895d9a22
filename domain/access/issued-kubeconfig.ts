import type { ClientIdentity } from '../state/client-identity.ts';

export const KUBECONFIG_ID = /^[0-9a-f]{12}$/;

/** Who has asked, for example "anna@laptop", and why. */
type Stored = { readonly schemaVersion: 1; readonly actor: string; readonly reason?: string };

/** What Slipway remembers of a kubeconfig that it has issued. It holds no key. Times are epoch milliseconds. */
export type IssuedKubeconfig = Stored &
  ClientIdentity & {
    readonly id: string;
    /** The rights that Slipway grants. With 'none', only the cluster's own RBAC for `user` and `groups` applies, so nothing can be revoked. */
    readonly grant: 'admin' | 'none' | { readonly tenant: string };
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
