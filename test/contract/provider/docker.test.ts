import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { loadBalancerName } from '../../../activities/docker/names.ts';
import { docker } from '../../e2e/harness/docker.ts';
import type { ContractWorld } from '../seams/world.ts';
import { createDockerWorld } from '../seams/docker-world.ts';
import { describeAddresses } from './addresses.contract.ts';
import { describeEndpoint } from './endpoint.contract.ts';
import { describeMachines } from './machines.contract.ts';

/** Runs the providers' contract tests against Docker. test/full/seams.test.ts runs the remaining contract tests with real Machines. */
describe('the Docker provider', () => {
  describeAddresses(createDockerWorld);
  describeEndpoint(createDockerWorld);
  describeMachines(createDockerWorld);

  describe('a load balancer that was stopped by hand', () => {
    let world: ContractWorld;
    beforeAll(async () => void (world = await createDockerWorld()));
    afterAll(() => world.remove());

    test('a stopped load balancer has no backends, and has the same backends as before when it runs again', async () => {
      const { endpoint, scope, apiServerPort, name, signal } = world;
      const machine = await name('a', 'control-plane');
      await endpoint.ensure({ ...scope, apiServerPort }, signal);
      await endpoint.setBackends(scope, [{ name: machine.name, address: machine.address, port: apiServerPort }], signal);
      await docker.getContainer(loadBalancerName(scope.cluster)).stop({ t: 1 });
      expect(await endpoint.listBackends(scope, signal)).toEqual([]);
      await endpoint.ensure({ ...scope, apiServerPort }, signal);
      expect(await endpoint.listBackends(scope, signal)).toMatchObject([{ name: machine.name, address: machine.address }]);
    });
  });
});
