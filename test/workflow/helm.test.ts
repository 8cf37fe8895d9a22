import { expect, onTestFinished, test } from 'vitest';
import { stringify } from 'yaml';
import type { HelmRelease } from '../../api/helm-release.ts';
import { createClient } from '../../client/client.ts';
import { chartProxy, startChartRepository } from '../chart-repository.ts';
import { ruledManifest } from '../fixtures/ruled-manifest.ts';
import { operationOf, desiredCluster } from './cluster-fixture.ts';
import { simulatedDesired } from './simulated-world.ts';
import { sessionOf } from './temporal.ts';
import { useClusters } from './use-clusters.ts';

const { env, ask, startSimulation, startWorld, create, send, until, untilEnded } = useClusters();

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

test("the parts of a fleet's plan download the index and each chart once, and a chart that does not render is refused", async () => {
  const broken = { 'templates/bad.yaml': '{{ fail "set a licence" }}' };
  const repository = await startChartRepository([{ version: '1.0.0' }, { name: 'bad', version: '1.0.0', files: broken }]);
  onTestFinished(repository.stop);
  await using _world = await startSimulation();
  const cluster = (name: string, chartName: string) => ({
    ...simulatedDesired(name, 1, 1),
    helmReleases: [{ name, releaseName: name, namespace: name, repoURL: repository.url, chartName, options: {} }],
  });
  const first = await ask('planClusters', { fetchId: 'one', manifests: [cluster('a', 'probe'), cluster('b', 'bad')] });
  const second = await ask('planClusters', { fetchId: 'one', manifests: [cluster('c', 'probe')] });
  expect([...first, ...second].map(({ plan }) => plan.action)).toEqual(['create', 'refuse', 'create']);
  expect(repository.requests.toSorted()).toEqual(['/charts/bad-1.0.0.tgz', '/charts/index.yaml', '/charts/probe-1.0.0.tgz']);
});

test("values see the topology and the UID, and the client deletes a chart's claim only with allowDataLoss", async () => {
  const kind = { apiVersion: 'v1', kind: 'PersistentVolumeClaim' };
  const files = { 'templates/claim.yaml': stringify({ ...kind, metadata: { name: '{{ .Values.claim }}' } }) };
  const repository = await startChartRepository([{ version: '1.0.0', files }]);
  onTestFinished(repository.stop);
  await using world = await startSimulation(1000);
  const slipway = createClient(sessionOf(env()));
  const warnings: string[] = [];
  const apply = async (claim: string | undefined, allowDataLoss = false) => {
    const proxy = claim && stringify(chartProxy('db', { repoURL: repository.url, valuesTemplate: `claim: ${claim}` }));
    const text = `${ruledManifest({}, 'north')}\n---\n${proxy ?? ''}`;
    const { operationId } = await slipway.apply(text, { allowDataLoss, onWarning: (warning) => warnings.push(warning) });
    return (await untilEnded('ruled', operationId)).identity.uid;
  };
  const uid = await apply(
    '{{ (first .Cluster.spec.topology.variables).value }}-{{ .InfraCluster.metadata.name }}-{{ .Cluster.metadata.uid }}',
  );
  await apply('second');
  await apply(undefined, true);
  expect(await world.call('listObjects', { cluster: uid, ...kind })).toMatchObject([{ metadata: { name: `north-ruled-${uid}` } }]);
  expect(warnings.filter((warning) => warning.startsWith('Helm'))).toEqual([
    `Helm release default/db leaves behind claim default/north-ruled-${uid} with its data`,
    'Helm release default/db deletes claim default/second with its data',
  ]);
});
