import { expect, test } from 'vitest';
import { renderChart } from '../../../activities/helm/render-chart.ts';
import { createHelmRunner } from '../../../activities/helm/run-helm.ts';
import type { HelmOptions } from '../../../api/helm-release.ts';
import { findHelm } from '../../../workers/set-up.ts';
import { definitionOf, packChart, type Chart } from '../../chart-repository.ts';

type Setting = { readonly values?: string; readonly options?: HelmOptions; readonly current?: { readonly config?: object } };

async function render(chart: Partial<Chart>, { values = '', options = {}, current }: Setting = {}) {
  const { archive } = await packChart({ version: '1.0.0', ...chart });
  const release = { name: 'web', releaseName: 'web', namespace: 'web', repoURL: '', chartName: 'probe', options };
  return renderChart(
    createHelmRunner(findHelm),
    { release, archive, values, kubernetesVersion: 'v1.34.4' },
    current,
    new AbortController().signal,
  );
}

const lookUp = '{{ if not (include "found" .) }}{{ fail "no Secret" }}{{ end }}';
const withTemplate = (text: string) => ({
  'templates/_helpers.tpl': '{{ define "found" }}{{ if lookup "v1" "Secret" "a" "b" }}yes{{ end }}{{ end }}',
  'templates/check.yaml': text,
});

test.for<[string, 'renders' | 'fails' | 'needs the cluster', Setting?]>([
  ['# {{ required "set it" .Values.key }}', 'fails'],
  ['# {{ required "set it" .Values.key }}', 'renders', { current: { config: { key: 1 } }, options: { upgrade: { reuseValues: true } } }],
  ['{{ if not (.Capabilities.APIVersions.Has "monitoring.coreos.com/v1") }}{{ fail "no API" }}{{ end }}', 'renders'],
  [lookUp, 'needs the cluster'],
  [`{{ fail "wrong" }}\n${lookUp}`, 'fails'],
  [`{{ if .Release.IsUpgrade }}${lookUp}{{ end }}`, 'renders', { current: {} }],
])('without a cluster, the template %j %s', async ([text, outcome, setting]) => {
  const { failure } = await render({ files: withTemplate(text) }, setting);
  expect(failure === undefined ? 'renders' : failure.needsCluster ? 'needs the cluster' : 'fails').toBe(outcome);
});

test("values that break the chart's schema are named by their keys, and not shown", async () => {
  const schema = JSON.stringify({ properties: { pin: { pattern: '^a' }, password: { pattern: '^a' } } });
  const { failure } = await render({ files: { 'values.schema.json': schema } }, { values: "pin: hush\npassword: it's-hush" });
  expect(failure).toMatchObject({ needsCluster: false, message: expect.stringContaining("'/pin': (hidden) does not match") });
  expect(failure?.message).not.toContain('hush');
});

test.for<[Setting, readonly string[]]>([
  [{}, ['routes.example.com', 'links.example.com']],
  [{ values: 'sub: {enabled: false}' }, ['routes.example.com']],
  [{ options: { skipCRDs: true } }, []],
])('with %j, the folders crds of a chart and its subchart bring %j, even if a template fails', async ([setting, names]) => {
  const sub = await packChart({
    name: 'sub',
    version: '1.0.0',
    files: { 'crds/link.yaml': definitionOf('Link'), ...withTemplate(lookUp) },
  });
  const files = {
    'crds/route.yaml': definitionOf('Route'),
    'templates/note.yaml': definitionOf('Note'),
    'charts/sub-1.0.0.tgz': sub.archive,
  };
  const { definitions } = await render({ files, dependencies: [{ name: 'sub', version: '1.0.0', condition: 'sub.enabled' }] }, setting);
  expect(definitions.map(({ metadata }) => metadata.name)).toEqual(names);
});
