import { expect, test } from 'vitest';
import { createHostAddresses } from '../../../activities/hosts/addresses.ts';
import type { Inventory } from '../../../activities/hosts/inventory.ts';
import type { ClusterIdentity } from '../../../domain/state/identity.ts';
import { createHost } from '../../unit/domain/hosts/example-facts.ts';
import { openInventory } from './support/open-inventory.ts';

const cluster = (name: string): ClusterIdentity => ({ installation: 'test', name, uid: `uid-${name}` });

async function withHosts(...names: readonly string[]): Promise<Inventory> {
  const { inventory } = await openInventory();
  for (const name of names) await inventory.save(createHost(name));
  return inventory;
}

function addressesOf(inventory: Inventory) {
  return createHostAddresses({ inventory, host: 'local', isDeleted: async () => false });
}

test('if two Machines want the last free host, one gets it and the other one waits with a reason', async () => {
  const inventory = await withHosts('h1');
  const addresses = addressesOf(inventory);
  const names = ['a', 'b'];
  const answers = await Promise.allSettled(names.map((name) => addresses.claimPlaces({ cluster: cluster(name), names: [`${name}-1`] })));
  const [winner, loser] = answers[0]?.status === 'fulfilled' ? ['a', 'b'] : ['b', 'a'];
  expect(answers.map(({ status }) => status).toSorted()).toEqual(['fulfilled', 'rejected']);
  const again = () => addresses.claimPlaces({ cluster: cluster(loser), names: [`${loser}-1`] });
  await expect(again()).rejects.toThrow(`cluster ${loser}: 1 Machine has no host: of 1 host 1 is in use by cluster ${winner}.`);
  await inventory.release('h1', { cluster: cluster(winner), machine: `${winner}-1` });
  expect(Object.keys(await again())).toEqual([`${loser}-1`]);
});

test('a request for SSH hosts that cannot get all of them releases those it has claimed', async () => {
  const inventory = await withHosts('h1', 'h2');
  const isQuicker: Inventory['claim'] = async (host, claimant) => {
    if (host === 'h2') await inventory.claim('h2', { cluster: cluster('other'), machine: 'other-1' });
    return inventory.claim(host, claimant);
  };
  const both = addressesOf({ ...inventory, claim: isQuicker }).claimPlaces({ cluster: cluster('a'), names: ['a-1', 'a-2'] });
  await expect(both).rejects.toThrow('1 Machine has no host: of 2 hosts ');
  expect((await inventory.list()).map(({ host, claim }) => [host.name, claim?.cluster.name])).toEqual([
    ['h1', undefined],
    ['h2', 'other'],
  ]);
});
