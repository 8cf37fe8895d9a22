import { z } from 'zod';
import { defined } from '../../api/defined.ts';
import type { LabelSelector } from '../../api/label-selector.ts';
import type { KubeconfigRecord } from '../../domain/access/issued-kubeconfig.ts';
import {
  decideBindings,
  isBindingOf,
  KUBECONFIG_LABEL,
  RBAC_VERSION,
  RECORD_ANNOTATION,
  type Binding,
} from '../../domain/access/kubeconfig-bindings.ts';
import type { ApiAccess, WorkloadCluster } from '../seams/workload-cluster.ts';
import { kubeconfigRecordSchema } from '../../stored/schemas/kubeconfigs.ts';
import type { IssuedKubeconfigs } from '../store/issued-kubeconfigs.ts';
import { parseJson } from '../store/store-json.ts';

export type KubeconfigSyncDeps = {
  readonly workload: Pick<WorkloadCluster, 'readObjects' | 'deliver' | 'deleteObject'>;
  readonly kubeconfigs: IssuedKubeconfigs;
  readonly now: () => number;
};

type Request = {
  readonly access: ApiAccess;
  /** ID of the only kubeconfig to look at. A user waits for it, so the API servers must confirm the change. Undefined: all. */
  readonly id?: string;
  /** True if the cluster's data comes from a cluster with another certificate authority, so the records in it are of no use. */
  readonly isClone?: boolean;
};

/** Simultaneous lists that confirm a change. Each has its own connection, so the load balancer spreads them over the API servers. */
const confirmingReads = 7;

const texts = z.record(z.string(), z.string()).default({});
const reference = z.object({ apiGroup: z.string().exactOptional(), kind: z.string(), name: z.string() });
const bindingSchema = z.object({
  apiVersion: z.string(),
  kind: z.string(),
  metadata: z.object({ name: z.string(), namespace: z.string().exactOptional(), labels: texts, annotations: texts }),
  roleRef: reference,
  subjects: z.array(reference).default([]),
});

function readRecord(binding: Binding): KubeconfigRecord | undefined {
  const record = kubeconfigRecordSchema.safeParse(parseJson(binding.metadata.annotations[RECORD_ANNOTATION] ?? '')).data;
  return record !== undefined && isBindingOf(binding, record) ? record : undefined;
}

const isOfTenant = ({ issued }: KubeconfigRecord): boolean => typeof issued.grant !== 'string';

/**
 * Makes a cluster's bindings match the kubeconfigs in the store, and removes expired ones from both. First copies to the store the records
 * that only the cluster has, because the store may be new or restored from its own backup. Idempotent.
 */
export async function syncKubeconfigs(
  { workload, kubeconfigs, now }: KubeconfigSyncDeps,
  { access, id, isClone = false }: Request,
  signal: AbortSignal,
): Promise<void> {
  const uid = access.clusterUid;
  const read = async (kind: string, selector?: LabelSelector): Promise<readonly Binding[]> => {
    const bindings: Binding[] = [];
    const onPage = (objects: readonly unknown[]) => bindings.push(...objects.map((object) => bindingSchema.parse(object)));
    await workload.readObjects(access, { apiVersion: RBAC_VERSION, kind, ...defined({ selector }) }, { signal, onPage });
    return bindings;
  };
  const ours: LabelSelector =
    id === undefined ? { matchExpressions: [{ key: KUBECONFIG_LABEL, operator: 'Exists' }] } : { matchLabels: { [KUBECONFIG_LABEL]: id } };

  const labelled = await read('ClusterRoleBinding', ours);
  const copies = labelled.flatMap((binding) => readRecord(binding) ?? []);
  const hasTenants = [...copies, ...(await kubeconfigs.list(uid, id))].some(isOfTenant);
  const found = hasTenants ? (await Promise.all([read('RoleBinding'), read('ClusterRoleBinding')])).flat() : labelled;

  // Reads the store after the cluster, so that it has the record of each binding that another worker has just made.
  const stored = new Map((await kubeconfigs.list(uid, id)).map((record) => [record.issued.id, record]));
  for (const copy of isClone ? [] : copies) {
    const known = stored.get(copy.issued.id);
    if (known !== undefined && (known.revoked !== undefined || copy.revoked === undefined)) continue;
    await kubeconfigs.add(uid, copy);
    stored.set(copy.issued.id, { ...copy, ...known });
  }

  const valid = [...stored.values()].filter(({ issued }) => issued.expiresAt > now());
  const concerned = found.filter(({ metadata }) => id === undefined || (metadata.labels[KUBECONFIG_LABEL] ?? id) === id);
  const { create, overwrite, remove } = decideBindings(valid, concerned);
  // Takes rights away first, so that a binding which cannot be created does not delay a revocation.
  if (overwrite.length > 0) await workload.deliver(access, { objects: overwrite, strategy: 'Reconcile' }, signal);
  // RoleBindings come first in `found`. They are deleted first, because the ClusterRoleBinding is what tells a retry to look for them.
  for (const binding of remove) await workload.deleteObject(access, binding, signal);
  for (const record of stored.values()) {
    if (!valid.includes(record)) await kubeconfigs.forget(uid, record.issued.id);
    else if (record.revoked !== undefined && record.isWithdrawn !== true) await kubeconfigs.markWithdrawn(uid, record.issued.id);
  }
  if (create.length > 0) await workload.deliver(access, { objects: create, strategy: 'ApplyOnce' }, signal);

  if (id === undefined) return;
  // An API server authorizes from its own cache, which can be seconds behind etcd, but it catches up before it answers a list.
  for (const kind of hasTenants ? ['ClusterRoleBinding', 'RoleBinding'] : ['ClusterRoleBinding']) {
    await Promise.all(Array.from({ length: confirmingReads }, () => read(kind, ours)));
  }
}
