import { expect, test } from 'vitest';
import type { DeliveredObject } from '../../../api/delivered-objects.ts';
import { bindingSchema } from '../../../api/binding.ts';
import { decideWithdrawal, describeEnded, findEnded, readGrants, withoutGrants } from '../../../domain/access/grants.ts';
import { findRevocation, type IssuedKubeconfig } from '../../../domain/access/issued-kubeconfig.ts';

const binding = (subjects: readonly string[], { role = 'admin', ...metadata }: Record<string, unknown> = {}): DeliveredObject => ({
  apiVersion: 'rbac.authorization.k8s.io/v1',
  kind: 'RoleBinding',
  metadata: { name: 'admins', namespace: 'red', ...metadata },
  roleRef: { kind: 'ClusterRole', name: role },
  subjects: subjects.map((name) => ({ kind: name === 'robot' ? 'ServiceAccount' : 'Group', name })),
});
const workload = (path = '/data'): DeliveredObject => ({
  apiVersion: 'apps/v1',
  kind: 'DaemonSet',
  metadata: { name: 'agent' },
  spec: { template: { spec: { volumes: [{ hostPath: { path } }] } } },
});
const red = 'slipway:tenant:red';

type Case = { before: DeliveredObject[]; after?: DeliveredObject[]; live?: DeliveredObject; isPlanned?: true };

/** Returns the subjects that the first binding has afterwards. */
function withdraw({ before, after = [], live = before[0], isPlanned }: Case): readonly string[] | 'deleted' {
  const [earlier, present, found] = [readGrants([before]), readGrants([after]), bindingSchema.parse(live)];
  const { remove, narrow } = decideWithdrawal([found], present, findEnded(present, [earlier], isPlanned ? [earlier] : []));
  return remove.length > 0 ? 'deleted' : (narrow[0] ?? found).subjects.map(({ name }) => name);
}

test.for<[string, Case, ReturnType<typeof withdraw>]>([
  ['that leaves is deleted', { before: [binding(['a'])] }, 'deleted'],
  ['that stays is left alone', { before: [binding(['a'])], after: [binding(['a'])], live: binding(['a', 'b']) }, ['a', 'b']],
  ['loses only the group that leaves it', { before: [binding(['a', 'b'])], after: [binding(['a'])] }, ['a']],
  ['that stays without subjects is emptied', { before: [binding(['a'])], after: [binding([])] }, []],
  ['with another role is deleted, to be made anew', { before: [binding(['a'])], after: [binding(['a'], { role: 'view' })] }, 'deleted'],
  ["of a renamed tenant loses the tenant's old name", { before: [binding([red])], after: [binding(['slipway:tenant:blue'])] }, []],
  [
    'that was made again by hand stays',
    { before: [binding(['a'])], live: binding(['a'], { managedFields: [{ manager: 'kubectl' }] }) },
    ['a'],
  ],
  [
    'that Helm has taken over stays',
    { before: [binding(['a'])], live: binding(['a'], { annotations: { 'meta.helm.sh/release-name': 'x' } }) },
    ['a'],
  ],
  ['of a ServiceAccount without a workload is deleted', { before: [binding(['robot'])] }, 'deleted'],
  ['of a workload is deleted by the change that a user has seen', { before: [binding(['robot']), workload()], isPlanned: true }, 'deleted'],
  ['of a workload that left earlier loses only people', { before: [binding(['robot', 'a']), workload()] }, ['robot']],
  ['of the Pod network stays', { before: [binding(['robot']), workload('/etc/cni')], isPlanned: true }, ['robot']],
  [
    "of kubeadm keeps Slipway's own group",
    { before: [binding(['kubeadm:cluster-admins', 'a'], { name: 'kubeadm:cluster-admins' })], isPlanned: true },
    ['kubeadm:cluster-admins'],
  ],
])('a delivered binding %s', ([, given, expected]) => {
  expect(withdraw(given)).toEqual(expected);
});

test("a backup's narrowed objects tell a cluster without history what to withdraw from the snapshot", () => {
  const objects = [binding([red, 'a', 'b']), workload()];
  const newest = readGrants([[binding(['b'])]]);
  const ended = findEnded(newest, [readGrants([objects])]);
  expect(describeEnded(newest, ended)).toEqual([
    expect.stringContaining('tenant red leaves'),
    `access ends for Group ${red}, Group a: RoleBinding red/admins to ClusterRole admin`,
  ]);
  const after = [...withoutGrants(objects, ended)];
  expect(after[1]).toBe(objects[1]);
  expect(withdraw({ before: [], after, live: binding([red, 'a', 'b']) })).toEqual(['b']);
});

const issued: IssuedKubeconfig = {
  schemaVersion: 1,
  id: 'a',
  actor: 'ann@laptop',
  grant: 'admin',
  user: '',
  groups: [],
  issuedAt: 15,
  expiresAt: 99,
};
const [there, gone] = [readGrants([[binding([red])]]), readGrants([])];

test.for<[string, (typeof there)[], Partial<IssuedKubeconfig>, boolean]>([
  ['stays', [there, there], {}, false],
  ['comes only later', [gone, gone, there], {}, false],
  ['has left', [there, there, gone], {}, true],
  ['has left and come back', [there, there, gone, there], {}, true],
  ['had come back before it was issued', [there, gone, there], { issuedAt: 25 }, false],
  ['has left a second time', [there, gone, there, gone, there], { issuedAt: 25 }, true],
  ['has left, and it has its group', [there, gone], { grant: 'none', groups: [red], impersonates: true }, true],
])('a kubeconfig of a tenant that %s', ([, specifications, change, isRevoked]) => {
  const history = specifications.map((grants, index) => ({ ...grants, at: 10 * index }));
  expect(findRevocation({ ...issued, grant: { tenant: 'red' }, ...change }, [], history) !== undefined).toBe(isRevoked);
});

test.for<[string, Partial<IssuedKubeconfig>, boolean]>([
  ['she has fetched under another name', { fetchedBy: 'ann', actor: 'owner@laptop' }, true],
  ['another has fetched under her name', { fetchedBy: 'owner' }, false],
  ['an earlier release has issued to her name', {}, true],
  ['a later user of her name has fetched', { fetchedBy: 'ann', issuedAt: 21 }, false],
  ['has only her name in its certificate', { grant: 'none' }, false],
])("ann's removal and a kubeconfig that %s", ([, change, isRevoked]) => {
  expect(findRevocation({ ...issued, ...change }, [{ user: 'ann', at: 20, actor: 'owner' }], []) !== undefined).toBe(isRevoked);
});
