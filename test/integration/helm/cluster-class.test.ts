import { readFileSync } from 'node:fs';
import { beforeAll, expect, test } from 'vitest';
import { renderTemplates } from '../../../activities/helm/render-templates.ts';
import { createHelmRunner } from '../../../activities/helm/run-helm.ts';
import { asInClusterApi, asParsedJson, type RenderTemplates } from '../../../api/go-template.ts';
import { describeProblem } from '../../../api/read/manifest-problem.ts';
import { parseDocuments } from '../../../api/read/parse-manifest.ts';
import { readFiles } from '../../../api/read/yaml-documents.ts';
import { expandTopologies } from '../../../api/topology/expand-topology.ts';
import { findHelm } from '../../../workers/set-up.ts';
import { renderWithHelm } from '../../../cli/change/render-templates.ts';

beforeAll(async () => void (await findHelm()), 600_000);

const manifest = readFileSync(new URL('../../fixtures/cluster-class.yaml', import.meta.url), 'utf8');

const endless = '{{ range until 99999 }}{{ range until 99999 }}{{ end }}{{ end }}';

/** Has a lower limit than the CLI, because the endless template uses all of it. */
const renderBriefly: RenderTemplates = (jobs) =>
  renderTemplates(createHelmRunner(findHelm), jobs, { cpuSeconds: 0.5, signal: new AbortController().signal });

const runs = new Map<string, ReturnType<RenderTemplates>>();

/** Runs helm once for equal jobs, because most tests change no template. */
const render: RenderTemplates = async (jobs) => {
  const run =
    runs.get(JSON.stringify(jobs)) ?? (jobs.some(({ template }) => template.includes(endless)) ? renderBriefly : renderWithHelm)(jobs);
  runs.set(JSON.stringify(jobs), run);
  return run;
};

const running = (...commands: readonly string[]) => ({ preKubeadmCommands: commands.map((plain) => ({ plain })) });

/** Reads a manifest whose Cluster is in one file and whose class is in another. */
async function read(text: string) {
  const [cluster = '', ...others] = text.split('---\n');
  const files = [
    { source: 'cluster.yaml', text: cluster },
    { source: 'class.yaml', text: others.join('---\n') },
  ];
  return parseDocuments(await expandTopologies(readFiles(files), render));
}

test("a topology gets its class's templates, patched with the variables of each pool", async () => {
  const result = await read(manifest);
  if (!result.ok) throw new Error(result.problems.map(describeProblem).join('\n'));
  const { controlPlane, machineDeployments, remediation } = result.cluster;
  expect(controlPlane).toMatchObject({
    name: 'demo-control-plane',
    replicas: 3,
    deletion: { drainTimeoutMs: 120_000 },
    clusterConfiguration: { scheduler: { extraArgs: { v: '4' } } },
  });
  expect(controlPlane.infrastructure).toEqual({ extraMounts: [] });
  expect(machineDeployments).toMatchObject([
    { name: 'c-of-demo', replicas: 4, bootstrap: running('sync'), infrastructure: { preLoadImages: ['web:1'] } },
    { name: 'demo-a', replicas: 2, bootstrap: running('red', 'sync', 'demo-a'), deletion: { drainTimeoutMs: 60_000 } },
    { name: 'demo-b', replicasLeftOut: true, bootstrap: running('blue', 'sync', 'demo-b'), deletion: { drainTimeoutMs: 30_000 } },
  ]);
  expect(machineDeployments[1]).toMatchObject({ rollout: { maxSurge: 2 }, deletePolicy: 'Oldest' });
  expect(remediation?.healthChecks).toMatchObject([
    { owners: [{ name: 'demo-a' }], nodeConditions: [{ type: 'Ready', status: 'Unknown', timeoutSeconds: 90 }] },
  ]);
  expect(result.warnings.map(({ value }) => value)).toEqual(['"kindest/node:v1.34.4"']);
});

test.for(['{name: logging, value: {enabled: false}}', '{name: team, value: green}'])(
  'with only the variable %s, its patch is off',
  async (variable) => {
    const result = await read(manifest.replace('{name: logging, value: {level: 4}}', variable));
    expect(result.ok && result.cluster.controlPlane.clusterConfiguration.scheduler.extraArgs).toEqual({});
  },
);

/** Returns the pool "a" of the manifest after a change. */
async function poolWith(from: string, to: string) {
  expect(manifest).toContain(from);
  const result = await read(manifest.replace(from, () => to));
  if (!result.ok) throw new Error(result.problems.map(describeProblem).join('\n'));
  return { ...result.cluster.machineDeployments[1], checks: result.cluster.remediation?.healthChecks };
}

test.for([
  ['{{ hasKey .builtin.cluster "network" | quote }}', 'false'],
  ['{{ keys .builtin.machineDeployment.metadata | join "," }}', 'labels'],
  ['{{ index .builtin.cluster.metadata.labels "cluster.x-k8s.io/cluster-name" }}', 'demo'],
] as const)('the built-in variables are as in Cluster API: %s is %s', async ([template, expected]) => {
  expect(await poolWith('variable: team', `template: '${template}'`)).toMatchObject({ bootstrap: running(expected, 'sync', 'demo-a') });
});

test("an empty health check or strategy in the topology keeps the class's", async () => {
  expect(await poolWith('replicas: 2}', 'healthCheck: {checks: {}}, rollout: {strategy: {}}}')).toMatchObject({
    rollout: { maxSurge: 2 },
    checks: [{ nodeConditions: [{ timeoutSeconds: 90 }] }],
  });
});

test("a class's pool gets the autoscaler's annotations, and begins at its minimum", async () => {
  const size = 'cluster.x-k8s.io/cluster-api-autoscaler-node-group-';
  const annotations = { [`${size}min-size`]: '3', [`${size}max-size`]: '5' };
  const pool = await poolWith('replicas: 2}', `metadata: ${JSON.stringify({ annotations })}}`);
  expect(pool).toMatchObject({ replicas: 3, replicasLeftOut: true, metadata: { annotations } });
});

test('a name that is too long is cut, and gets a suffix', async () => {
  expect((await poolWith('name: a,', `name: ${'a'.repeat(60)},`)).name).toMatch(/^demo-a{41}[^a]{5}$/);
});

const times = <Item>(length: number, item: Item): readonly Item[] => Array.from({ length }, () => item);
const nested = (depth: number): object =>
  depth === 0 ? { default: 'x' } : { default: times(10, {}), items: { properties: { inner: nested(depth - 1) } } };

test.for([
  ['defaults in defaults', nested(5)],
  ['a long default for each item', { default: times(30, {}), items: { properties: { text: { default: 'x'.repeat(100_000) } } } }],
] as const)('a variable with %s is refused', async ([, schema]) => {
  const result = await read(manifest.replace('{type: string, default: red, pattern: "^[a-z]+$"}', () => JSON.stringify(schema)));
  expect(result.ok ? [] : result.problems).toContainEqual(expect.objectContaining({ path: 'spec.variables', reason: 'Too long' }));
});

test('a patch that adds more values than a manifest may have is refused', async () => {
  const result = await read(manifest.replace('variable: team', 'template: "{{ until 30000 | toJson }}"'));
  expect(result.ok ? [] : result.problems).toContainEqual(expect.objectContaining({ path: 'spec.patches', reason: 'Too long' }));
});

const level = '{{ quote .logging.level }}';

test.for([
  ['{name: small}', '{name: large}', 'there is no ClusterClass of this name'],
  ['class: worker, name: a', 'class: wroker, name: a', 'did you mean worker?'],
  ['{replicas: 3}', '{replicas: 2}', 'must be odd'],
  ['{replicas: 3}', '{replica: 3}', 'did you mean replicas?'],
  ['{level: 4}', '{level: 10}', 'variable logging: must be at most 9'],
  ['{level: 4}', '{level: 7}', 'is unlucky'],
  ['{level: 4}', '{level: "4"}', 'must be of type integer'],
  ['{level: 4}', '{levle: 4}', 'did you mean level?'],
  ['value: blue', 'value: Blue', 'must match'],
  ['{name: logging, value', '{name: loging, value', 'the class has no such variable'],
  ['pattern: "^[a-z]+$"', 'format: cidr', 'must have the format cidr'],
  ['"work*"', 'wroker', 'select machineDeploymentClass worker or machinePoolClass pooled'],
  ['{controlPlane: true}', '{controlPlane: false}', 'selects no template of the class'],
  ['{replicas: 3}', '{healthCheck: {enabled: true}}', 'neither the topology nor the class has a health check'],
  ['replicas: 2}', 'metadata: {annotations: {topology.cluster.x-k8s.io/defer-upgrade: ""}}}', "all pools get the topology's version"],
  ['.machinePool.topologyName', '.machinePool.name', 'a field that does not exist'],
  ['preKubeadmCommands/0', 'a/'.repeat(70), 'has no such place'],
  ['maxSurge: 2', 'maxSurge: lots', 'maxSurge'],
  [level, '{{ .logging.level }}', 'must be a string'],
  [level, '{{ shout .team }}', 'function "shout" not defined'],
  [level, '{{ randAlpha 5 }}', 'a class has no function randAlpha'],
  [level, endless, 'the templates together may use'],
  [level, '{{ repeat 2000000000 .team }}', 'the templates together may use'],
  ['variable: team', 'variable: "team[0"', 'is no path of a variable'],
  ['name: team\n', 'name: te.am\n', 'has a dot'],
  ['variable: team', 'variable: tean', 'this variable has no value'],
  ['preKubeadmCommands/0', 'preKubeadmCommands/5', 'has no such place'],
  ['enabledIf: "{{ .logging.enabled }}"', 'external: {generateExtension: own}', 'external patches are not supported'],
  ['name: c, replicas: 4}', 'name: c, failureDomains: [x, y]}', 'a pool is in one failure domain'],
] as const)('%s changed to %s is refused at its line', async ([from, to, reason]) => {
  const text = manifest.replace(from, () => to);
  const result = await read(text);
  const line = manifest.slice(0, manifest.indexOf(from)).split('\n').length;
  const classStart = manifest.slice(0, manifest.indexOf('---')).split('\n').length;
  const place = line < classStart ? `cluster.yaml:${line}:` : `class.yaml:${line - classStart}:`;
  const problems = result.ok ? [] : result.problems.map(describeProblem);
  expect(problems.filter((problem) => problem.startsWith(place))).toContainEqual(expect.stringContaining(reason));
});

test('templates behave as in Go, and neither share their definitions nor their data', async () => {
  const templates = [
    '{{ if .no.such.field }}a{{ else }}b{{ end }} .a.b {{ ".a.b }}" }} {{ $x := .map }}{{ $x.in.most }} {{ 1.5 }}',
    '{{ define "own" }}one{{ end }}{{ template "own" }}{{ $_ := set .map "in" 0 }}',
    '{{ define "own" }}two{{ end }}{{ template "own" }} {{ kindOf .map.in.most }}',
    '{{ fromJson "[1, 2]" | last }}',
  ];
  const data = asParsedJson({ map: { in: { most: 3 } } });
  const rendered = await render(templates.map((template) => ({ template: asInClusterApi(template), data })));
  expect(rendered).toEqual([{ text: 'b .a.b .a.b }} 3 1.5' }, { text: 'one' }, { text: 'two float64' }, { text: '2' }]);
});

test('a MaintenanceSchedule applies to a Cluster with a topology', async () => {
  const spec = 'spec: {clusterName: demo, windows: [{days: [sat], start: 22:00, end: 04:00}]}';
  const result = await read(
    `${manifest}---\napiVersion: slipway.dev/v1alpha1\nkind: MaintenanceSchedule\nmetadata: {name: nights}\n${spec}\n`,
  );
  expect(result).toMatchObject({ cluster: { maintenanceSchedule: { windows: [{ days: ['sat'], start: '22:00', end: '04:00' }] } } });
});
