import { expect, test } from 'vitest';
import { readData, shareReads } from '../../../activities/kubernetes/read-data.ts';
import { localVolume } from '../../volumes.ts';

const access = { clusterUid: 'uid-demo', server: '' };
const signal = new AbortController().signal;

/** An API server with these objects, which records the kinds that are listed. */
function apiWith(objects: readonly { readonly kind: string }[]) {
  const listed: string[] = [];
  const workload: Parameters<typeof readData>[0] = {
    async readObjects(_access, { kind }, { onPage }) {
      listed.push(kind);
      onPage(objects.filter((object) => object.kind === kind));
    },
    async readNodes() {
      listed.push('Node');
      return [];
    },
  };
  return { workload, listed };
}

test('a cluster without volumes on its Machines costs one list', async () => {
  const { workload, listed } = apiWith([]);
  expect(await readData(workload, access, signal)).toEqual([]);
  expect(listed).toEqual(['PersistentVolume']);
});

test('Pods are listed only to find a volume that has no node affinity', async () => {
  const [volume] = localVolume('db', 'w-1');
  const placed = apiWith([volume]);
  await readData(placed.workload, access, signal);
  expect(placed.listed).toEqual(['PersistentVolume', 'StorageClass', 'Node']);

  const anywhere = { ...volume, spec: { hostPath: { path: '/data' }, claimRef: volume.spec.claimRef } };
  const pod = { kind: 'Pod', spec: { nodeName: 'w-2', volumes: [{ persistentVolumeClaim: { claimName: 'db' } }] } };
  expect(await readData(apiWith([anywhere, pod]).workload, access, signal)).toEqual([{ nodes: ['w-2'], claims: ['shop/db'] }]);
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
