import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Machine } from '../../../domain/state/machine.ts';
import type { ContractWorld } from '../seams/world.ts';

const reference = ({ name, uid }: Machine) => ({ machine: name, machineUid: uid });

/**
 * Contract tests for how every provider copies container images to Machines. `image` must exist on the provider's host. `carried` is the
 * expected list of copied images, which is empty for simulated Machines.
 */
export function describeImages(
  create: () => Promise<ContractWorld>,
  { image, carried }: { readonly image: string; readonly carried: readonly string[] },
): void {
  describe("a provider's images", () => {
    let world: ContractWorld;
    beforeAll(async () => void (world = await create()));
    afterAll(() => world.remove());

    test('a provider confirms that the container images of a manifest are available', async () => {
      const { version, infrastructure } = world.desired.controlPlane;
      await expect(world.images.check({ version, infrastructure })).resolves.toBeUndefined();
    });

    test('a provider loads a container image into a Machine, and copies it from there to another Machine only once', async () => {
      const { images, scope, signal } = world;
      const [a, b] = [await world.name('a', 'worker'), await world.name('b', 'worker')];
      await Promise.all([a, b].map((machine) => world.provision(machine)));
      for (let time = 0; time < 2; time += 1) await images.load({ ...scope, ...reference(a), images: [image] }, signal);
      const repositories = [/([^/:]+):/.exec(image)?.[1] ?? ''];
      const carry = () => images.carry({ ...scope, from: reference(a), to: reference(b), repositories, version: a.version }, signal);
      expect(await carry()).toEqual(carried);
      expect(await carry()).toEqual([]);
      expect(await images.list({ ...scope, ...reference(b) }, signal)).toEqual(expect.arrayContaining([...carried]));
      await world.powerOff(b);
      expect(await carry()).toEqual([]);
    });
  });
}
