import { describe, expect, test } from 'vitest';
import { inOneRun, type RenderTemplates } from '../../../api/go-template.ts';
import { readSelector, selects } from '../../../api/label-selector.ts';
import { describeProblem } from '../../../api/read/manifest-problem.ts';
import { findDoubtfulRemovals, skimText } from '../../../api/read/missing-input.ts';
import { parseFiles } from '../../../api/read/parse-files.ts';
import { parseManifest } from '../../../api/read/parse-manifest.ts';
import { listClusterExamples, readExample } from './support/edit-manifest.ts';
import { configMap, resourceSet } from './support/provided-documents.ts';
import { writeDocuments } from './support/small-manifest.ts';

const noTemplates: RenderTemplates = async (jobs) => jobs.map(() => ({ error: 'these manifests have no templates' }));

const parse = (files: Readonly<Record<string, string>>) =>
  parseFiles(
    Object.entries(files).map(([source, text]) => ({ source, text })),
    noTemplates,
  );

async function read(files: Readonly<Record<string, string>>) {
  const result = await parse(files);
  if (!result.ok) throw new Error(result.problems.map(describeProblem).join('\n'));
  return { ...result, clusters: result.manifests.map(({ cluster }) => cluster) };
}

async function problemsOf(files: Readonly<Record<string, string>>): Promise<readonly string[]> {
  const result = await parse(files);
  return result.ok ? [] : result.problems.map(describeProblem);
}

const cluster = (name: string, labels = {}): string =>
  readExample('in-memory.yaml')
    .replaceAll('in-memory', name)
    .replace('metadata:\n', `$&  labels: ${JSON.stringify(labels)}\n`);

const fleet = (...waves: readonly object[]): string =>
  writeDocuments([{ apiVersion: 'slipway.dev/v1alpha1', kind: 'Fleet', metadata: { name: 'shop' }, spec: { waves } }]);

const addon = (value: string, labels: object): string =>
  writeDocuments([
    configMap('settings', { objects: JSON.stringify(configMap('inner', { value })) }),
    resourceSet('addon', [{ kind: 'ConfigMap', name: 'settings' }], { clusterSelector: { matchLabels: labels } }),
  ]);

describe('the files of several clusters', () => {
  test.for(listClusterExamples())('%s means the same beside another cluster as alone', async (name) => {
    const text = readExample(name).replaceAll(/\$\{\w+\}/g, 'value');
    const { manifests } = await read({ [name]: text, 'other.yaml': cluster('other') });
    const { documents: _documents, ...beside } = manifests[0] ?? {};
    expect(beside).toEqual(parseManifest(text, { source: name }));
  });

  test('one file with the documents of two clusters in any order means the same as two files', async () => {
    const mixed = `${cluster('a')}---\n${cluster('b')}`.split('---\n').toReversed().join('---\n');
    expect((await read({ 'all.yaml': mixed })).clusters.toReversed()).toEqual((await read({ a: cluster('a'), b: cluster('b') })).clusters);
  });

  test('clusters share a class, even if it is repeated', async () => {
    const files = Object.fromEntries(['fleet', 'class', 'clusters'].map((name) => [name, readExample(`fleet/${name}.yaml`)]));
    const { clusters, warnings } = await read({ ...files, copy: readExample('fleet/class.yaml') });
    expect(clusters.map(({ machineDeployments }) => machineDeployments.length)).toEqual([1, 1, 1]);
    expect(warnings).toEqual([]);
  });

  test("an add-on goes to the clusters that it selects, and one of the same name in a cluster's own file wins", async () => {
    const on = { addon: 'on' };
    const files = { a: cluster('a', on), b: `${cluster('b', on)}---\n${addon('own', on)}`, c: cluster('c'), shared: addon('shared', on) };
    const { clusters, warnings } = await read({ 'x/a': files.a, 'y/b': files.b, 'x/c': files.c, 'x/shared': files.shared });
    expect(clusters.map(({ resourceSets }) => /shared|own/.exec(JSON.stringify(resourceSets ?? ''))?.[0])).toEqual([
      'shared',
      'own',
      undefined,
    ]);
    expect(warnings).toEqual([]);
  });

  test('an add-on that selects no cluster gets one warning', async () => {
    const { warnings } = await read({ a: cluster('a'), b: cluster('b'), shared: addon('shared', { addon: 'on' }) });
    expect(warnings).toMatchObject([{ source: 'shared', path: 'spec.clusterSelector' }]);
  });

  test.for<readonly [string, Readonly<Record<string, string>>, RegExp]>([
    ['a wrong field', { b: cluster('b').replace('replicas: 3', 'replicas: 2') }, /^b:\d+.*must be odd/],
    ['a pool of a mistyped cluster', { b: cluster('b').replace('clusterName: b', 'clusterName: bb') }, /^b:\d+.*spec.clusterName/],
    ['a cluster of the same name', { b: cluster('a') }, /is a Cluster of this name already/],
    ['a file that is no YAML', { b: cluster('b'), c: 'a: [' }, /^c:.*Syntax error/],
    ['a cluster in no wave', { f: fleet({ name: 'one', clusterSelector: { matchLabels: { x: 'y' } } }) }, /no wave of the Fleet selects/],
    ['two Fleets', { f: fleet({ name: 'one' }), g: fleet({ name: 'two' }) }, /one command applies one Fleet/],
    ['a wrong wave', { f: fleet({ name: 'one', soak: 'long' }) }, /spec.waves\[0\].soak/],
    [
      'two different add-ons of one name',
      { a: cluster('a', { x: 'y' }), b: cluster('b'), c: addon('1', { x: 'y' }), d: addon('2', { x: 'y' }) },
      /Duplicate/,
    ],
  ])('all clusters are refused for %s', async ([, files, problem]) => {
    expect(await problemsOf({ a: cluster('a'), ...files })).toEqual([expect.stringMatching(problem)]);
  });

  test('a cluster is in the first wave that selects it', async () => {
    const waves = fleet(
      { name: 'early', clusterSelector: { matchLabels: { stage: 'dev' } }, soak: '5m' },
      { name: 'rest', maxConcurrency: 3, approval: true },
    );
    expect((await read({ waves, c: cluster('c'), b: cluster('b', { stage: 'dev' }), a: cluster('a') })).fleet).toEqual({
      name: 'shop',
      waves: [
        { name: 'early', clusters: ['b'], maxConcurrency: 1, soakMs: 300_000, approval: false },
        { name: 'rest', clusters: ['a', 'c'], maxConcurrency: 3, soakMs: 0, approval: true },
      ],
    });
  });

  test('one cluster is a fleet only with a Fleet, and several are one even without', async () => {
    expect((await read({ a: cluster('a') })).fleet).toBeUndefined();
    expect((await read({ a: cluster('a'), f: fleet({ name: 'one' }) })).fleet?.name).toBe('shop');
    expect((await read({ a: cluster('a'), b: cluster('b') })).fleet).toMatchObject({ name: 'default', waves: [{ maxConcurrency: 1 }] });
  });
});

const everywhere = { addon: 'on' };
const ofCluster = (kind: string, clusterName: string, spec: object): string =>
  writeDocuments([{ apiVersion: 'slipway.dev/v1alpha1', kind, metadata: { name: 'own' }, spec: { clusterName, ...spec } }]);
const withLogin = (name: string): string =>
  `${cluster(name)}---\n${ofCluster('ClusterEgress', name, { registries: [{ host: 'a.example', credentialsSecret: { name: 'login' } }] })}`;

describe('clusters in folders of their own', () => {
  test.for<readonly [string, string]>([
    ['x/a/addons/app', 'x/b/addons/app'],
    ['./x/a/addons/deep/app', 'x/app'],
    ['x/a/app', 'x/shared/app'],
  ])('a takes %s, and b takes %s', async ([ofA, ofB]) => {
    const { clusters, warnings } = await read({
      'x/a/cluster': cluster('a', everywhere),
      'x/b/cluster': cluster('b', everywhere),
      [ofA]: addon('for-a', everywhere),
      [ofB]: addon('for-b', everywhere),
      base: addon('for-none', everywhere),
    });
    expect(clusters.map(({ resourceSets }) => JSON.stringify(resourceSets).match(/for-\w+/g))).toEqual([['for-a'], ['for-b']]);
    expect(warnings.map(({ source, reason }) => `${source}: ${reason}`)).toEqual(['base: Not used']);
  });

  const login = writeDocuments([
    { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'login' }, stringData: { username: 'u', password: 'p' } },
  ]);
  const both = { 'a/cluster': withLogin('a'), 'b/cluster': withLogin('b') };

  test.for<readonly [string, Readonly<Record<string, string>>, RegExp]>([
    ["b's folder", { 'b/secrets/login': login }, /^Cluster a takes this Secret from the folder of Cluster b$/],
    ["b's file", { 'b/cluster': `${withLogin('b')}---\n${login}` }, /^Cluster a takes this Secret from the file of Cluster b$/],
    ['a shared folder', { 'shared/login': login }, /^$/],
    ['both folders', { 'a/login': login, 'b/login': login }, /^$/],
  ])("a Secret in %s is warned of only if it is the neighbour's", async ([, files, expected]) => {
    expect((await read({ ...both, ...files })).warnings.map(({ message }) => message).join()).toMatch(expected);
  });

  test("a shared Secret wins over the neighbour's, even if that is nearer", async () => {
    const files = { 'x/a/cluster': withLogin('a'), 'x/b/cluster': withLogin('b'), 'x/b/login': login, 'shared/login': login };
    const { manifests } = await read(files);
    expect(manifests.map(({ documents }) => documents.find(({ value }) => value['kind'] === 'Secret')?.source)).toEqual([
      'shared/login',
      'x/b/login',
    ]);
  });

  test("the neighbour's Secret is refused if a file of the cluster is empty", async () => {
    expect(await problemsOf({ ...both, 'a/login': '', 'b/login': login })).toEqual([expect.stringContaining('while a/login is empty')]);
  });
});

describe('a document that a cluster would lose', () => {
  const files = {
    a: cluster('a', everywhere),
    addon: addon('1', everywhere),
    backup: ofCluster('BackupSchedule', 'a', { schedule: '@daily' }),
  };

  test.for<readonly [string, Readonly<Record<string, string>>, readonly string[]]>([
    ['an empty file', { backup: '# generated\n---\n' }, ['BackupSchedule']],
    ['an empty file beside all documents', { other: '' }, []],
    ['a document in comments', { backup: '# kind: BackupSchedule\n' }, []],
    ['a missing ---', { a: `kind: BackupSchedule\n${files.a}`, backup: '# kind: BackupSchedule' }, ['BackupSchedule']],
    ['a mistyped kind', { addon: files.addon.replace('ClusterResourceSet', 'ResourceSet') }, ['ClusterResourceSet']],
    ['a mistyped selector', { addon: addon('1', { adon: 'on' }) }, ['ClusterResourceSet']],
    ['a mistyped selector in a fleet', { addon: addon('1', { adon: 'on' }), b: cluster('b') }, ['ClusterResourceSet']],
    ['a selector for another cluster', { addon: addon('1', { x: 'y' }), b: cluster('b', { x: 'y' }) }, []],
    ['a label taken from the Cluster', { a: cluster('a') }, []],
  ])('is in doubt only if it may be missing: %s', async ([, changed, kinds]) => {
    const [current] = (await read(files)).clusters;
    const { clusters, missing } = await read({ ...files, ...changed });
    expect(current && clusters[0] && findDoubtfulRemovals(current, clusters[0], missing).map(({ kind }) => kind)).toEqual(kinds);
  });

  test.for<readonly [string, number]>([
    ['kind: BackupSchedule\nspec: {clusterName: a}', 1],
    ['{"kind":"BackupSchedule","spec":{"clusterName":"{{ name }}"}}', 1],
    ['kind: ENC[AES256_GCM,data:x]', 1],
    ['kind: BackupSchedule\nspec: {clusterName: b}', 0],
    ['kind: ClusterLogin\nspec: {clusterName: a}', 0],
  ])('is looked for in the skipped text %j', async ([text, count]) => {
    const [current] = (await read(files)).clusters;
    const [manifest] = (await read({ a: files.a, addon: files.addon })).clusters;
    const skipped = { source: 'skipped', why: '', remedy: '', ...skimText(text) };
    expect(current && manifest && findDoubtfulRemovals(current, manifest, [skipped])).toHaveLength(count);
  });
});

test("the templates of several clusters are rendered in one run, and one cluster's error is not blamed on another", async () => {
  const runs: number[] = [];
  const render = inOneRun(async (jobs) => {
    runs.push(jobs.length);
    return jobs.map(({ data, onlyIf }) =>
      jobs.some((job) => job.data === 'bad') ? { error: 'bad' } : { text: `${data} ${jobs[onlyIf ?? -1]?.data}` },
    );
  });
  const both = (data: string) =>
    Promise.all(
      ['a', data].map((each) =>
        render([
          { template: '', data: each },
          { template: '', data: 'if', onlyIf: 0 },
        ]),
      ),
    );
  expect((await both('b')).map(([, second]) => second)).toEqual([{ text: 'if a' }, { text: 'if b' }]);
  expect(runs).toEqual([4]);
  expect((await both('bad')).map(([, second]) => second)).toEqual([{ text: 'if a' }, { error: 'bad' }]);
});

test.for<readonly [string, boolean | undefined]>([
  ['', true],
  ['stage=prod', true],
  ['stage==dev', false],
  ['stage != dev, example.com/tier', true],
  ['stage in (dev, prod),!canary', true],
  ['stage notin (prod)', false],
  ['region!=eu', true],
  ['stage=prod,', undefined],
  ['stage in (dev', undefined],
  ['=prod', undefined],
])("the selector %j is read as kubectl's -l reads it", ([text, matches]) => {
  const selector = readSelector(text);
  expect(selector && selects(selector, { stage: 'prod', 'example.com/tier': 'a' })).toBe(matches);
});
