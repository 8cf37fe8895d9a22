import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { defined } from '../../../api/defined.ts';
import { apiAddress, describeAddress, sshAddress } from '../../../domain/network/reach.ts';
import type { ContractWorld } from '../seams/world.ts';

/** Contract tests for how every provider allocates addresses and ports to clusters and Machines. */
export function describeAddresses(create: () => Promise<ContractWorld>): void {
  describe("a provider's allocation of addresses", () => {
    let world: ContractWorld;
    beforeAll(async () => void (world = await create()));
    afterAll(() => world.remove());

    test('repeated requests to a provider return the same addresses and ports, and no two Machines share them', async () => {
      const { addresses, cluster, allocation, desired, signal } = world;
      const { podCIDR, serviceCIDR, apiServerPort } = desired.network;
      expect(
        await addresses.allocate(
          { cluster, avoid: [podCIDR, serviceCIDR], apiServerPort, ...defined({ endpoint: desired.endpoint }) },
          signal,
        ),
      ).toEqual(allocation);
      expect(allocation).toMatchObject({ host: 'local', loadBalancerAddress: expect.any(String) });
      const places = await addresses.claimPlaces({ cluster, names: ['a', 'b'] });
      expect(await addresses.claimPlaces({ cluster, names: ['b', 'a'] })).toEqual(places);
      const used = [...Object.values(places).map(sshAddress), apiAddress(allocation)].map(describeAddress);
      expect(new Set(used).size).toBe(3);
    });

    test('addresses of Machines that were never created can be released without affecting other Machines', async () => {
      const { addresses, cluster } = world;
      const places = await addresses.claimPlaces({ cluster, names: ['a', 'b'] });
      await addresses.claimPlaces({ cluster, names: ['c'] });
      const { d } = await addresses.claimPlaces({ cluster, names: ['d'], others: ['a', 'b'] });
      expect(await addresses.claimPlaces({ cluster, names: ['a', 'b', 'd'] })).toEqual({ ...places, d });
    });

    test("a provider can reserve a cluster's recorded addresses and ports again, and refuses a port that is already reserved", async () => {
      const { addresses, cluster, scope, allocation, signal } = world;
      const places = await addresses.claimPlaces({ cluster, names: ['a', 'b'] });
      for (let time = 0; time < 2; time += 1) await addresses.restoreClaims({ ...scope, places }, signal);
      expect(await addresses.claimPlaces({ cluster, names: ['a', 'b'] })).toEqual(places);
      await expect(
        addresses.restoreClaims({ ...scope, places: { e: { sshPort: allocation.apiServerHostPort } } }, signal),
      ).rejects.toBeInstanceOf(Error);
    });

    test("asking a provider twice to create a cluster's network succeeds", async () => {
      const { addresses, scope, signal } = world;
      for (let time = 0; time < 2; time += 1) await expect(addresses.ensureNetwork(scope, signal)).resolves.toBeUndefined();
    });
  });
}
