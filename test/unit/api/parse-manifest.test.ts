import { describe, expect, test } from 'vitest';
import type { DesiredCluster } from '../../../api/desired-cluster.ts';
import { describeProblem } from '../../../api/read/manifest-problem.ts';
import { parseManifest } from '../../../api/read/parse-manifest.ts';
import { FULL } from './support/edit-manifest.ts';
import { parseGood, problemsIn } from './support/parse-good.ts';
import { readValues } from './support/to-v1beta2.ts';

const OBJECTS = readValues(FULL);
const { cluster: WHOLE } = parseGood(FULL);

describe('a manifest that sets every field', () => {
  test('a manifest that sets every field gives the cluster that it describes, without warnings', async () => {
    const { cluster, warnings } = parseGood(FULL);
    await expect(`${JSON.stringify(cluster, undefined, 2)}\n`).toMatchFileSnapshot('../../golden/api/full-cluster.json');
    expect(warnings).toEqual([]);
  });

  test('a manifest gives the same cluster in any order of its documents', () => {
    const documents = FULL.split('---\n');
    const reversed = documents.toReversed().join('\n---\n');
    expect(parseGood(reversed).cluster).toEqual(WHOLE);
  });

  test.for([
    ['comments and empty documents', `# first\n---\n# nothing\n---\n${FULL}---\n---\nnull\n---\n`],
    ['Windows line ends', FULL.replaceAll('\n', '\r\n')],
    ['a byte order mark', `\uFEFF${FULL}`],
    ['JSON', OBJECTS.map((object) => JSON.stringify(object)).join('\n---\n')],
    ['anchors', FULL.replace('name: full-infra\n  namespace: team-a', 'name: full-infra\n  namespace: &ns team-a')],
    ['JSON objects in a row', OBJECTS.map((object) => JSON.stringify(object)).join('')],
    ['JSON objects in a row, as jq prints them', OBJECTS.map((object) => `${JSON.stringify(object, undefined, 2)}\n`).join('')],
    ['a List in JSON', JSON.stringify({ apiVersion: 'v1', kind: 'List', items: OBJECTS })],
    [
      'nested Lists whose items leave out their kind',
      JSON.stringify({
        kind: 'List',
        apiVersion: 'v1',
        items: OBJECTS.map(({ kind, apiVersion, ...item }) => ({ kind: `${String(kind)}List`, apiVersion, items: [item] })),
      }),
    ],
  ])('a manifest gives the same cluster with %s', ([, text = '']) => {
    expect(parseGood(text).cluster).toEqual(WHOLE);
  });

  test('a parsed manifest lists MachineDeployments sorted by name', () => {
    const documents = FULL.split('---\n');
    const deployment = documents.find((text) => text.includes('kind: MachineDeployment\n')) ?? '';
    const more = ['zeta', 'alpha'].map((name) => deployment.replace('name: full-md\n', `name: ${name}\n`));
    const { cluster } = parseGood([...documents, ...more].join('\n---\n'));
    expect(cluster.machineDeployments.map(({ name }) => name)).toEqual(['alpha', 'full-md', 'zeta']);
  });
});

describe('manifest fields that are left out', () => {
  const MINIMAL = FULL.replaceAll('namespace: team-a', 'namespace:')
    .replace(/ {2}clusterNetwork:[\s\S]*?(?= {2}controlPlaneRef)/, '')
    .replaceAll(/^.*replicas:.*\n/gm, '');

  test('omitted fields have the defaults of Cluster API and kubeadm', () => {
    const { cluster } = parseGood(MINIMAL);
    expect(cluster.namespace).toBe('default');
    expect(cluster.controlPlane.replicas).toBe(1);
    expect(cluster.machineDeployments.map(({ replicas }) => replicas)).toEqual([1]);
    expect(cluster.network).toEqual({
      podCIDR: '10.244.0.0/16',
      podCIDRLeftOut: true,
      serviceCIDR: '10.96.0.0/12',
      serviceDomain: 'cluster.local',
      apiServerPort: 6443,
    } satisfies DesiredCluster['network']);
  });

  test.for(['replicas: 3', 'replicas: 4'])('writing null in the manifest line %j has the same effect as omitting the line', (find) => {
    const [absent, asNull] = [FULL.replace(`  ${find}\n`, ''), FULL.replace(find, 'replicas: null')];
    expect(parseGood(asNull).cluster).toEqual(parseGood(absent).cluster);
  });

  test('omitted taints give the default taint, an empty list gives none', () => {
    const { controlPlane } = WHOLE;
    expect(controlPlane.initNodeRegistration).not.toHaveProperty('taints');
    expect(controlPlane.joinNodeRegistration.taints).toEqual([]);
  });
});

describe('errors of a whole manifest', () => {
  const SOURCE = { source: 'cluster.yaml' };

  test.for([
    ['is empty', '', 'the manifest is empty'],
    ['has only a comment', '# only a comment\n---\n', 'the manifest is empty'],
    ['has only a DockerCluster', FULL.split('---\n').slice(1, 2).join(''), 'the manifest has no Cluster'],
  ])('refuses a manifest that %s, and advises adding a Cluster', ([, text = '', message = '']) => {
    expect(problemsIn(parseManifest(text, SOURCE))).toContainEqual({
      source: 'cluster.yaml',
      document: 1,
      path: '',
      line: 1,
      column: 1,
      reason: 'Required value',
      message,
      expected: 'add a document of kind Cluster; "slipway generate cluster NAME" prints a whole manifest',
    });
  });

  test('all errors of a manifest are reported at once, in the order of the file', async () => {
    const text = FULL.replace('name: full\n', 'name: Full_1\n')
      .replace('10.201.0.0/20', '10.200.3.0/29')
      .replace('replicas: 3', 'replicas: 2')
      .replace('version: v1.34.4', 'version: 1.34')
      .replace('name: full-cp-machine', 'name: full-cp-machin')
      .replace('certSANs:', 'certSAN:')
      .replace('hostPath: /srv/data', 'hostPath: ../data')
      .replace('replicas: 4', 'replicas: "4"')
      .replace('version: v1.33.13', 'version: v1.29.0')
      .replace('effect: NoSchedule', 'effect: noSchedule')
      .replace('passwd: $6$salt$hash', 'passwd: hunter2');
    const lines = problemsIn(parseManifest(text, SOURCE)).map(describeProblem);
    await expect(`${lines.join('\n')}\n`).toMatchFileSnapshot('../../golden/api/many-problems.txt');
  });

  test('at most 200 errors of a manifest are reported', () => {
    const labels = Array.from({ length: 1000 }, (_, index) => `    -${index}: a`).join('\n');
    const problems = problemsIn(FULL.replace('    example.com/team: a', labels));
    expect(problems).toHaveLength(200);
    expect(problems.at(-1)).toMatchObject({ message: '801 more problems are not listed', path: '' });
  });

  test('control characters are removed from messages about a manifest', () => {
    const evil = String.raw`"\e[2J\u202eevil\n\x9b0m"`;
    const text = FULL.replaceAll('namespace: team-a', `namespace: ${evil}`)
      .replace('name: full-infra\n  namespace', `name: ${evil}\n  namespace`)
      .replace('    example.com/team: a', `    ${evil}: ${evil}`)
      .replace('kind: KubeadmConfigTemplate\nmetadata', `kind: ${evil}\nmetadata`);
    const lines = problemsIn(text).map(describeProblem);
    expect(lines.length).toBeGreaterThan(5);
    expect(lines.filter((line) => /[^\u0020-\u007e…]/.test(line))).toEqual([]);
  });

  test("a broken YAML document does not hide errors in a manifest's other documents", () => {
    const text = FULL.replace('replicas: 3', 'replicas: 2').replace(
      'kind: DockerCluster\nmetadata:\n',
      'kind: DockerCluster\nmetadata: [\n',
    );
    const found = problemsIn(text).map(({ reason, path }) => [reason, path]);
    expect(found).toContainEqual(['Invalid value', 'spec.replicas']);
    expect(found.map(([reason]) => reason)).toContain('Syntax error');
    // References to a document with a YAML error are not reported as problems, because its content is unknown.
    expect(found.map(([reason]) => reason)).not.toContain('Not found');
  });
});
