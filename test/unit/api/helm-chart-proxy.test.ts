import { expect, test } from 'vitest';
import { compareDesired, describeChange } from '../../../api/compare/compare-desired.ts';
import { HELM_ANNOTATIONS } from '../../../api/helm-release.ts';
import { collectSecrets } from '../../../api/secrets/map-secrets.ts';
import { chartProxy } from '../../chart-repository.ts';
import { parseFields, parseGoodFields, problemsIn } from './support/parse-good.ts';
import { makeManifest, type Fields } from './support/small-manifest.ts';

const read = (...documents: readonly Fields[]) => parseGoodFields([...makeManifest(), ...documents]);
const secret = (stringData: object): Fields => ({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'login' }, stringData });
const credentials = { secret: { name: 'login', namespace: 'default' } };
const { order, network, namespaceLabels } = HELM_ANNOTATIONS;

test("a HelmChartProxy gets Cluster API's defaults, whether or not the manifest writes them out", () => {
  const options = {
    timeout: '10m0s',
    wait: false,
    enableClientCache: true,
    install: { createNamespace: true },
    upgrade: { maxHistory: 10 },
  };
  const written = read(chartProxy('web', { namespace: 'default', releaseName: '', version: '', reconcileStrategy: 'Continuous', options }));
  expect(written).toStrictEqual(read(chartProxy('web', {})));
  expect(written.cluster.helmReleases).toStrictEqual([
    { name: 'web', releaseName: 'web', namespace: 'default', repoURL: 'https://charts.example.com', chartName: 'probe', options: {} },
  ]);
});

test('releases are ordered with the network first, then by their annotation and name, and a network replaces flannel', () => {
  const proxies = [
    chartProxy('b', {}),
    chartProxy('late', {}, { [order]: '10' }),
    chartProxy('z', { chartName: 'cilium' }, { [order]: '20' }),
    chartProxy('a', {}),
    chartProxy('early', {}, { [order]: '-1' }),
  ];
  const { cluster } = read(...proxies);
  expect(cluster.helmReleases?.map(({ name }) => name)).toEqual(['z', 'early', 'a', 'b', 'late']);
  expect(cluster).toEqual(read(...proxies.toReversed()).cluster);
  expect(cluster.networkAddon).toBe('provided');
  expect(read(chartProxy('own', {}, { [network]: 'true' })).cluster.networkAddon).toBe('provided');
  expect(read(chartProxy('chained', { chartName: 'cilium' }, { [network]: 'false' })).cluster.networkAddon).toBeUndefined();
});

test.for<[string, string, object]>([
  ['a username and a password', 'https://charts.example.com', { username: 'ada', password: 'a:b\n' }],
  [
    'config.json',
    'oci://charts.example.com/team',
    { 'config.json': '{"credsStore":"x","auths":{"charts.example.com":{"auth":"YWRhOmE6Yg=="}}}' },
  ],
  [
    'a pull Secret',
    'oci://registry-1.docker.io/ada',
    { '.dockerconfigjson': '{"auths":{"https://index.docker.io/v1/":{"username":"ada","password":"a:b"}}}' },
  ],
])('the login is read from %s, and is a secret like the values', ([, repoURL, data]) => {
  const { cluster } = read(chartProxy('web', { repoURL, credentials, valuesTemplate: 'a: 1' }), secret(data));
  expect(collectSecrets(cluster).map(({ value }) => value)).toEqual([{ plain: 'a: 1' }, { plain: '{"username":"ada","password":"a:b"}' }]);
});

test.for<[string, ...Fields[]]>([
  ['spec.repoURL', chartProxy('web', { repoURL: 'charts.example.com' })],
  ['spec.repoURL', chartProxy('web', { repoURL: 'file:///etc' })],
  ['spec.repoURL', chartProxy('web', { repoURL: 'https://ada:hunter2hunter2@charts.example.com' })],
  ['spec.chartName', chartProxy('web', { chartName: '--post-renderer=x' })],
  ['spec.chartName', chartProxy('web', { chartName: 'a/../../b' })],
  ['spec.version', chartProxy('web', { version: 1.1 })],
  ['spec.releaseName', chartProxy('web', { releaseName: 'Web' })],
  ['metadata.name', chartProxy('w'.repeat(54), {})],
  ['metadata.name', chartProxy('web', {}), chartProxy('other', { releaseName: 'web' })],
  ['spec.options.timeout', chartProxy('web', { options: { timeout: '2h' } })],
  ['spec.options.dependencyUpdate', chartProxy('web', { options: { dependencyUpdate: true } })],
  ['spec.options.upgrade.reuseValues', chartProxy('web', { options: { upgrade: { resetValues: true, reuseValues: true } } })],
  ['spec.credentials.secret.name', chartProxy('web', { credentials })],
  [
    'spec.credentials.secret.name',
    chartProxy('web', { credentials }),
    secret({ 'config.json': '{"auths":{"other.example.com":{"auth":"YTpi"}}}' }),
  ],
  ['spec.tlsConfig.caSecret.name', chartProxy('web', { tlsConfig: { caSecret: { name: 'login' } } }), secret({ 'tls.crt': 'x' })],
  [`metadata.annotations[${order}]`, chartProxy('web', {}, { [order]: 'first' })],
  [`metadata.annotations[${namespaceLabels}]`, chartProxy('web', {}, { [namespaceLabels]: 'privileged' })],
])('a HelmChartProxy with a wrong %s is refused (%#)', ([path, ...documents]) => {
  const problems = problemsIn(parseFields([...makeManifest(), ...documents]));
  expect(problems).toMatchObject([{ path }]);
  expect(JSON.stringify(problems)).not.toContain('hunter2');
});

test('a HelmChartProxy for another cluster, and a misspelt annotation, cause warnings', () => {
  const { cluster, warnings } = read(chartProxy('web', { clusterSelector: { matchLabels: { a: 'b' } } }, { 'slipway.dev/oder': '1' }));
  expect(cluster.helmReleases).toBeUndefined();
  expect(warnings).toEqual([expect.stringContaining('knows no annotation'), expect.stringContaining('the selector does not match')]);
});

test('a plan says that values change, but does not show them', () => {
  const [before, after] = ['a: 1', 'a: 2'].map((valuesTemplate) => read(chartProxy('web', { valuesTemplate })).cluster);
  expect(before && after && compareDesired(before, after).map(describeChange)).toEqual([
    'HelmChartProxy/web.spec.valuesTemplate: "(hidden)" → "(hidden)"',
  ]);
});
