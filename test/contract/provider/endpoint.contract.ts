import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { ContractWorld } from '../seams/world.ts';

/** Contract tests for the control-plane endpoint of every provider. */
export function describeEndpoint(create: () => Promise<ContractWorld>): void {
  describe("a provider's control-plane endpoint", () => {
    let world: ContractWorld;
    beforeAll(async () => void (world = await create()));
    afterAll(() => world.remove());

    test('the load balancer has exactly the backends that were set, and they are down while no API server answers', async () => {
      const { endpoint, scope, apiServerPort, name, signal } = world;
      const machines = [await name('a', 'control-plane'), await name('b', 'control-plane')];
      const backends = machines.map((machine) => ({ name: machine.name, address: machine.address, port: apiServerPort }));
      await endpoint.ensure({ ...scope, apiServerPort }, signal);
      expect(await endpoint.listBackends(scope, signal)).toEqual([]);
      await endpoint.setBackends(scope, backends, signal);
      await endpoint.ensure({ ...scope, apiServerPort }, signal);
      expect(await endpoint.listBackends(scope, signal)).toEqual(backends.map((backend) => ({ ...backend, state: 'down' })));
      await endpoint.setBackends(scope, backends.slice(1), signal);
      expect(await endpoint.listBackends(scope, signal)).toMatchObject([{ name: machines[1]?.name, state: 'down' }]);
    });
  });
}
