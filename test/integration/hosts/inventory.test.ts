import { expect, test, vi } from 'vitest';
import { createInventory } from '../../../activities/hosts/inventory.ts';
import { openTestStore } from '../store/open-store.ts';

test("a cluster's hosts are listed without reading the others, and with what another worker has claimed or released", async () => {
  const { store, box, identity: cluster } = await openTestStore();
  const [own, other] = [createInventory({ store, box }), createInventory({ store, box })];
  const add = (name: string) => other.save({ name, pool: 'default', address: name, port: 22, user: 'root', hostKey: '', labels: {} });
  const listed = async () => (await own.listOf(cluster)).map(({ host }) => host.name);
  await Promise.all(['a', 'b', 'c'].map(add));
  await other.claim('a', { cluster, machine: 'first' });
  expect(await listed()).toEqual(['a']);

  const get = vi.spyOn(store, 'get');
  expect(await listed()).toEqual(['a']);
  expect(get.mock.calls.flat().filter((key) => /^hosts\/[bc]\//.test(key))).toEqual([]);

  await other.claim('c', { cluster, machine: 'second' });
  await other.claim('d', { cluster, machine: 'restored' });
  expect(await listed()).toEqual(['a', 'c']);
  await add('d');
  expect(await listed()).toEqual(['a', 'c', 'd']);
  await other.release('a', { cluster, machine: 'first' });
  expect(await listed()).toEqual(['c', 'd']);
});
