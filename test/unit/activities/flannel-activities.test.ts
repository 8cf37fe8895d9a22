import { MockActivityEnvironment } from '@temporalio/testing';
import { expect, test } from 'vitest';
import { flannelObjects } from '../../../activities/addons/flannel.ts';
import { createFlannelActivities } from '../../../activities/entry/flannel-activities.ts';
import type { DeliveredObject } from '../../../api/delivered-objects.ts';
import { flannelImage } from '../../../api/versions.mjs';
import { imagesToCarry } from '../../../domain/node/images-to-carry.ts';
import { acceptedCluster, allocation, machine } from '../domain/support/clusters.ts';

const oldImage = 'ghcr.io/flannel-io/flannel:v0.28.4';
const network = { cluster: acceptedCluster().identity, allocation, podCIDR: '10.244.0.0/16', apiServerPort: 6443 };
const [a, b, c] = [machine('cp-1'), machine('cp-2'), machine('cp-3')];
const run = (activity: () => Promise<unknown>): Promise<unknown> => new MockActivityEnvironment().run(activity);

/** A cluster whose DaemonSet runs `image`, and whose Machines have the images in `stored`. A Machine without an entry is down. */
function fakeCluster(image: string | undefined, stored: Record<string, string[]>, { isOnHosts = false, usesNodeAddress = false } = {}) {
  const apiServer = { address: '10.1.0.1', port: 6443 };
  const applied: DeliveredObject[] = [];
  const imagesOf = (name: string): string[] => {
    const images = stored[name];
    if (images === undefined) throw new Error(`no route to ${name}`);
    return images;
  };
  const activities = createFlannelActivities({
    isOnHosts: async () => isOnHosts,
    provider: {
      images: {
        list: async (request) => imagesOf(request.machine),
        async carry({ from, to, repositories }) {
          const carried = imagesToCarry({ there: imagesOf(from.machine), here: imagesOf(to.machine), repositories });
          imagesOf(to.machine).push(...carried);
          return carried;
        },
      },
    },
    workload: {
      readObjects: async (_access, _query, { onPage }) =>
        onPage(image === undefined ? [] : flannelObjects({ ...network, image, apiServer, usesNodeAddress }).slice(-1)),
      apply: async (_access, objects) => void applied.push(...objects),
    },
  });
  return { ...activities, applied };
}

test("a new Machine gets only the DaemonSet's image, from the next control plane if the first is down", async () => {
  const stored = { 'cp-2': [oldImage, 'ghcr.io/flannel-io/flannel:v0.28.1'], 'cp-3': [flannelImage] };
  const cluster = fakeCluster(oldImage, stored);
  await expect(run(() => cluster.fetchFlannelImages({ ...network, machine: c, from: [a] }))).rejects.toThrow('no route to cp-1');
  await run(() => cluster.fetchFlannelImages({ ...network, machine: c, from: [a, b] }));
  expect(stored['cp-3']).toEqual([flannelImage, oldImage]);
  // The second run needs no source.
  await run(() => cluster.fetchFlannelImages({ ...network, machine: c, from: [a] }));
});

test.for([
  [{}, 0],
  [{ isOnHosts: true }, 1],
  [{ isOnHosts: true, usesNodeAddress: true }, 0],
] as const)("a new Machine moves flannel to the Nodes' addresses only on hosts, and if flannel ignores them: %j", async ([how, count]) => {
  const cluster = fakeCluster(oldImage, { 'cp-3': [oldImage] }, how);
  await run(() => cluster.fetchFlannelImages({ ...network, machine: c, from: [] }));
  expect(cluster.applied.map((object) => JSON.stringify(object).includes('--iface=$(NODE_IP)'))).toEqual(Array(count).fill(true));
});

test('a Machine that is down stops the upgrade of flannel, but not a restore', async () => {
  const stored = { 'cp-1': [flannelImage], 'cp-3': [oldImage] };
  const cluster = fakeCluster(oldImage, stored);
  const spread = (needsAll: boolean) =>
    run(() => cluster.spreadFlannelImages({ ...network, machine: a, to: [b, c], images: [flannelImage], needsAll }));
  await expect(spread(true)).rejects.toThrow(/cp-2 did not get .*no route to cp-2\. flannel is unchanged.*retry, or skip/);
  expect(await spread(false)).toEqual({ lacking: [expect.stringContaining('cp-2')] });
  expect(stored['cp-3']).toEqual([oldImage, flannelImage]);
});

test("an update keeps flannel's ConfigMap, and does not bring back a flannel that the user removed", async () => {
  const [present, removed] = [fakeCluster(oldImage, {}), fakeCluster(undefined, {})];
  for (const cluster of [present, removed]) await run(() => cluster.updateFlannel({ ...network, images: { flannel: flannelImage } }));
  expect(present.applied.map(({ kind }) => kind)).not.toContain('ConfigMap');
  expect(JSON.stringify(present.applied)).toContain(flannelImage);
  expect(removed.applied).toEqual([]);
});

test('applying the add-ons again keeps the running flannel, and needs no Machine', async () => {
  const cluster = fakeCluster(oldImage, {});
  await run(() => cluster.installNetworkAddon({ ...network, machine: a }));
  expect(JSON.stringify(cluster.applied)).toContain(oldImage);
});
