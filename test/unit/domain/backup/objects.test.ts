import { expect, test } from 'vitest';
import { fieldOf, type ApiResource, type StoredObject } from '../../../../domain/backup/objects/api-resource.ts';
import { isMadeByController } from '../../../../domain/backup/objects/made-by-controllers.ts';
import { type ObjectSelection, selectResources, findOmission } from '../../../../domain/backup/objects/select-objects.ts';
import { type VolumeFacts, decideVolume, exportClaim } from '../../../../domain/backup/objects/decide-volume.ts';
import { compareObjects } from '../../../../domain/backup/objects/compare-objects.ts';
import { toApplicable } from '../../../../domain/backup/objects/to-applicable.ts';
import { hasRun } from '../../../../domain/backup/objects/has-run.ts';

function resource(name: string, kind = '', more: Partial<ApiResource> = {}): ApiResource {
  const [plural = '', ...parts] = name.split('.');
  const group = parts.join('.');
  return { name, group, plural, kind, apiVersion: group === '' ? 'v1' : `${group}/v1`, shortNames: [], isNamespaced: true, ...more };
}

const object = (kind: string, metadata: object = {}, more: object = {}): StoredObject => ({
  apiVersion: 'v1',
  kind,
  metadata: { name: 'a', ...metadata },
  ...more,
});
const ownedBy = (kind: string, controller = true) => ({ ownerReferences: [{ kind, controller }] });

const resources = [
  resource('mutatingwebhookconfigurations.admissionregistration.k8s.io', 'Hook', { isNamespaced: false }),
  resource('deployments.apps', 'Deployment', { shortNames: ['deploy'] }),
  resource('events', 'Event'),
  resource('secrets', 'Secret'),
  resource('namespaces', 'Namespace', { isNamespaced: false }),
];

test.for<readonly [ObjectSelection, string]>([
  [{}, 'Namespace Secret Deployment Hook'],
  [{ namespace: 'shop' }, 'Namespace Secret Deployment'],
  [{ namespace: 'shop', name: 'db', all: true }, 'Secret Deployment Event'],
  [{ kinds: ['deploy', 'Secret'] }, 'Secret Deployment'],
  [{ kinds: ['deployments.v1.apps', 'event', 'secrets.apps'] }, 'Deployment Event'],
])('%j selects %s', ([selection, kinds]) => {
  expect(selectResources(resources, selection).selected.map(({ kind }) => kind)).toEqual(kinds.split(' '));
});

test.for<readonly [string, object, object, boolean]>([
  ['pods', ownedBy('ReplicaSet'), {}, true],
  ['secrets', ownedBy('Widget', false), {}, false],
  ['persistentvolumeclaims', ownedBy('StatefulSet'), {}, false],
  ['persistentvolumeclaims', ownedBy('Pod'), {}, true],
  ['serviceaccounts', { name: 'default' }, {}, true],
  ['serviceaccounts', { name: 'default' }, { imagePullSecrets: [] }, false],
  ['configmaps', { namespace: 'shop', name: 'kube-root-ca.crt' }, {}, true],
  ['endpoints', {}, {}, false],
])('one of %s with %j and %j is made by a controller: %s', ([name, metadata, more, expected]) => {
  expect(isMadeByController(resource(name), object('', metadata, more))).toBe(expected);
});

test('a Job has run once it is complete or has failed', () => {
  const jobs = ['Complete', 'Failed', 'Suspended'].map((type) => object('Job', {}, { status: { conditions: [{ type, status: 'True' }] } }));
  expect(jobs.map((job) => hasRun(resource('jobs.batch'), job))).toEqual([true, true, false]);
});

test.for<readonly [string, object, object]>([
  ['Service', { spec: { clusterIP: '10.0.0.1', ports: [{ nodePort: 30_001 }] } }, { spec: { ports: [{ nodePort: 30_001 }] } }],
  ['Service', { spec: { clusterIP: 'None' } }, { spec: { clusterIP: 'None' } }],
  ['Pod', { spec: { nodeName: 'gone' }, status: {} }, { spec: {} }],
  ['Secret', { type: 'kubernetes.io/service-account-token', data: { token: 'old' } }, { type: 'kubernetes.io/service-account-token' }],
])('a %s with %j is exported with %j', ([kind, stored, exported]) => {
  expect(toApplicable(object(kind, { uid: 'old', finalizers: ['a'], ...ownedBy('Widget') }, stored))).toEqual(object(kind, {}, exported));
});

test('a change names fields and no values', () => {
  const [earlier, later] = ['one', 'two'].map((word) => object('Secret', { uid: word }, { data: { word, same: '' }, list: [1, word] }));
  expect(compareObjects(resource('secrets'), earlier, later)).toEqual({
    change: 'changed',
    resource: 'secrets',
    name: 'a',
    fields: ['data.word', 'list[1]'],
  });
});

const reserved = { namespace: 'shop', name: 'a' };
const volume = (phase: string, { name = 'a', policy = 'Retain' } = {}): StoredObject =>
  object(
    'PersistentVolume',
    {},
    { spec: { persistentVolumeReclaimPolicy: policy, claimRef: { ...reserved, name, uid: 'old' } }, status: { phase } },
  );
const now = (live: StoredObject | undefined, isWanted = false) => ({ live: { volume: live, isWanted } });

test.for<readonly [string, Partial<VolumeFacts>, readonly unknown[]]>([
  ['is Released', now(volume('Released')), [null, 'a']],
  ['was retained after the backup', { ...now(volume('Released')), volume: volume('Bound', { policy: 'Delete' }) }, [null, 'a']],
  ['another claim could take', now(volume('Released'), true), ['a']],
  ['another claim has used since', now(volume('Released', { name: 'b' })), ['a']],
  ['is still bound', now(volume('Bound')), [reserved, 'a']],
  ['was deleted', now(undefined), [reserved, 'a']],
  ['cannot be seen', {}, [reserved, 'a']],
  ['is not retained', { volume: volume('Bound', { policy: 'Delete' }) }, [undefined]],
])('the export of a claim whose volume %s', ([, given, expected]) => {
  const facts = { claim: object('PersistentVolumeClaim', reserved, { spec: { volumeName: 'a' } }), volume: volume('Bound'), ...given };
  const exported = exportClaim(facts, decideVolume(facts).action);
  expect(exported.map((each) => fieldOf(each, each.kind === 'PersistentVolume' ? 'spec.claimRef' : 'spec.volumeName'))).toEqual(expected);
});

const condition = (type: string, status = 'True') => ({ conditions: [{ type, status }] });

test.for<readonly [string, object, boolean]>([
  ['PipelineRun', { status: condition('Succeeded', 'False') }, true],
  ['PipelineRun', { status: condition('Succeeded', 'Unknown') }, true],
  ['Workflow', { status: { phase: 'Error', finishedAt: 'then' } }, true],
  ['Restore', { status: { started: true } }, true],
  ['Restore', {}, false],
  ['DataVolume', { status: { phase: 'Succeeded' } }, true],
  ['SparkApplication', { status: { applicationState: { state: 'COMPLETED' } } }, true],
  ['VolumeSnapshot', { spec: { source: { persistentVolumeClaimName: 'data' } }, status: { readyToUse: true } }, true],
  ['VolumeSnapshot', { spec: { source: { volumeSnapshotContentName: 'kept' } }, status: { readyToUse: true } }, false],
  ['Backup', { spec: { schedule: { cron: '0 3 * * *' } }, status: condition('Complete') }, false],
  ['Postgres', { status: { phase: 'Failed' } }, false],
  ['Certificate', { status: condition('Ready') }, false],
  ['ClusterServiceVersion', { status: { phase: 'Succeeded' } }, false],
])('a custom %s with %j has run: %s', ([kind, fields, expected]) => {
  expect(hasRun(resource('things.example.com'), object(kind, {}, fields))).toBe(expected);
});

test.for<readonly [string, string, string, boolean, string | undefined]>([
  ['secrets', 'k8s.mariadb.com/v1', 'MariaDB', true, undefined],
  ['secrets', 'bitnami.com/v1', 'SealedSecret', true, 'controlled'],
  ['configmaps', 'ceph.rook.io/v1', 'CephCluster', true, undefined],
  ['configmaps', 'apps/v1', 'Deployment', true, 'controlled'],
  ['ciliumendpoints.cilium.io', 'v1', 'Pod', false, 'mirror'],
  ['replicas.longhorn.io', 'longhorn.io/v1', 'Node', false, undefined],
])('an export of %s that belong to %s %s', ([name, apiVersion, kind, controller, why]) => {
  expect(findOmission(resource(name), object('Thing', { ownerReferences: [{ apiVersion, kind, controller }] }), {})?.why).toBe(why);
});
