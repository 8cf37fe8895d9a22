import { expect, test } from 'vitest';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { countCalls, desiredCluster, operationOf, positions } from './cluster-fixture.ts';
import { useClusters } from './use-clusters.ts';

const { startWorld, create } = useClusters();

const resourceSets: DesiredCluster['resourceSets'] = ['first', 'second'].map((name) => ({
  name,
  strategy: 'ApplyOnce',
  resources: [{ kind: 'ConfigMap', name, content: { ref: `uid/${name}` } }],
}));

test.each([undefined, 'provided'] as const)(
  'ClusterResourceSets are applied after the API server answers, and after the network add-on unless the user provides it (networkAddon: %j)',
  async (networkAddon) => {
    await using world = await startWorld();
    const name = `sets-${networkAddon ?? 'own'}`;
    const desired = { ...desiredCluster(name, 1, 1), resourceSets, ...(networkAddon === undefined ? {} : { networkAddon }) };
    const state = await create(desired);
    expect(operationOf(state).phase).toBe('Succeeded');
    expect(countCalls(world, 'installNetworkAddon')).toBe(networkAddon === undefined ? 1 : 0);
    expect(countCalls(world, 'applyResourceSet')).toBe(2);
    expect(state.steps.map(({ kind }) => kind)).not.toContain('AwaitResourceSets');
    const [api = 0] = positions(world, 'waitForApiServer');
    const order = [api, ...positions(world, 'installNetworkAddon'), ...positions(world, 'applyResourceSet')];
    expect(order).toEqual(order.toSorted((a, b) => a - b));
  },
);

test('images to preload are loaded into a Machine before kubeadm runs', async () => {
  await using world = await startWorld();
  const plain = desiredCluster('preload', 1, 1);
  const infrastructure = { extraMounts: [], preLoadImages: ['nginx'] };
  const desired = { ...plain, machineDeployments: plain.machineDeployments.map((deployment) => ({ ...deployment, infrastructure })) };
  await create(desired);
  const loaded = world.calls.filter(({ activity }) => activity === 'loadImages');
  expect(loaded.map(({ machine }) => machine)).toEqual([expect.stringMatching(/^preload-md-0-/)]);
  const [joined = 0] = world.calls.flatMap(({ stage }, index) => (stage === 'join' ? [index] : []));
  expect(positions(world, 'loadImages')[0]).toBeLessThan(joined);
});
