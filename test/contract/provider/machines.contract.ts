import { randomUUID } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { sshReach } from '../../../domain/network/reach.ts';
import type { Machine } from '../../../domain/state/machine.ts';
import type { ContractWorld } from '../seams/world.ts';

/** Tests what the Machines of every provider must do, from the creation of a Machine to the deletion of its cluster. */
export function describeMachines(create: () => Promise<ContractWorld>): void {
  describe("a provider's Machines", () => {
    let world: ContractWorld;
    let machine: Machine;
    beforeAll(async () => {
      world = await create();
      machine = await world.name('w-1', 'worker');
    });
    afterAll(() => world.remove());
    const reference = () => ({ ...world.scope, machine: machine.name, machineUid: machine.uid });
    const list = () => world.machines.list(world.cluster, world.signal);

    test('provisioning a Machine twice creates it once, and the provider lists it with all its properties', async () => {
      await world.provision(machine);
      await world.provision(machine);
      const { name, uid, role, owner, version, address } = machine;
      expect(await list()).toEqual([
        { machine: name, machineUid: uid, role, owner, version, address, ...sshReach(machine), state: 'running' },
      ]);
    });

    test("a provider refuses a Machine with an existing Machine's name and another UID, and keeps the existing one", async () => {
      await expect(world.provision({ ...machine, uid: randomUUID() })).rejects.toMatchObject({ name: 'OwnedByAnotherError' });
      await world.machines.delete({ ...reference(), machineUid: randomUUID() }, world.signal);
      expect(await list()).toMatchObject([{ machineUid: machine.uid, state: 'running' }]);
    });

    test('a stopped Machine is listed as stopped, and provisioning starts it again', async () => {
      await world.powerOff(machine);
      expect(await list()).toMatchObject([{ state: 'stopped' }]);
      await world.provision(machine);
      expect(await list()).toMatchObject([{ state: 'running' }]);
    });

    test('a restart succeeds for a Machine that is off or running, also if the request is repeated, and leaves the Machine running', async () => {
      await world.powerOff(machine);
      const since = Date.now();
      for (let time = 0; time < 2; time += 1) await world.machines.restart({ ...reference(), since }, world.signal);
      expect(await list()).toMatchObject([{ machineUid: machine.uid, state: 'running' }]);
      await world.machines.restart({ ...reference(), since: Date.now() }, world.signal);
      expect(await list()).toMatchObject([{ state: 'running' }]);
    });

    test('a Machine can be deleted twice', async () => {
      for (let time = 0; time < 2; time += 1) await world.machines.delete(reference(), world.signal);
      expect(await list()).toEqual([]);
    });

    test('deleting a cluster removes and reports all its resources, and no Machine can be provisioned for it afterwards', async () => {
      const left = await world.name('w-2', 'worker');
      await world.provision(left);
      await world.markDeleted();
      const { removed } = await world.deleteCluster(world.cluster, world.signal);
      expect(removed.some((what) => what.includes(left.name))).toBe(true);
      expect((await world.deleteCluster(world.cluster, world.signal)).removed).toEqual([]);
      await expect(world.provision(left)).rejects.toMatchObject({ name: 'ClusterDeletedError' });
    });
  });
}
