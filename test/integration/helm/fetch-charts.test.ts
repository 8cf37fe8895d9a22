import { randomBytes, randomUUID } from 'node:crypto';
import { MockActivityEnvironment } from '@temporalio/testing';
import { beforeAll, expect, test, vi } from 'vitest';
import { fetchCharts } from '../../../activities/helm/fetch-charts.ts';
import { hideValues } from '../../../activities/helm/hide-values.ts';
import { pullChart } from '../../../activities/helm/pull-chart.ts';
import { renderTemplate } from '../../../activities/helm/render-templates.ts';
import { createHelmRunner } from '../../../activities/helm/run-helm.ts';
import type { DesiredCluster } from '../../../api/desired-cluster.ts';
import { mapSecretsAsync } from '../../../api/secrets/map-secrets.ts';
import { trialAssigned, valuesData } from '../../../domain/helm/template-data.ts';
import { findHelm } from '../../../workers/set-up.ts';
import { chartProxy, startChartRepository } from '../../chart-repository.ts';
import { parseGoodFields } from '../../unit/api/support/parse-good.ts';
import { makeManifest } from '../../unit/api/support/small-manifest.ts';
import { openTestStore } from '../store/open-store.ts';

const withHelm = createHelmRunner(findHelm);
const login = { username: 'ada', password: 'Tr0ub4dor-and-3' };
let open: Awaited<ReturnType<typeof startChartRepository>>;
let guarded: typeof open;

beforeAll(async () => {
  const charts = [{ version: '1.0.0' }, { version: '1.1.0' }];
  [open, guarded] = await Promise.all([
    startChartRepository([
      ...charts,
      { name: 'large', version: '1.0.0', files: { blob: randomBytes(5 * 2 ** 20) } },
      { name: 'old', version: '1.0.0', kubeVersion: '>=1.21.0-0 <1.34.0-0' },
      { name: 'ageing', version: '1.0.0', kubeVersion: '~1.34' },
    ]),
    startChartRepository(charts, login),
  ]);
  return () => [open, guarded].forEach(({ stop }) => stop());
});

const fetchChart = (spec: object, ...secrets: readonly Record<string, unknown>[]) => fetchFor({ isPlan: false }, spec, secrets);

/** Plans or admits a cluster of v1.34.4 with one HelmChartProxy, and returns what was fetched. */
async function fetchFor({ isPlan }: { readonly isPlan: boolean }, spec: object, secrets: readonly Record<string, unknown>[] = []) {
  const store = await openTestStore();
  const keep = (text: string) => store.secrets.internSecret('uid-1', text, 'delivered');
  const { cluster } = parseGoodFields([...makeManifest(), chartProxy('web', { repoURL: open.url, ...spec }), ...secrets]);
  const desired = await mapSecretsAsync(cluster, async (value) => ('plain' in value ? { ref: await keep(value.plain) } : value));
  const fetched: DesiredCluster = await new MockActivityEnvironment().run(() =>
    fetchCharts({ ...store, withHelm }, desired, { isPlan, keep, fetchId: randomUUID() }),
  );
  return fetched.helmReleases?.[0]?.fetched;
}

test.for([
  ['1.0.0', '1.0.0'],
  ['~1.0', '1.0.0'],
  [undefined, '1.1.0'],
])('the version %s of a chart is fetched as %s', async ([version, exact]) => {
  expect(await fetchChart(version === undefined ? {} : { version })).toMatchObject({
    version: exact,
    archive: { ref: expect.any(String) },
  });
});

test('only the next apply takes the chart that a plan has downloaded', async () => {
  const { url: repoURL, stop } = await startChartRepository([{ version: '1.0.0' }]);
  const planned = await fetchFor({ isPlan: true }, { repoURL }).finally(stop);
  await expect(fetchFor({ isPlan: true }, { repoURL })).rejects.toThrow('cannot be fetched');
  expect(await fetchChart({ repoURL })).toMatchObject({ digest: planned?.digest });
  await expect(fetchChart({ repoURL })).rejects.toThrow('cannot be fetched');
});

test.for(['url', 'ociUrl'] as const)('a repository with a login and a CA of its own needs both (%s)', async (address) => {
  const secret = (password: string) => ({
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 'login' },
    stringData: { ...login, password, 'ca.crt': guarded.certificate },
  });
  const spec = { repoURL: guarded[address], credentials: { secret: { name: 'login' } } };
  const tlsConfig = { caSecret: { name: 'login' } };
  expect(await fetchChart({ ...spec, tlsConfig }, secret(login.password))).toMatchObject({ version: '1.1.0' });
  await expect(fetchChart({ ...spec, tlsConfig }, secret('wrong'))).rejects.toThrow('401');
  await expect(fetchChart(spec, secret(login.password))).rejects.toThrow('unknown authority');
});

test.for(['url', 'ociUrl'] as const)("helm trusts the cluster's CA without variables, which it ignores on macOS (%s)", async (address) => {
  const source = { fetchId: randomUUID(), repoURL: guarded[address], chartName: 'probe', login, trusted: guarded.certificate };
  const pulled = await pullChart((files, work) => withHelm(files, work), source, new AbortController().signal);
  expect(pulled.version).toBe('1.1.0');
});

test('the time that set-up needs for helm does not count against the download of a chart', async () => {
  using timeouts = vi.spyOn(AbortSignal, 'timeout');
  const findAfterSetUp = async (): Promise<string> => {
    expect(timeouts).not.toHaveBeenCalled();
    return findHelm();
  };
  const source = { fetchId: randomUUID(), repoURL: open.url, chartName: 'probe' };
  await pullChart(createHelmRunner(findAfterSetUp), source, new AbortController().signal);
  expect(timeouts).toHaveBeenCalledWith(120_000);
});

test('within one command, a cluster without a login does not get the chart of one that has it', async () => {
  const source = { fetchId: randomUUID(), repoURL: guarded.url, chartName: 'probe', trusted: guarded.certificate };
  await pullChart(withHelm, { ...source, login }, new AbortController().signal);
  await expect(pullChart(withHelm, source, new AbortController().signal)).rejects.toThrow('401');
});

test.for<[object, RegExp]>([
  [{ repoURL: 'http://127.0.0.1:1' }, /chart probe cannot be fetched from http:\/\/127.0.0.1:1: .*connection refused/],
  [{ version: '9.9.9' }, /chart probe 9.9.9 cannot be fetched .*no chart version found/],
  [{ chartName: 'large' }, /its archive has 6 MiB, and may have 4 MiB/],
  [{ chartName: 'old' }, /does not support Kubernetes v1.34.4; its kubeVersion is ">=1.21.0-0 <1.34.0-0"/],
  [{ valuesTemplate: 'password: hunter2\nb: {{ env "HOME" }}' }, /does not render: line 2: function "env" not defined$/],
  [
    { valuesTemplate: 'password: hunter2\nb: {{ .Cluster.spec.topology.version }}' },
    /does not render: line 2: at <.Cluster.spec.topology.version>: nil pointer.*Slipway lacks .Cluster.spec.topology.version/,
  ],
  [{ valuesTemplate: 'a: [{{ .Cluster.kind }}' }, /renders to no map of YAML: in its line 1/],
])('a HelmChartProxy with %j is refused with the reason', async ([spec, reason]) => {
  await expect(fetchChart(spec)).rejects.toMatchObject({ name: 'AdmissionRefusedError', message: expect.stringMatching(reason) });
});

test("a chart that excludes the cluster's next Kubernetes version is accepted, and that version is noted", async () => {
  expect(await fetchChart({ chartName: 'ageing' })).toMatchObject({ unsupported: 'v1.35.0' });
});

test("a valuesTemplate sees Cluster API's objects, with Go's and Sprig's functions", async () => {
  const { cluster } = parseGoodFields(makeManifest());
  const metadata = { labels: {}, annotations: { note: '}} "ü" \\ {{\n' } };
  const template = `{{ range .Cluster.spec.clusterNetwork.pods.cidrBlocks }}{{ . }}{{ end }} {{ eq .Cluster.spec.controlPlaneEndpoint.port 6443 }}
{{ semverCompare ">=1.34" .ControlPlane.spec.version }} {{ .Cluster.metadata.annotations.note | upper }}`;
  const data = valuesData({ ...cluster, metadata }, trialAssigned);
  expect(await renderTemplate(withHelm, template, data, new AbortController().signal)).toBe('10.244.0.0/16 true\ntrue }} "Ü" \\ {{\n');
});

test.for([
  ['zone: {{ .Cluster.metadata.labels.zone }}', 'zone: '],
  ['zone: {{ .Cluster.status.place.zone | default "north" }}', 'zone: north'],
  ['zone: {{ if .Cluster.status.place.zone }}north{{ end }}', 'zone: '],
] as const)('a missing key is empty in %s', async ([template, expected]) => {
  const data = valuesData(parseGoodFields(makeManifest()).cluster, trialAssigned);
  expect(await renderTemplate(withHelm, template, data, new AbortController().signal)).toBe(expected);
});

test("a release's values are hidden in helm's messages, also in JSON and base64", () => {
  const hide = hideValues("db: {passwords: ['se\"cret']}\npin: 12345678\nport: http");
  expect(hide('se"cret, se\\"cret, c2UiY3JldA==, 12345678, http')).toBe('(hidden), (hidden), (hidden), (hidden), http');
});
