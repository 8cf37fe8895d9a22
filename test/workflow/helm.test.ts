import { expect, onTestFinished, test } from 'vitest';
import type { HelmRelease } from '../../api/helm-release.ts';
import { startChartRepository } from '../chart-repository.ts';
import { operationOf, desiredCluster } from './cluster-fixture.ts';
import { simulatedDesired } from './simulated-world.ts';
import { useClusters } from './use-clusters.ts';

const { startSimulation, startWorld, create, send, until, untilEnded } = useClusters();

test("a chart that does not render blocks its upgrade with helm's words, and an abort installs the kept chart without its repository", async () => {
  const name = 'sim-helm';
  const repository = await startChartRepository([
    { version: '1.0.0' },
    { version: '2.0.0', files: { 'templates/bad.yaml': '{{ fail "set a licence" }}' } },
  ]);
  onTestFinished(repository.stop);
  await using world = await startSimulation();
  const withChart = (version: string) => {
    const release: HelmRelease = {
      name: 'web',
      releaseName: 'web',
      namespace: 'shop',
      repoURL: repository.url,
      chartName: 'probe',
      version,
      options: { timeoutMs: 1 },
    };
    return { ...simulatedDesired(name, 1, 1), helmReleases: [release] };
  };
  const created = await world.create(withChart('1.0.0'));
  expect(created.helmReleases).toMatchObject([{ workloads: [{ kind: 'Deployment', namespace: 'shop', name: 'web' }] }]);

  await world.apply(withChart('2.0.0'));
  const blocked = await until(name, (state) => operationOf(state).phase === 'Blocked');
  expect(operationOf(blocked).evidence?.message).toContain('set a licence');

  repository.stop();
  const { operationId } = await send(name, 'resume', { how: 'abort' });
  const aborted = await untilEnded(name, operationId);
  expect(operationOf(aborted).phase).toBe('Succeeded');
  expect(aborted.helmReleases).toEqual(created.helmReleases);
});

test('a ClusterResourceSet that follows the charts is applied after them, and the other add-ons before them too', async () => {
  await using world = await startWorld();
  const resourceSets = [{ name: 'pool', strategy: 'ApplyOnce', resources: [], afterCharts: true }] as const;
  const helmReleases = [{ name: 'lb', releaseName: 'lb', namespace: 'lb', repoURL: '', chartName: 'lb', options: {} }];
  expect(operationOf(await create({ ...desiredCluster('late-set', 1, 1), resourceSets, helmReleases })).phase).toBe('Succeeded');
  const addons = ['installNetworkAddon', 'installRelease', 'applyResourceSet'];
  const calls = world.calls.map(({ activity }) => activity).filter((activity) => addons.includes(activity));
  expect(calls).toEqual(['installNetworkAddon', 'installRelease', 'installNetworkAddon', 'applyResourceSet']);
});
