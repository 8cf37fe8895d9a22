import { z } from 'zod';
import { defined } from '../../api/defined.ts';
import type { LabelSelector } from '../../api/label-selector.ts';
import { bindingSchema, RBAC_VERSION, type Binding } from '../../api/binding.ts';
import { decideWithdrawal, findEnded, type GrantHistory, type Grants } from '../../domain/access/grants.ts';
import type { IssuedKubeconfig, KubeconfigRecord } from '../../domain/access/issued-kubeconfig.ts';
import { decideBindings, isBindingOf, KUBECONFIG_LABEL, RECORD_ANNOTATION, type Role } from '../../domain/access/kubeconfig-bindings.ts';
import type { ApiAccess, WorkloadCluster } from '../seams/workload-cluster.ts';
import { kubeconfigRecordSchema } from '../../stored/schemas/kubeconfigs.ts';
import type { IssuedKubeconfigs } from '../store/issued-kubeconfigs.ts';
import { parseJson } from '../store/store-json.ts';

export type KubeconfigSyncDeps = {
  readonly workload: Pick<WorkloadCluster, 'readObjects' | 'deliver' | 'deleteObject'>;
  readonly kubeconfigs: IssuedKubeconfigs;
  readonly grantHistory: (uid: string) => Promise<GrantHistory>;
  /** The copies of revocations beside the backups. */
  readonly marks: {
    list(how: { readonly isFresh: boolean }): Promise<ReadonlySet<string>>;
    add(issued: IssuedKubeconfig): Promise<void>;
  };
  /** Starts a backup of a cluster in which access has ended, and does not wait for it. */
  readonly backUpRevocation: (uid: string) => Promise<void>;
  readonly now: () => number;
};

type Request = {
  readonly access: ApiAccess;
  /** ID of the only kubeconfig to look at. A user waits for it, so the API servers must confirm the change. Undefined: all. */
  readonly id?: string;
  /** Set after a restore. 'clone': the data comes from a cluster with another certificate authority, so the records in it are of no use. */
  readonly restored?: 'own' | 'clone';
  /** What the ClusterResourceSets granted that the running operation replaces. */
  readonly replaced?: readonly Grants[];
};

/** Simultaneous lists that confirm a change. Each has its own connection, so the load balancer spreads them over the API servers. */
const confirmingReads = 7;

const roleSchema = z.object({
  apiVersion: z.string(),
  kind: z.string(),
  metadata: z.object({ name: z.string(), labels: z.record(z.string(), z.string()) }),
  rules: z.unknown().optional(),
});

function readRecord(binding: Binding, roles: readonly Role[]): KubeconfigRecord | undefined {
  const record = kubeconfigRecordSchema.safeParse(parseJson(binding.metadata.annotations[RECORD_ANNOTATION] ?? '')).data;
  return record !== undefined && isBindingOf(binding, record, roles) ? record : undefined;
}

const isOfTenant = ({ issued }: KubeconfigRecord): boolean => typeof issued.grant !== 'string';
const isRevoking = ({ issued, revoked, isWithdrawn }: KubeconfigRecord): boolean =>
  revoked !== undefined && isWithdrawn !== true && issued.grant !== 'backup';

function createReader({ workload }: KubeconfigSyncDeps, access: ApiAccess, signal: AbortSignal) {
  const read = async <T>(schema: z.ZodType<T>, kind: string, selector?: LabelSelector): Promise<readonly T[]> => {
    const found: T[] = [];
    const onPage = (objects: readonly unknown[]) => found.push(...objects.flatMap((object) => schema.safeParse(object).data ?? []));
    await workload.readObjects(access, { apiVersion: RBAC_VERSION, kind, ...defined({ selector }) }, { signal, onPage });
    return found;
  };
  const allBindings = async () =>
    (await Promise.all([read(bindingSchema, 'RoleBinding'), read(bindingSchema, 'ClusterRoleBinding')])).flat();
  return { read, allBindings };
}

/** Ends the access that has left the manifest or was revoked, gives kubeconfigs theirs, and backs up if any has ended. Idempotent. */
export async function syncAccess(deps: KubeconfigSyncDeps, request: Request, signal: AbortSignal): Promise<void> {
  // A binding that cannot be deleted must not delay a revocation.
  const [withdrawal] = await Promise.allSettled([request.id === undefined && withdrawGrants(deps, request, signal)]);
  const hasRevoked = await syncKubeconfigs(deps, request, signal);
  if (withdrawal.status === 'rejected') throw withdrawal.reason;
  const uid = request.access.clusterUid;
  // Of several revocations, only the last starts a backup.
  const isLast = hasRevoked && !(await deps.kubeconfigs.list(uid)).some(isRevoking);
  if (withdrawal.value || isLast) await deps.backUpRevocation(uid);
}

/** Takes the grants that have left the ClusterResourceSets out of the cluster's bindings. Returns true if there were any. */
async function withdrawGrants(deps: KubeconfigSyncDeps, { access, replaced }: Request, signal: AbortSignal): Promise<boolean> {
  const readEnded = async () => {
    const history = await deps.grantHistory(access.clusterUid);
    const present = history.at(-1);
    return present && { present, ended: findEnded(present, history, replaced) };
  };
  if (((await readEnded())?.ended.length ?? 0) === 0) return false;
  const found = await createReader(deps, access, signal).allBindings();
  // Reads the store again, so that it has the manifest of each binding that a step has just delivered.
  const { present, ended = [] } = (await readEnded()) ?? {};
  if (present === undefined) return false;
  const { remove, narrow } = decideWithdrawal(found, present, ended);
  for (const binding of remove) await deps.workload.deleteObject(access, binding, signal);
  if (narrow.length > 0) await deps.workload.deliver(access, { objects: narrow, strategy: 'Reconcile' }, signal);
  return remove.length + narrow.length > 0;
}

/**
 * Makes a cluster's bindings match the kubeconfigs in the store, and removes expired ones from both. First copies to the store what only
 * the cluster or the marks have, because the store may be new or restored from its own backup. Returns true if it has revoked any.
 */
async function syncKubeconfigs(deps: KubeconfigSyncDeps, { access, id, restored }: Request, signal: AbortSignal): Promise<boolean> {
  const [{ workload, kubeconfigs, marks, now }, uid] = [deps, access.clusterUid];
  const { read, allBindings } = createReader(deps, access, signal);
  const ours: LabelSelector =
    id === undefined ? { matchExpressions: [{ key: KUBECONFIG_LABEL, operator: 'Exists' }] } : { matchLabels: { [KUBECONFIG_LABEL]: id } };

  // Roles are read after the bindings, because they are created before them.
  const labelled = await read(bindingSchema, 'ClusterRoleBinding', ours);
  const roles = await read(roleSchema, 'ClusterRole', ours);
  const copies = restored === 'clone' ? [] : labelled.flatMap((binding) => readRecord(binding, roles) ?? []);
  const hasTenants = restored !== undefined || [...copies, ...(await kubeconfigs.list(uid, id))].some(isOfTenant);
  const found = hasTenants ? await allBindings() : labelled;

  // Reads the store after the cluster, so that it has the record of each binding that another worker has just made.
  const known = new Map((await kubeconfigs.list(uid, id)).map((record) => [record.issued.id, record]));
  const news = copies.filter(({ issued, revoked }) => !known.has(issued.id) || (revoked && !known.get(issued.id)?.revoked));
  const marked = id === undefined && known.size + news.length > 0 ? await marks.list({ isFresh: restored !== undefined }) : undefined;
  const onlyMarked = [...known.values(), ...news].filter(({ issued, revoked }) => !revoked && marked?.has(issued.id));
  const byMark = { schemaVersion: 1, actor: 'unknown', reason: 'it is marked as revoked beside the backups', at: now() } as const;
  const added = [...news.filter(({ revoked }) => revoked), ...onlyMarked.map(({ issued }) => ({ issued, revoked: byMark })), ...news];
  for (const record of added) await kubeconfigs.add(uid, record);
  const stored = added.length === 0 ? [...known.values()] : await kubeconfigs.list(uid, id);

  const valid = stored.filter(({ issued }) => issued.expiresAt > now());
  const concerned = found.filter(({ metadata }) => id === undefined || (metadata.labels[KUBECONFIG_LABEL] ?? id) === id);
  const { create, overwrite, remove } = decideBindings(valid, concerned, roles);
  // Takes rights away first, so that a binding which cannot be created does not delay a revocation.
  if (overwrite.length > 0) await workload.deliver(access, { objects: overwrite, strategy: 'Reconcile' }, signal);
  // RoleBindings come first in `found`. They are deleted first, because the ClusterRoleBinding is what tells a retry to look for them.
  for (const object of remove) await workload.deleteObject(access, object, signal);
  const revoked = valid.filter((record) => record.revoked !== undefined && record.issued.grant !== 'backup');
  for (const record of revoked.filter(isRevoking)) await kubeconfigs.markWithdrawn(uid, record);
  for (const record of stored.filter((each) => !valid.includes(each))) await kubeconfigs.forget(uid, record.issued.id);
  if (create.length > 0) await workload.deliver(access, { objects: create, strategy: 'ApplyOnce' }, signal);

  if (id === undefined) {
    for (const { issued } of revoked) await marks.add(issued);
    return overwrite.length > 0;
  }
  // An API server authorizes from its own cache, which can be seconds behind etcd, but it catches up before it answers a list.
  for (const kind of [
    'ClusterRoleBinding',
    ...(hasTenants ? ['RoleBinding'] : []),
    ...(stored[0]?.issued.impersonates ? ['ClusterRole'] : []),
  ]) {
    await Promise.all(Array.from({ length: confirmingReads }, () => read(z.unknown(), kind, ours)));
  }
  return overwrite.length > 0;
}
