import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { definitionOf } from '../e2e/harness/bare-cluster.ts';
import { kubectlFor, type Kubectl } from '../e2e/harness/kubectl.ts';
import { writeManifest } from '../e2e/harness/manifest.ts';
import { useInstallation } from '../e2e/harness/use-installation.ts';

const installed = useInstallation('clone-detached');

const storage = { accessModes: ['ReadWriteOnce'], storageClassName: '' };
const volume = (name: string, source: object) => ({
  apiVersion: 'v1',
  kind: 'PersistentVolume',
  metadata: { name },
  spec: { ...storage, capacity: { storage: '1Gi' }, persistentVolumeReclaimPolicy: 'Delete', ...source },
});
const claim = (name: string, spec: object) => ({
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: { name },
  spec: { ...storage, resources: { requests: { storage: '1Gi' } }, ...spec },
});

const group = 'snapshot.storage.k8s.io';
const contents = definitionOf('VolumeSnapshotContent');
const snapshotDefinition = {
  ...contents,
  metadata: { name: `volumesnapshotcontents.${group}`, annotations: { 'api-approved.kubernetes.io': 'unapproved' } },
  spec: { ...contents.spec, group, scope: 'Cluster' },
};

/** What a cloud's controllers leave in a cluster. */
const objects = [
  volume('cloud', { csi: { driver: 'csi.hetzner.cloud', volumeHandle: '4711' } }),
  volume('local', { hostPath: { path: '/mnt' } }),
  claim('data', { volumeName: 'cloud' }),
  claim('waiting', { storageClassName: 'later' }),
  {
    apiVersion: 'storage.k8s.io/v1',
    kind: 'VolumeAttachment',
    metadata: { name: 'cloud', finalizers: ['external-attacher/csi-hetzner-cloud'] },
    spec: { attacher: 'csi.hetzner.cloud', nodeName: 'any', source: { persistentVolumeName: 'cloud' } },
  },
  {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'shop', finalizers: ['service.kubernetes.io/load-balancer-cleanup'] },
    spec: { type: 'LoadBalancer', ports: [{ port: 80 }], loadBalancerSourceRanges: ['192.0.2.0/24'], externalTrafficPolicy: 'Local' },
  },
  { apiVersion: 'v1', kind: 'ResourceQuota', metadata: { name: 'full' }, spec: { hard: { 'services.loadbalancers': 1 } } },
  { apiVersion: `${group}/v1`, kind: 'VolumeSnapshotContent', metadata: { name: 'nightly' }, spec: { deletionPolicy: 'Delete' } },
];

const read = (of: Kubectl, object: string, path: string) => of('get', object, '-o', `jsonpath=${path}`);

async function create(of: Kubectl, content: string | Buffer): Promise<void> {
  const file = join(installed().home.root, 'objects.json');
  await writeFile(file, content);
  await of('create', '-f', file);
}

test("a clone has nothing by which it could change the original's balancers and volumes, and can take the volumes later", async () => {
  const installation = installed();
  const [old, name] = [installation.clusterName('old'), installation.clusterName('cpy')];
  await installation.succeed(['apply', '-f', await writeManifest(installation, { cluster: old, workers: 0 }), '--yes']);
  const original = await kubectlFor(installation, old);
  await create(original, JSON.stringify(snapshotDefinition));
  await original('wait', '--for=condition=Established', `crd/${snapshotDefinition.metadata.name}`);
  await create(original, JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects }));
  await expect.poll(() => read(original, 'pvc/data', '{.status.phase}')).toBe('Bound');
  await expect.poll(() => read(original, 'quota/full', '{.status.used}')).toContain('"1"');
  await installation.succeed(['backup', 'create', old]);

  await installation.succeed(['recover', `cluster/${name}`, '--from', `cluster/${old}`, '--allow-clone', '--yes']);
  const clone = await kubectlFor(installation, name);
  expect((await clone('get', 'pv,volumeattachments', '-o', 'name')).trim()).toBe('persistentvolume/local');
  expect(await read(clone, 'service/shop', '{.spec.loadBalancerClass} {.metadata.finalizers}')).toBe('slipway.dev/detached ');
  const kept = '{.spec.clusterIP} {.spec.ports} {.spec.loadBalancerSourceRanges}';
  expect(await read(clone, 'service/shop', kept)).toBe(await read(original, 'service/shop', kept));
  for (const object of ['service/shop', 'pvc/waiting']) {
    expect(await read(clone, object, '{.metadata.uid}')).not.toBe(await read(original, object, '{.metadata.uid}'));
  }
  expect(await read(clone, 'volumesnapshotcontent/nightly', '{.spec.deletionPolicy}')).toBe('Retain');
  await expect.poll(() => read(clone, 'quota/full', '{.status.hard}')).toContain('services.loadbalancers');
  await expect.poll(() => read(clone, 'pvc/data', '{.status.phase}')).toBe('Lost');

  const saved = await clone('-n', 'kube-system', 'get', 'secret/slipway-detached-volumes', '-o', 'jsonpath={.data.volumes}');
  await create(clone, gunzipSync(Buffer.from(saved, 'base64')));
  await expect.poll(() => read(clone, 'pvc/data', '{.status.phase}')).toBe('Bound');
});
