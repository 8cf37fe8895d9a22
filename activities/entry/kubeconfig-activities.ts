import { setTimeout as sleep } from 'node:timers/promises';
import { defined } from '../../api/defined.ts';
import type { OidcLogin } from '../../api/oidc-login.ts';
import { seal } from '../../api/secrets/sealed-box.ts';
import { tenantAdmin } from '../../api/tenant.ts';
import type { IssuedKubeconfig, KubeconfigRecord } from '../../domain/access/issued-kubeconfig.ts';
import {
  clientLifetimes,
  findIdentityProblem,
  findLifetimeProblem,
  subjectName,
  type ClientIdentity,
} from '../../domain/state/client-identity.ts';
import type { ClusterAllocation } from '../../domain/network/cluster-network.ts';
import { scrub } from '../../domain/secrets/scrub.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import { apiAccess } from '../kubernetes/api-access.ts';
import { syncKubeconfigs, type KubeconfigSyncDeps } from '../kubernetes/sync-kubeconfigs.ts';
import type { ClusterCredentials } from '../pki/cluster-credentials.ts';
import { cancellationSignal } from '../runtime/progress.ts';
import { IdentityRefusedError, KubeconfigNotFoundError, NotRevocableError } from '../runtime/request-errors.ts';
import { revealSecret } from '../store/reveal-secret.ts';
import { withinTime } from '../runtime/within-time.ts';
import { toReferredCluster, withRoutes } from '../runtime/placement.ts';

type ClusterReference = { readonly identity: ClusterIdentity; readonly allocation: ClusterAllocation };
/** The user who sends a request, for example "anna@laptop", and the value of their --reason. */
type Asked = { readonly actor?: string; readonly reason?: string };

/** Timeout for the API server while a user waits. The health watch does later what is left. */
const apiPatienceMs = 15_000;
/** Pause before the one retry, which helps if the load balancer has just lost an API server. */
const retryAfterMs = 500;
/** Characters that are kept of a reason. The record must fit into an annotation. */
const reasonLength = 1_000;

const callerOf = ({ actor = 'unknown', reason }: Asked) => ({
  schemaVersion: 1 as const,
  actor,
  ...defined({ reason: reason?.slice(0, reasonLength) }),
});

/** Returns the server and the names in a kubeconfig. `user` is undefined for an administrator. */
function entryOf({ identity, allocation }: ClusterReference, user: string | undefined) {
  const { installation, name, uid } = identity;
  const cluster = `slipway-${name}`;
  const person = user === undefined ? cluster : `${user}@${cluster}`;
  return {
    server: apiAccess({ cluster: identity, allocation }).server,
    entry: { cluster, context: person, user: person },
    extension: { cluster: name, uid, installation },
  };
}

/** Issues, lists and revokes the kubeconfigs of a cluster. */
export function createKubeconfigActivities(
  deps: KubeconfigSyncDeps &
    Parameters<typeof revealSecret>[0] & { readonly credentials: Pick<ClusterCredentials, 'personKubeconfig' | 'oidcKubeconfig'> },
) {
  const { credentials, kubeconfigs, now } = deps;
  const listValid = async (uid: string, id?: string) => (await kubeconfigs.list(uid, id)).filter(({ issued }) => issued.expiresAt > now());
  const activities = {
    /**
     * Signs a certificate and records it. It has Slipway's grant once `syncKubeconfig` has run.
     * @throws IdentityRefusedError if user, group or lifetime is not allowed. The CLI checks this too, but may be of
     * another version.
     */
    async issueKubeconfig(
      request: Asked & {
        cluster: ClusterReference;
        /** The workflow chooses the ID, so that a retry leaves no second record. */
        id: string;
        recipient: string;
        /** User and groups that the person has asked for. Undefined: an administrator of the cluster or of `tenant`. */
        identity?: ClientIdentity;
        tenant?: string;
        ttlMs?: number;
      },
    ): Promise<{ sealed: string; grant: IssuedKubeconfig['grant'] }> {
      const { cluster, id, identity: named, tenant, ttlMs } = request;
      const problem =
        (named === undefined ? undefined : findIdentityProblem(named)) ?? (ttlMs === undefined ? undefined : findLifetimeProblem(ttlMs));
      if (problem !== undefined) throw new IdentityRefusedError(problem);
      const grant = tenant === undefined ? (named === undefined ? 'admin' : 'none') : { tenant };
      const own = grant === 'none' ? [] : [subjectName(id)];
      const identity = named === undefined ? { user: subjectName(id), groups: [] } : { ...named, groups: [...named.groups, ...own] };
      const { uid } = cluster.identity;
      const { text, expiresAt } = await credentials.personKubeconfig(uid, {
        ...entryOf(cluster, named?.user ?? (tenant === undefined ? undefined : tenantAdmin(tenant))),
        identity,
        lifetime: ttlMs === undefined ? { atMostMs: grant === 'admin' ? clientLifetimes.admin : clientLifetimes.user } : { ttlMs },
      });
      await kubeconfigs.add(uid, { issued: { ...callerOf(request), id, grant, ...identity, issuedAt: now(), expiresAt } });
      return { sealed: seal(request.recipient, text, 'kubeconfig'), grant };
    },

    /** Returns a kubeconfig that logs in at the identity provider. It holds no secret. */
    async renderOidcKubeconfig({ cluster, oidc }: { cluster: ClusterReference; oidc: OidcLogin }): Promise<string> {
      return credentials.oidcKubeconfig(cluster.identity.uid, { ...entryOf(cluster, 'oidc'), oidc });
    },

    /** Returns that kubeconfig with the client's secret, sealed to `recipient`. Read-only users cannot ask for it. */
    async sealOidcKubeconfig({
      cluster,
      oidc,
      recipient,
    }: {
      cluster: ClusterReference;
      oidc: OidcLogin;
      recipient: string;
    }): Promise<string> {
      const clientSecret = oidc.clientSecret && (await revealSecret(deps, oidc.clientSecret));
      const text = await credentials.oidcKubeconfig(cluster.identity.uid, { ...entryOf(cluster, 'oidc'), oidc, clientSecret });
      return seal(recipient, text, 'kubeconfig');
    },

    /** Lists the kubeconfigs that have not expired, oldest first. */
    async listKubeconfigs({ uid }: { uid: string }): Promise<readonly KubeconfigRecord[]> {
      return listValid(uid);
    },

    /**
     * Records a revocation. It takes effect once `syncKubeconfig` has run.
     * @throws KubeconfigNotFoundError, NotRevocableError
     */
    async revokeKubeconfig(request: Asked & { cluster: ClusterReference; id: string }): Promise<IssuedKubeconfig> {
      const { id } = request;
      const { name, uid } = request.cluster.identity;
      const issued = (await listValid(uid, id)).find((record) => record.issued.id === id)?.issued;
      if (issued === undefined) {
        throw new KubeconfigNotFoundError(`cluster ${name} has no kubeconfig ${id}, or it has expired. Run: slipway access list ${name}`);
      }
      if (issued.grant === 'none') {
        throw new NotRevocableError(
          `kubeconfig ${id} cannot be revoked, because Slipway has granted it nothing. Nothing was changed. Remove user ${issued.user} and its groups from the cluster's bindings.`,
        );
      }
      await kubeconfigs.add(uid, { issued, revoked: { ...callerOf(request), at: now() } });
      return issued;
    },

    /** Grants or withdraws the rights of one kubeconfig in the cluster. `pending` says why that was not possible now. */
    async syncKubeconfig({ cluster, id }: { cluster: ClusterReference; id: string }): Promise<{ readonly pending?: string }> {
      const access = apiAccess({ cluster: cluster.identity, allocation: cluster.allocation });
      try {
        await withinTime(cancellationSignal(), apiPatienceMs, (signal) => {
          const sync = () => syncKubeconfigs(deps, { access, id }, signal);
          return sync().catch((error: unknown) => (signal.aborted ? Promise.reject(error) : sleep(retryAfterMs).then(sync)));
        });
        return {};
      } catch (error) {
        return { pending: scrub(error instanceof Error ? error.message : String(error)) };
      }
    },
  };
  return withRoutes(activities, { syncKubeconfig: toReferredCluster });
}
