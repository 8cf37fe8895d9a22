import { setTimeout as sleep } from 'node:timers/promises';
import { defined } from '../../api/defined.ts';
import type { OidcLogin } from '../../api/oidc-login.ts';
import { seal } from '../../api/secrets/sealed-box.ts';
import { tenantAdmin } from '../../api/tenant.ts';
import { findAbsence } from '../../domain/access/grants.ts';
import {
  findRevocation,
  isFetchedBy,
  isRevocable,
  type IssuedKubeconfig,
  type KubeconfigRecord,
  type UserRemoval,
} from '../../domain/access/issued-kubeconfig.ts';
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
import { assertCurrentAuthority, type AuthorityDeps } from '../keys/assert-current-authority.ts';
import { apiAccess } from '../kubernetes/api-access.ts';
import { syncAccess, type KubeconfigSyncDeps } from '../kubernetes/sync-access.ts';
import type { ClusterCredentials } from '../pki/cluster-credentials.ts';
import { cancellationSignal } from '../runtime/progress.ts';
import { IdentityRefusedError, KubeconfigNotFoundError, NotRevocableError } from '../runtime/request-errors.ts';
import type { Services } from '../services/services.ts';
import { ifDamaged } from '../store/errors.ts';
import { revealSecret } from '../store/reveal-secret.ts';
import { withinTime } from '../runtime/within-time.ts';
import { toReferredCluster, withRoutes } from '../runtime/placement.ts';

type ClusterReference = { readonly identity: ClusterIdentity; readonly allocation: ClusterAllocation };
/** The user who sends a request, for example "anna@laptop", and the value of their --reason. */
type Asked = { readonly actor?: string; readonly reason?: string };

/** IDs of a cluster's kubeconfigs. `ids` are revoked, and `left` are not. */
type Fetched = { readonly cluster: ClusterReference; readonly ids: readonly string[]; readonly left: readonly string[] };

/** Timeout for the API server while a user waits. The health watch does later what is left. */
const apiPatienceMs = 15_000;
/** Pause before the one retry, which helps if the load balancer has just lost an API server. */
const retryAfterMs = 500;
/** Time in which an open backup notices that its kubeconfig is revoked, and ends its API server. */
const closeBackupMs = 2_500;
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
    AuthorityDeps &
    Parameters<typeof revealSecret>[0] &
    Pick<Services, 'findRequester'> & {
      readonly credentials: Pick<ClusterCredentials, 'personKubeconfig' | 'oidcKubeconfig'>;
      readonly records: Pick<Services['records'], 'load'>;
    },
) {
  const { credentials, kubeconfigs, now } = deps;
  const listValid = async (uid: string, id?: string) => (await kubeconfigs.list(uid, id)).filter(({ issued }) => issued.expiresAt > now());
  const revoke = async (uid: string, record: KubeconfigRecord): Promise<void> => {
    await kubeconfigs.add(uid, record);
    if (record.issued.grant !== 'backup') await deps.marks.add(record.issued);
  };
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
    ): Promise<{ sealed: string }> {
      const { cluster, id, identity: named, tenant, ttlMs } = request;
      const problem =
        (named === undefined ? undefined : findIdentityProblem(named)) ?? (ttlMs === undefined ? undefined : findLifetimeProblem(ttlMs));
      if (problem !== undefined) throw new IdentityRefusedError(problem);
      const grant = tenant === undefined ? (named === undefined ? 'admin' : 'none') : { tenant };
      const { uid, name } = cluster.identity;
      if (tenant !== undefined && findAbsence(await deps.grantHistory(uid), tenant)?.until === Infinity) {
        throw new IdentityRefusedError(
          `tenant ${tenant} has left cluster ${name}. No certificate was issued. Apply a manifest with the tenant first`,
        );
      }
      // The certificate has no name that others bind. A tenant's roles are bound to the kubeconfig's own group, which impersonation keeps.
      const own = { user: subjectName(id), groups: named !== undefined && tenant !== undefined ? [subjectName(id)] : [] };
      const actsAs = named && { ...named, groups: [...named.groups, ...own.groups] };
      // The time of the request counts, because its user may have been removed while it waited for a worker.
      const { at: issuedAt, user: fetchedBy } = await deps.findRequester();
      await assertCurrentAuthority(deps, uid);
      const { text, expiresAt } = await credentials.personKubeconfig(uid, {
        ...entryOf(cluster, named?.user ?? (tenant === undefined ? undefined : tenantAdmin(tenant))),
        identity: own,
        actsAs,
        lifetime: ttlMs === undefined ? { atMostMs: grant === 'admin' ? clientLifetimes.admin : clientLifetimes.user } : { ttlMs },
      });
      const holder = { ...(actsAs === undefined ? own : { ...actsAs, impersonates: true as const }), ...defined({ fetchedBy }) };
      await kubeconfigs.add(uid, { issued: { ...callerOf(request), id, grant, ...holder, issuedAt, expiresAt } });
      return { sealed: seal(request.recipient, text, 'kubeconfig') };
    },

    /** Returns a kubeconfig that logs in at the identity provider. It holds no secret. */
    async renderOidcKubeconfig({ cluster, oidc }: { cluster: ClusterReference; oidc: OidcLogin }): Promise<string> {
      await assertCurrentAuthority(deps, cluster.identity.uid);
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
      await assertCurrentAuthority(deps, cluster.identity.uid);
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
      if (!isRevocable(issued)) {
        throw new NotRevocableError(
          `kubeconfig ${id} cannot be revoked, because an earlier release has put the name ${issued.user} into its certificate. Nothing was changed. Take that user and its groups out of the cluster's bindings, or rotate the key ca (docs/leaks.md).`,
        );
      }
      await revoke(uid, { issued, revoked: { ...callerOf(request), at: now() } });
      return issued;
    },

    /**
     * Revokes the kubeconfigs that a removed user has fetched, in all clusters. For each managed cluster, returns them, and also the
     * kubeconfigs of earlier releases that may be this user's and stay valid.
     */
    async revokeKubeconfigsOf(removal: UserRemoval): Promise<readonly Fetched[]> {
      const all: Fetched[] = [];
      for (const uid of await kubeconfigs.listClusters()) {
        const [ids, left]: [string[], IssuedKubeconfig[]] = [[], []];
        for (const { issued, revoked: before } of await listValid(uid)) {
          const revoked = findRevocation(issued, [removal], []);
          if (revoked !== undefined) await revoke(uid, { issued, revoked }).then(() => ids.push(issued.id));
          else if (!before && (issued.fetchedBy === undefined || isFetchedBy(issued, removal.user)) && issued.issuedAt <= removal.at) {
            left.push(issued);
          }
        }
        const { identity, allocation, deletedAt } = (await deps.records.load(uid).catch(ifDamaged(undefined))) ?? {};
        if (identity && allocation && deletedAt === undefined) {
          all.push({ cluster: { identity, allocation }, ids, left: left.map(({ id }) => id) });
        }
      }
      return all.filter(({ ids, left }) => ids.length + left.length > 0);
    },

    /** Grants or withdraws the rights of one kubeconfig in the cluster. `pending` says why that was not possible now. */
    async syncKubeconfig({ cluster, id }: { cluster: ClusterReference; id: string }): Promise<{ readonly pending?: string }> {
      const access = apiAccess({ cluster: cluster.identity, allocation: cluster.allocation });
      try {
        if ((await kubeconfigs.list(access.clusterUid, id))[0]?.issued.grant === 'backup') {
          await sleep(closeBackupMs);
          return {};
        }
        await withinTime(cancellationSignal(), apiPatienceMs, (signal) => {
          const sync = () => syncAccess(deps, { access, id }, signal);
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
