import type { ClientIdentity } from '../../domain/state/client-identity.ts';
import { certificateExpiry } from './certificate-authority.ts';
import type { ClusterPki } from './cluster-pki.ts';
import { signClientCertificate } from './client-certificate.ts';
import { renderKubeconfig, type OidcUser } from './kubeconfig.ts';

/** The server of a person's kubeconfig. `entry` names the cluster, context and user in the file. */
type PersonAccess = {
  readonly server: string;
  readonly entry: { readonly cluster: string; readonly context: string; readonly user: string };
  readonly extension: Readonly<Record<string, string>>;
};

/** A kubeconfig, and when its certificate expires in epoch milliseconds. */
type SignedKubeconfig = { readonly text: string; readonly expiresAt: number };

/**
 * Creates kubeconfigs on demand and never stores them. Callers must keep them out of Temporal's payloads and out of
 * logs.
 */
export type ClusterCredentials = {
  /**
   * Creates a kubeconfig for the given user and groups. `ttlMs` is an exact lifetime, while `atMostMs` is shortened if the CA expires
   * earlier.
   * @throws CertificateLifetimeError
   */
  personKubeconfig(
    uid: string,
    access: PersonAccess & {
      readonly identity: ClientIdentity;
      readonly actsAs?: ClientIdentity | undefined;
      readonly lifetime: { readonly ttlMs: number } | { readonly atMostMs: number };
    },
  ): Promise<SignedKubeconfig>;
  /** Creates a kubeconfig that holds no certificate of a user, and logs in at the identity provider. */
  oidcKubeconfig(uid: string, access: PersonAccess & OidcUser): Promise<string>;
  /**
   * Creates a kubeconfig for Slipway itself, as kubernetes-admin in the group kubeadm:cluster-admins, which kubeadm 1.29 and later binds to
   * cluster-admin. Avoids system:masters, which bypasses RBAC and cannot be revoked; only kubeadm's super-admin.conf has that group, and it
   * never leaves its Machine.
   */
  adminKubeconfig(
    uid: string,
    access: {
      readonly server: string;
      readonly clusterName: string;
      readonly ttlHours: number;
      readonly tlsServerName?: string;
      readonly proxyUrl?: string | undefined;
    },
  ): Promise<string>;
  /**
   * Creates the discovery file for one Machine's `kubeadm join`. It contains a client certificate, so that no token has
   * to exist in the API server and nothing waits for the bootstrap signer. This works in kubeadm v1.34 for these
   * reasons:
   * - discovery.For uses a discovery file with credentials as the TLS bootstrap configuration
   * (HasAuthenticationCredentials accepts X.509). kubelet-start writes it as bootstrap-kubelet.conf, on a control plane
   * with the local API server's address.
   * - The kubelet's bootstrap.LoadClientConfig uses the file's credentials for its CSR.
   * - The certificate has the Node's own identity. With that, kubeadm may read its configuration and that Node, and the CSR is approved
   * as a renewal, which it is only for the requester's own name. kubeadm's bootstrap group could request any Node's certificate.
   * - The API server uses a certificate's organizations as groups, also with colons in their names.
   * - Only anonymous users may read cluster-info. kubeadm is refused, treats that as "do not refresh" and continues.
   * The certificate is valid for minutes only, because it cannot be revoked.
   */
  bootstrapKubeconfig(
    uid: string,
    access: { readonly server: string; readonly node: string; readonly ttlMinutes: number },
  ): Promise<string>;
};

const MINUTE_MS = 60 * 1000;
const administrator: ClientIdentity = { user: 'kubernetes-admin', groups: ['kubeadm:cluster-admins'] };

export function createCredentials(dependencies: {
  readonly secrets: { loadPki(uid: string): Promise<ClusterPki> };
  /** Returns the current time in epoch milliseconds. */
  readonly now: () => number;
}): ClusterCredentials {
  const issue = async (request: {
    readonly uid: string;
    readonly identity: ClientIdentity;
    readonly lifetime: { readonly ttlMs: number } | { readonly atMostMs: number };
    readonly kubeconfig: Omit<Parameters<typeof renderKubeconfig>[0], 'caPem' | 'certificatePem' | 'privateKeyPem'>;
  }): Promise<SignedKubeconfig> => {
    const { ca } = await dependencies.secrets.loadPki(request.uid);
    const now = dependencies.now();
    const { lifetime, identity } = request;
    const client = await signClientCertificate({
      ca,
      commonName: identity.user,
      organizations: identity.groups,
      now,
      notAfter: 'ttlMs' in lifetime ? now + lifetime.ttlMs : Math.min(now + lifetime.atMostMs, certificateExpiry(ca.certificatePem)),
    });
    const text = renderKubeconfig({ ...request.kubeconfig, ...client, caPem: ca.certificatePem });
    return { text, expiresAt: certificateExpiry(client.certificatePem) };
  };

  return {
    personKubeconfig: (uid, { identity, lifetime, actsAs, ...access }) =>
      issue({ uid, identity, lifetime, kubeconfig: { ...namesOf(access), actsAs } }),
    async oidcKubeconfig(uid, { oidc, clientSecret, ...access }) {
      const { ca } = await dependencies.secrets.loadPki(uid);
      return renderKubeconfig({ ...namesOf(access), oidc, clientSecret, caPem: ca.certificatePem });
    },
    adminKubeconfig: (uid, { ttlHours, ...kubeconfig }) =>
      issue({
        uid,
        identity: administrator,
        lifetime: { ttlMs: ttlHours * 60 * MINUTE_MS },
        kubeconfig: { ...kubeconfig, userName: administrator.user },
      }).then(({ text }) => text),
    bootstrapKubeconfig: (uid, { server, node, ttlMinutes }) =>
      issue({
        uid,
        identity: { user: `system:node:${node}`, groups: ['system:nodes'] },
        lifetime: { ttlMs: ttlMinutes * MINUTE_MS },
        // Only `kubeadm join` reads this kubeconfig, so it keeps kubeadm's default cluster name.
        kubeconfig: { clusterName: 'kubernetes', server, userName: `system:node:${node}` },
      }).then(({ text }) => text),
  };
}

function namesOf({ server, entry, extension }: PersonAccess) {
  return { server, clusterName: entry.cluster, contextName: entry.context, userName: entry.user, extension };
}
