import { MockActivityEnvironment } from '@temporalio/testing';
import { expect, test } from 'vitest';
import { createSoftwareActivities } from '../../../activities/entry/software-activities.ts';
import { acceptedCluster, allocation, machine } from '../domain/support/clusters.ts';

const from = ['v1.36.8', 'v1.36.8', 'v1.37.3'].map((version, index) => ({ ...machine(`cp-${index + 1}`), version }));

/** Copies images to a new Machine. Each control plane that is not `gone` has one image, with the Machine's name. */
function carryWithout(gone: readonly string[]): Promise<unknown> {
  const activities = createSoftwareActivities({
    provider: {
      machines: {},
      images: {
        load: async () => {},
        async carry({ from: source }) {
          if (gone.includes(source.machine)) throw new Error(`no such container: ${source.machine}`);
          return [source.machine];
        },
      },
    },
  });
  const request = { cluster: acceptedCluster().identity, allocation, from, to: [machine('cp-4')] };
  return new MockActivityEnvironment().run(() => activities.carryAddonImages(request));
}

test("a Machine gets the add-ons' images of each version from the first control plane that still has them", async () => {
  expect(await carryWithout([])).toEqual({ carried: ['cp-1', 'cp-3'] });
  expect(await carryWithout(['cp-1'])).toEqual({ carried: ['cp-2', 'cp-3'] });
  await expect(carryWithout(['cp-1', 'cp-2'])).rejects.toThrow('no such container: cp-2');
});
