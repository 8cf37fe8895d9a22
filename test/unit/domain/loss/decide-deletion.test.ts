import { expect, test } from 'vitest';
import { withProtection } from '../../../../api/annotations.ts';
import { renderDeletion } from '../../../../cli/render/deletion.ts';
import { type DeletionAgreement, decideDeletion, decideWithoutBackup } from '../../../../domain/loss/decide-deletion.ts';
import type { ClusterDeletion } from '../../../../domain/loss/with-cluster.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { unreadVolumes } from '../../../../domain/state/machine-data.ts';
import type { HeldData, ObservedVolume } from '../../../../domain/state/observation.ts';
import { running } from '../recovery/recoveries.ts';
import { clusterWith, machine } from '../support/clusters.ts';

const known = <T>(value: T) => ({ known: true, value, at: 0 }) as const;
const unknown = { known: false, reason: 'no answer', at: 0 } as const;
const cluster = running(1, 2);
const [, first = '', second = ''] = cluster.machines.map(({ name }) => name);

function seen(data: readonly HeldData[] = [], volumes: readonly ObservedVolume[] = [], state = cluster): ClusterDeletion {
  const machines = known(state.machines.map(({ name }) => ({ name, state: 'running' as const })));
  return { state, observation: { apiServer: known('ready' as const), machines, data: known(data), volumes: known(volumes) } };
}

const silent = (state: ClusterState, facts: Partial<ClusterDeletion['observation']> = {}): ClusterDeletion => ({
  state,
  observation: { ...seen([], [], state).observation, apiServer: unknown, data: unknown, volumes: unknown, ...facts },
});

const local = seen([{ nodes: [first], claims: ['shop/db'] }], [{ claim: 'shop/db' }]);
const inCloud = seen([], [{ claim: 'shop/db', driver: 'csi.hetzner.cloud', handle: '4711' }]);
const guarded = { ...cluster, desired: { ...cluster.desired, metadata: withProtection(cluster.desired.metadata) } };

test.for<readonly [string, ClusterDeletion, DeletionAgreement, string, RegExp?]>([
  ['without data', seen(), {}, 'back up first'],
  ['without data and with --skip-backup', seen(), { skipBackup: true }, 'delete'],
  ['with a local volume', local, { skipBackup: true }, 'refuse', /claim shop\/db/],
  ['whose volume is given up', local, { mayLose: ['shop/db'] }, 'back up first'],
  ['of which another volume is given up', local, { mayLose: ['shop/cache'] }, 'refuse', /claim shop\/db/],
  ['with all replicas of a volume', seen([{ nodes: [first, second], claims: ['shop/db'] }]), {}, 'refuse', /claim shop\/db,/],
  ['whose Machines may run its storage', seen([], [{ claim: 'shop/db', driver: 'driver.longhorn.io' }]), {}, 'refuse', /shop\/db/],
  ['with a scratch volume', seen([], [{ claim: 'shop/tmp', scratch: true }]), {}, 'back up first'],
  ['with a volume of its cloud', inCloud, {}, 'back up first'],
  ["with another cluster's local volume", seen([{ nodes: ['other'], claims: ['shop/db'] }], [{ claim: 'shop/db' }]), {}, 'back up first'],
  ['whose volumes cannot be read', silent(cluster), {}, 'refuse', /cannot be read.*no answer/],
  ['whose unread volumes are given up', local, { mayLose: [unreadVolumes] }, 'back up first'],
  ['whose machines are all gone', silent(cluster, { machines: known([]) }), {}, 'delete'],
  ['whose provider does not answer', silent(cluster, { machines: unknown }), {}, 'refuse'],
  ['that never ran a Pod', silent(clusterWith([machine('cp-1', 'Bootstrapping')])), {}, 'delete'],
  ['that is protected', seen([], [], guarded), { mayLose: [unreadVolumes], skipBackup: true }, 'refuse', /is protected/],
  ['whose deletion has begun', silent({ ...guarded, phase: 'Deleting' }), {}, 'delete'],
])('the deletion of a cluster %s', ([, deletion, agreement, action, reason = /./]) => {
  expect(decideDeletion(deletion, agreement)).toMatchObject({ action, reasons: [expect.stringMatching(reason)] });
});

test.each([
  ['the API serves', seen(), false, 'refuse'],
  ['etcd has given its data', silent(cluster), true, 'refuse'],
  ['neither answers', silent(cluster), false, 'delete'],
])('after a failed last backup, if %s', (_case, deletion, hadSnapshot, action) => {
  expect(decideWithoutBackup(deletion, { message: 'disk full', hadSnapshot }).action).toBe(action);
});

test('the question before a delete names what it destroys and what it leaves', () => {
  expect(renderDeletion({ deletion: inCloud, data: ['shop/cache'], isBackedUp: true }).split('\n')).toEqual([
    'It destroys the data of claim shop/cache. Backups do not contain volumes.',
    'The volume 4711 of csi.hetzner.cloud, with the data of claim shop/db, stays in its cloud.',
    'Slipway takes a last backup first.',
  ]);
});
