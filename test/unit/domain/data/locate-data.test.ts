import { describe, expect, test } from 'vitest';
import type { KubernetesVolume } from '../../../../domain/autoscaler/read/read-claims.ts';
import { locateData, trimVolume } from '../../../../domain/data/locate-data.ts';
import { findOrphaned } from '../../../../domain/data/orphaned-claim.ts';
import { claimsOf, dataOn } from '../../../../domain/state/machine-data.ts';
import { localVolume, scratchClass } from '../../../volumes.ts';

const [hostname, zone, lvm] = ['kubernetes.io/hostname', 'topology.kubernetes.io/zone', 'topology.topolvm.io/node'];
const node = (name: string, inZone: string) => ({ name, labels: { [hostname]: name, [lvm]: `id-${name}`, [zone]: inZone, disk: 'ssd' } });
const nodes = [node('w-1', 'a'), node('w-2', 'b'), node('w-3', 'b')];

type Spec = NonNullable<KubernetesVolume['spec']>;
const on = (key: string, ...values: readonly string[]): Spec => ({
  nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [{ key, operator: 'In', values }] }] } },
});
const [local, hostPath, csi] = [{ local: {} }, { hostPath: {} }, { csi: { driver: 'example.com' } }];
const claimRef = { namespace: 'shop', name: 'db' };

function locate(spec: Spec, { phase = 'Bound', users = [] }: { readonly phase?: string; readonly users?: readonly string[] } = {}) {
  const volumes = [{ metadata: { name: 'pv' }, spec: { claimRef, ...spec }, status: { phase } }];
  return locateData({ volumes, classes: [scratchClass], nodes, nodesUsing: () => users });
}

describe('where the data of a volume is', () => {
  test.each<readonly [string, Spec, readonly string[], readonly (readonly string[])[]]>([
    ['a local volume is on its Node', { ...local, ...on(hostname, 'w-1') }, [], [['w-1']]],
    ['a hostPath volume with an affinity is on its Node', { ...hostPath, ...on(hostname, 'w-2') }, [], [['w-2']]],
    ['a hostPath volume without an affinity is on each Node whose Pods use it', hostPath, ['w-1', 'w-3', 'w-1'], [['w-1'], ['w-3']]],
    ['a local volume that many Nodes match is where its Pod runs', { ...local, ...on('disk', 'ssd') }, ['w-2'], [['w-2']]],
    ['a local volume in a zone with one Node is on that Node', { ...local, ...on(zone, 'a') }, [], [['w-1']]],
    ["a CSI volume is on the one Node of its driver's topology", { ...csi, ...on(lvm, 'id-w-3') }, [], [['w-3']]],
    ['a CSI volume with replicas is on all Nodes that it names', { ...csi, ...on(hostname, 'w-1', 'w-2') }, ['w-1'], [['w-1', 'w-2']]],
    ['a volume whose Node was deleted is still on the Machine of that name', { ...local, ...on(hostname, 'w-9') }, [], [['w-9']]],
    ['a CSI volume of a zone is on no Node, even if the zone has only one', { ...csi, ...on(zone, 'a') }, ['w-1'], []],
    ['a CSI volume that every Node reaches is on no Node', { ...csi, ...on('disk', 'ssd') }, ['w-1'], []],
    ['a CSI volume without a topology is on no Node', csi, ['w-1'], []],
  ])('%s', (_rule, spec, users, expected) => {
    expect(locate(spec, { users })).toEqual(expected.map((holders) => ({ nodes: holders, claims: ['shop/db'] })));
  });

  test.each([
    ['Released', claimRef, 0],
    ['Available', claimRef, 0],
    ['Released', { ...claimRef, uid: 'u' }, 0],
    ['Pending', { ...claimRef, uid: 'u' }, 1],
  ])('a volume in the phase %s with the claim %j counts %i times', (phase, claim, count) => {
    expect(locate({ ...local, ...on(hostname, 'w-1'), claimRef: claim }, { phase })).toHaveLength(count);
  });

  const retained = { ...local, ...on(hostname, 'w-1'), persistentVolumeReclaimPolicy: 'Retain' };
  const wasBound = { 'pv.kubernetes.io/bound-by-controller': 'yes' };
  test.each<readonly [string, string, Spec, Record<string, string>, readonly string[]]>([
    ['whose claim was deleted has data', 'Released', { claimRef }, {}, ['retained volume pv (once of shop/db)']],
    ['that waits to be bound anew has data', 'Available', {}, wasBound, ['retained volume pv']],
    ['that was never bound has none', 'Available', {}, {}, []],
  ])('a Retain volume %s', (_rule, phase, spec, annotations, expected) => {
    const volumes = [trimVolume({ metadata: { name: 'pv', annotations }, spec: { ...retained, ...spec }, status: { phase } })];
    expect(claimsOf(locateData({ volumes, classes: [], nodes, nodesUsing: () => [] }))).toEqual(expected);
  });

  test.each([
    ['no affinity', hostPath, ['w-1', 'w-2', 'w-3']],
    ['an affinity for a zone', { ...local, ...on(zone, 'b') }, ['w-2', 'w-3']],
  ])('a folder with %s whose Pods have ended holds each Node that may have it', (_rule, spec, expected) => {
    expect(nodes.map(({ name }) => name).filter((name) => dataOn(locate(spec), name).length > 0)).toEqual(expected);
  });

  test('a volume of an annotated StorageClass is scratch', () => {
    expect(locate({ ...local, ...on(hostname, 'w-1'), storageClassName: 'scratch' })).toMatchObject([{ scratch: true }]);
  });

  test('5000 volumes on 1000 Nodes are located without comparing each volume with each Node', () => {
    let reads = 0;
    const many = Array.from({ length: 1000 }, (_, index) => ({
      name: `w-${index}`,
      get labels() {
        reads += 1;
        return { [hostname]: `w-${index}` };
      },
    }));
    const volumes = Array.from({ length: 5000 }, (_, index) => localVolume(`db-${index}`, `w-${index % 1000}`)[0]);
    const located = locateData({ volumes, classes: [], nodes: many, nodesUsing: () => [] });
    expect(located.map(({ claims }) => claims.length)).toEqual(Array(1000).fill(5));
    expect(reads).toBeLessThan(5000);
  });
});

describe('what replaces a claim whose data was given up', () => {
  const [volume, claim] = localVolume('db', 'w-9');
  const withMetadata = (metadata: object) => ({ volume, claim: { ...claim, metadata: { ...claim.metadata, ...metadata } } });

  test('a claim stays while a Node reaches its volume', () => {
    expect(findOrphaned({ volume, claim }, [node('w-9', 'a')])).toBeUndefined();
  });

  test('the new claim has the specification of the old one, but not its volume and Node', () => {
    const annotations = { 'pv.kubernetes.io/bind-completed': 'yes', 'volume.kubernetes.io/selected-node': 'w-9', team: 'shop' };
    expect(findOrphaned(withMetadata({ annotations, labels: { app: 'db' } }), nodes)?.successor).toEqual({
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata: { namespace: 'shop', name: 'db', labels: { app: 'db' }, annotations: { team: 'shop' } },
      spec: { storageClassName: 'local' },
    });
  });

  test.each([
    ['an operator owns', { ownerReferences: [{ kind: 'Cluster', controller: true }] }],
    ['a user is deleting', { deletionTimestamp: '2026-12-26T12:00:00Z' }],
  ])('a claim that %s is only deleted', (_who, metadata) => {
    expect(findOrphaned(withMetadata(metadata), nodes)).toEqual({ namespace: 'shop', name: 'db', uid: 'uid-db' });
  });
});
