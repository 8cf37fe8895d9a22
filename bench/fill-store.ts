import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { encodeDocument } from '../activities/store/documents.ts';
import { openFileStore } from '../activities/store/file-store.ts';
import { inLanes, createClusters } from './create-clusters.ts';
import type { Scene } from './scene.ts';

/** Writes deleted clusters and hosts straight into the store, because making them would take hours. */

const openStore = ({ root }: Scene) => openFileStore(join(root, 'store'));

/** Creates and deletes one cluster, and copies what it has left. */
export async function addDeletedClusters(scene: Scene, count: number) {
  const [store, name] = [await openStore(scene), 'deleted-original'];
  await createClusters(scene.client, { names: [name], parallel: 1 });
  const { uid = '' } = (await scene.typed.get(name)) ?? {};
  await scene.slipway('delete', 'cluster', name, '--yes');
  // The tombstone goes first, so that the worker takes no copy for a live cluster.
  const own = (await store.list(`clusters/${uid}/`)).toSorted(
    (a, b) => Number(b.endsWith('deleted.json')) - Number(a.endsWith('deleted.json')),
  );
  const keys = [...own, ...(await store.list(`names/${name}/`))];
  const files = await Promise.all(keys.map(async (key) => [key, Buffer.from((await store.get(key)) ?? []).toString()] as const));
  const addMore = (more: number) =>
    inLanes(
      Array.from({ length: more }, () => randomUUID()),
      20,
      async (copy) => {
        const rename = (text: string): string => text.replaceAll(uid, copy).replaceAll(name, `deleted-${copy.slice(0, 8)}`);
        for (const [key, text] of files) await store.put(rename(key), Buffer.from(rename(text)));
      },
    );
  await addMore(count - 1);
  return { addMore };
}

/** Fills the inventory up to `count` free hosts. Their addresses are of this computer's loopback. */
export async function addHosts(scene: Scene, count: number): Promise<void> {
  const store = await openStore(scene);
  const addresses = Array.from({ length: count }, (_, index) => `127.1.${Math.floor(index / 250)}.${(index % 250) + 1}`);
  await inLanes(addresses, 20, (address) => {
    const host = { name: address, pool: 'default', address, port: 9, user: 'root', hostKey: '', labels: {} };
    return store.put(`hosts/${address}/host.json`, encodeDocument('host', host));
  });
}
