import { expect, test } from 'vitest';
import { readData, shareReads } from '../../../activities/kubernetes/read-data.ts';
import { localVolume } from '../../volumes.ts';

const access = { clusterUid: 'uid-demo', server: '' };
const signal = new AbortController().signal;

/** An API server with these objects, which records the kinds that are listed. */
function apiWith(objects: readonly { readonly kind: string }[], nodeCount = 0) {
  const listed: string[] = [];
  const workload: Parameters<typeof readData>[0] = {
    async readObjects(_access, { kind }, { onPage }) {
      listed.push(kind);
      onPage(objects.filter((object) => object.kind === kind));
    },
    async readNodes() {
      listed.push('Node');
      return Array.from({ length: nodeCount }, (_, index) => ({
        name: `w-${index}`,
        labels: {},
        annotations: {},
        taints: [],
        conditions: [],
      }));
    },
  };
  return { workload, listed };
}

test("a large cluster's Pods are listed only in privileged Namespaces", async () => {
  const { workload, listed } = apiWith([], 101);
  expect(await readData(workload, access, signal)).toEqual([]);
  expect(listed).toEqual(['Node', 'PersistentVolume', 'Namespace']);
});

test('Pods show where a volume without node affinity is, and which folders they write to', async () => {
  const [volume] = localVolume('db', 'w-1');
  const anywhere = { ...volume, spec: { hostPath: { path: '/data' }, claimRef: volume.spec.claimRef } };
  const volumes = [{ persistentVolumeClaim: { claimName: 'db' } }, { name: 'own', hostPath: { path: '/srv' } }];
  const spec = { nodeName: 'w-2', volumes, containers: [{ volumeMounts: [{ name: 'own' }] }] };
  const pod = { kind: 'Pod', metadata: { namespace: 'shop' }, spec };
  expect(await readData(apiWith([anywhere, pod]).workload, access, signal)).toEqual([
    { nodes: ['w-2'], claims: ['shop/db'] },
    { nodes: ['w-2'], claims: ['hostPath /srv of Namespace shop'] },
  ]);
});

test('removals that run side by side share a read, and none gets an answer that is older than its call', async () => {
  const objects: { readonly kind: string }[] = [];
  const { workload, listed } = apiWith(objects);
  const [begun, answer] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const read = shareReads({
    ...workload,
    async readObjects(...call) {
      await workload.readObjects(...call);
      begun.resolve();
      await answer.promise;
    },
  });
  const first = read(access, signal);
  await begun.promise;
  objects.push(localVolume('db', 'w-1')[0]);
  const later = Array.from({ length: 39 }, () => read(access, signal));
  answer.resolve();
  expect(await first).toEqual([]);
  expect((await Promise.all(later)).map(({ length }) => length)).toEqual(Array(39).fill(1));
  expect(listed.filter((kind) => kind === 'PersistentVolume')).toHaveLength(2);
});
