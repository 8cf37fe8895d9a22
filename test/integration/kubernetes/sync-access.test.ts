import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { createDirectoryDestination } from '../../../activities/backup/directory-destination.ts';
import { createRevocationMarks } from '../../../activities/backup/revocation-marks.ts';
import { syncAccess, type KubeconfigSyncDeps } from '../../../activities/kubernetes/sync-access.ts';
import { createIssuedKubeconfigs } from '../../../activities/store/issued-kubeconfigs.ts';
import { selects } from '../../../api/label-selector.ts';
import type { IssuedKubeconfig } from '../../../domain/access/issued-kubeconfig.ts';
import type { Binding } from '../../../api/binding.ts';
import { openTestStore } from '../store/open-store.ts';

const uid = 'uid-1';
const [first, second] = ['aaaaaaaaaaaa', 'bbbbbbbbbbbb'];
const caller = { schemaVersion: 1, actor: 'ada' } as const;
const revoked = { ...caller, at: 5 };
const issue = (id: string, grant: IssuedKubeconfig['grant'] = 'admin') => ({
  issued: { ...caller, id, grant, user: `slipway:kubeconfig:${id}`, groups: [], issuedAt: id === first ? 1 : 2, expiresAt: 100 },
});
const placeOf = ({
  kind,
  metadata,
}: {
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: unknown };
}) => JSON.stringify([kind, metadata.namespace, metadata.name]);

/** Returns a store, and a function that syncs it with the bindings of a cluster and returns who has which role by Slipway's bindings. */
async function connect(cluster: Map<string, Binding>, sharedBackups?: string) {
  const { store, folder } = await openTestStore();
  const backups = sharedBackups ?? join(folder, 'backups');
  const destination = createDirectoryDestination({ path: backups, create: true });
  const marks = createRevocationMarks(destination, () => 10);
  const backUpRevocation = vi.fn<KubeconfigSyncDeps['backUpRevocation']>();
  const kubeconfigs = createIssuedKubeconfigs(store);
  const workload: KubeconfigSyncDeps['workload'] = {
    readObjects: async (_access, { kind, selector = {} }, { onPage }) =>
      onPage([...cluster.values()].filter((each) => each.kind === kind && selects(selector, each.metadata.labels))),
    async deliver(_access, { objects, strategy }) {
      for (const object of objects) {
        if (strategy === 'Reconcile' || !cluster.has(placeOf(object))) cluster.set(placeOf(object), JSON.parse(JSON.stringify(object)));
      }
      return [];
    },
    deleteObject: async (_access, object) => void cluster.delete(placeOf(object)),
  };
  const sync = async ({ now = 10, ...request }: { now?: number; id?: string; restored?: 'own' } = {}) => {
    const access = { clusterUid: uid, server: '' };
    await syncAccess(
      { workload, kubeconfigs, marks, backUpRevocation, grantHistory: async () => [], now: () => now },
      { access, ...request },
      new AbortController().signal,
    );
    return [...cluster.values()]
      .filter(({ kind }) => kind.endsWith('Binding'))
      .flatMap(({ subjects, roleRef }) => subjects.map(({ name }) => `${name.replace('slipway:kubeconfig:', '')} ${roleRef.name}`))
      .filter((line) => !/^slipway:tenant|basic-user/.test(line));
  };
  return { store, kubeconfigs, workload, backups, destination, backUpRevocation, sync };
}

const tenantBinding = (role: string): Binding => ({
  apiVersion: 'rbac.authorization.k8s.io/v1',
  kind: 'RoleBinding',
  metadata: { name: 'tenant-admins', namespace: 'red', labels: {}, annotations: {} },
  roleRef: { kind: 'ClusterRole', name: role },
  subjects: [{ kind: 'Group', name: 'slipway:tenant:red' }],
});

test("a store that is older than the cluster learns the cluster's kubeconfigs and revocations", async () => {
  const cluster = new Map<string, Binding>();
  const [newer, older] = [await connect(cluster), await connect(cluster)];
  await older.kubeconfigs.add(uid, issue(first));
  await newer.kubeconfigs.add(uid, { ...issue(first), revoked });
  await newer.kubeconfigs.add(uid, issue(second));
  await newer.sync();
  expect(await older.sync()).toEqual([`${second} cluster-admin`]);
  expect(await older.kubeconfigs.list(uid)).toEqual([{ ...issue(first), revoked, isWithdrawn: true }, issue(second)]);
});

test('a record on a binding of a smaller role is not believed', async () => {
  const cluster = new Map<string, Binding>();
  const [other, own] = [await connect(cluster), await connect(cluster)];
  await other.kubeconfigs.add(uid, issue(first));
  await other.sync();
  for (const [place, binding] of cluster) cluster.set(place, { ...binding, roleRef: { kind: 'ClusterRole', name: 'view' } });
  expect([await own.sync(), await own.kubeconfigs.list(uid)]).toEqual([[], []]);
});

const named = { issued: { ...issue(first, 'none').issued, user: 'ada', impersonates: true } } as const;

test('a record that may impersonate is believed only with the role that it stands for', async () => {
  const cluster = new Map<string, Binding>();
  const other = await connect(cluster);
  await other.kubeconfigs.add(uid, named);
  const granted = await other.sync();
  expect([granted.length, await (await connect(cluster)).sync()]).toEqual([1, granted]);
  expect([...cluster.values()]).toMatchObject([
    { rules: [{ resources: ['users'], resourceNames: ['ada'] }] },
    { subjects: [{ kind: 'User' }] },
  ]);
  for (const object of cluster.values()) if ('rules' in object) object.rules = [];
  expect(await (await connect(cluster)).sync()).toEqual([]);
});

test('a revocation is backed up once, and outlasts the store and a restore of the cluster from before it', async () => {
  const cluster = new Map<string, Binding>();
  const lost = await connect(cluster);
  for (const record of [named, issue(second)]) await lost.kubeconfigs.add(uid, record);
  await lost.sync();
  const snapshot = new Map(cluster);
  await lost.kubeconfigs.add(uid, { ...named, revoked });
  expect([await lost.sync(), await lost.sync()]).toEqual([[`${second} cluster-admin`], [`${second} cluster-admin`]]);
  expect(lost.backUpRevocation).toHaveBeenCalledOnce();
  expect(await (await connect(snapshot, lost.backups)).sync({ restored: 'own' })).toEqual([`${second} cluster-admin`]);
});

test("a revocation does not need the backups' destination, but a restore does", async () => {
  const { kubeconfigs, destination, sync } = await connect(new Map());
  await kubeconfigs.add(uid, issue(first));
  await sync();
  for (const method of ['list', 'put'] as const) vi.spyOn(destination, method).mockRejectedValue(new Error('away'));
  await kubeconfigs.add(uid, { ...issue(first), revoked });
  expect(await sync()).toEqual([]);
  await expect(sync({ restored: 'own' })).rejects.toThrow('away');
});

test('expired kubeconfigs leave nothing in store and cluster', async () => {
  const cluster = new Map([['tenant', tenantBinding('admin')]]);
  const { store, kubeconfigs, sync } = await connect(cluster);
  for (const record of [
    { ...issue(first), revoked },
    issue(second, { tenant: 'red' }),
    issue('cccccccccccc', 'none'),
    { issued: { ...named.issued, id: 'dddddddddddd' } },
  ]) {
    await kubeconfigs.add(uid, record);
  }
  expect(await sync({ now: 99 })).toEqual(['dddddddddddd slipway:kubeconfig:dddddddddddd', `${second} admin`]);
  await sync({ now: 100 });
  expect([[...cluster.keys()], await store.list('clusters/')]).toEqual([['tenant'], []]);
});

test("a tenant's kubeconfig follows the roles of the tenant's group, and a sync of one kubeconfig leaves the others alone", async () => {
  const cluster = new Map<string, Binding>();
  const { kubeconfigs, sync } = await connect(cluster);
  await kubeconfigs.add(uid, issue(first, { tenant: 'red' }));
  expect(await sync()).toEqual([]);
  cluster.set('tenant', tenantBinding('admin'));
  expect(await sync()).toEqual([`${first} admin`]);
  cluster.set('tenant', tenantBinding('view'));
  await kubeconfigs.add(uid, issue(second, { tenant: 'red' }));
  expect(await sync({ id: second })).toEqual([`${first} admin`, `${second} view`]);
  expect(await sync()).toEqual([`${second} view`, `${first} view`]);
  cluster.delete('tenant');
  expect(await sync()).toEqual([]);
});

test.for([
  ['grant', issue(first), 'ClusterRoleBinding'],
  ['revocation', { ...issue(first), revoked }, 'ClusterRoleBinding'],
  ["tenant's grant", issue(first, { tenant: 'red' }), 'RoleBinding'],
] as const)('a %s is not confirmed while one of five API servers has not seen it', async ([, record, kind]) => {
  const cluster = new Map([['tenant', tenantBinding('admin')]]);
  const { kubeconfigs, workload, sync } = await connect(cluster);
  await kubeconfigs.add(uid, record);
  const { readObjects } = workload;
  let readsAfterWrite = 0;
  vi.spyOn(workload, 'readObjects').mockImplementation(async (access, query, options) => {
    if (cluster.size > 1 && query.kind === kind && ++readsAfterWrite === 5) throw new Error('the cache is behind');
    await readObjects(access, query, options);
  });
  await expect(sync({ id: first })).rejects.toThrow('the cache is behind');
});
