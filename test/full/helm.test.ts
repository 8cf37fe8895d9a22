import { execFile } from 'node:child_process';
import { appendFile, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { beforeAll, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { z } from 'zod';
import { HELM_ANNOTATIONS } from '../../api/helm-release.ts';
import { toolPath } from '../../config/tool-paths.mjs';
import { chartProxy, definitionOf, startChartRepository } from '../chart-repository.ts';
import { kubectlFor, type Kubectl } from '../e2e/harness/kubectl.ts';
import { killProcess, requireProcess } from '../e2e/harness/local-processes.ts';
import { writeManifest } from '../e2e/harness/manifest.ts';
import { note } from '../e2e/harness/note.ts';
import { useInstallation } from '../e2e/harness/use-installation.ts';

/** The tests of this file use one cluster, each as the one before has left it. */
const installed = useInstallation('helm');
const password = 'Tr0ub4dor-and-3';
let repository: Awaited<ReturnType<typeof startChartRepository>>;
let cluster: string;
let kubectl: Kubectl;

const claimSpec = (volumeName: string) => ({ accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } }, volumeName });
const core = (kind: string, metadata: object, spec: object = {}) => `---\n${stringify({ apiVersion: 'v1', kind, metadata, spec })}`;
const volume = (name: string) =>
  core('PersistentVolume', { name }, { accessModes: ['ReadWriteOnce'], capacity: { storage: '1Mi' }, hostPath: { path: `/tmp/${name}` } });
const claim = (name: string) => core('PersistentVolumeClaim', { name, namespace: 'vault' }, claimSpec(name));

/** A chart with data in a Namespace of its own. The value `without` drops a bound claim or a definition. */
const storeFiles = {
  'templates/fixed.yaml': `${core('Namespace', { name: 'vault' })}${claim('unbound')}---\n${definitionOf('Unused')}`,
  ...Object.fromEntries(
    Object.entries({
      a: volume('a') + claim('a'),
      b: volume('b') + claim('b'),
      c: volume('c') + claim('c'),
      notes: definitionOf('Note'),
      memos: definitionOf('Memo'),
    }).map(([name, text]) => [`templates/${name}.yaml`, `{{ if not (has "${name}" .Values.without) }}\n${text}{{ end }}`]),
  ),
};

const operatorCharts = [
  { name: 'operator', version: '1.0.0', files: { 'crds/route.yaml': definitionOf('Route'), 'templates/hop.yaml': definitionOf('Hop') } },
  {
    name: 'operator',
    version: '2.0.0',
    files: {
      'crds/route.yaml': definitionOf('Route', 'target'),
      'crds/hop.yaml': definitionOf('Hop'),
      'charts/sub/Chart.yaml': stringify({ apiVersion: 'v2', name: 'sub', version: '1.0.0' }),
      'charts/sub/crds/link.yaml': definitionOf('Link'),
      'templates/route.yaml': stringify({ apiVersion: 'example.com/v1', kind: 'Route', metadata: { name: 'first' }, target: 'shop' }),
      'templates/link.yaml': stringify({ apiVersion: 'example.com/v1', kind: 'Link', metadata: { name: 'first' } }),
    },
  },
];

beforeAll(async () => {
  const storeChart = { name: 'store', version: '1.0.0', files: storeFiles };
  repository = await startChartRepository([{ version: '1.0.0' }, { version: '1.1.0' }, storeChart, ...operatorCharts]);
  cluster = installed().clusterName('helm');
  return repository.stop;
});

const proxy = (name: string, spec: object = {}, annotations: object = {}) =>
  chartProxy(name, { repoURL: repository.url, version: '1.0.0', namespace: name, ...spec }, annotations);
const web = (spec: object = {}) =>
  proxy('web', { valuesTemplate: `password: ${password}-{{ .Cluster.spec.controlPlaneEndpoint.host }}`, ...spec });
const newerWeb = () => web({ version: '1.1.0' });

async function startApply(...given: readonly (object | string)[]) {
  const [proxies, flags] = [given.filter((each) => typeof each !== 'string'), given.filter((each) => typeof each === 'string')];
  const file = await writeManifest(installed(), { cluster });
  await appendFile(file, proxies.map((each) => `---\n${stringify(each)}`).join(''));
  return installed().start(['apply', '-f', file, '--yes', '--on-failure', 'block', ...flags]);
}

/** Applies the cluster with these HelmChartProxies and flags, expects the exit code, and returns the output. */
async function apply(code: number, ...given: readonly (object | string)[]): Promise<string> {
  const result = await (await startApply(...given)).ended;
  note(result.stderr.slice(-2500));
  expect(result.code).toBe(code);
  expect(result.stderr).not.toContain(password);
  return result.stderr;
}

async function helm(...args: readonly string[]): Promise<string> {
  const { root } = installed().home;
  const env = { HOME: root, KUBECONFIG: join(root, 'helm.kubeconfig') };
  return (await promisify(execFile)(toolPath('helm'), args, { env })).stdout;
}

async function listReleases(): Promise<readonly string[]> {
  const releases = z.array(z.object({ name: z.string(), chart: z.string(), status: z.string() }));
  return releases.parse(JSON.parse(await helm('list', '--all-namespaces', '-o', 'json'))).map((each) => Object.values(each).join(' '));
}

const abort = () => installed().succeed(['resume', 'cluster', cluster, '--abort', '--yes']);
const available = (name: string) => kubectl('get', 'deployment', name, '-n', name, '-o', 'jsonpath={.status.availableReplicas}');

test('a create installs the charts in their order, as releases that helm lists, and ends when they are available', async () => {
  const story = await apply(0, web(), proxy('early', {}, { [HELM_ANNOTATIONS.order]: '-1' }));
  expect(story).toMatch(/early helm install: done[^]*web helm install: started/);
  kubectl = await kubectlFor(installed(), cluster);
  await writeFile(join(installed().home.root, 'helm.kubeconfig'), await installed().succeed(['get', 'kubeconfig', cluster]), {
    mode: 0o600,
  });
  expect(await listReleases()).toEqual(['early probe-1.0.0 deployed', 'web probe-1.0.0 deployed']);
  expect(await available('web')).toBe('1');
  const stored = await kubectl('get', 'secret', 'web', '-n', 'web', '-o', 'jsonpath={.data.password}');
  expect(Buffer.from(stored, 'base64').toString()).toMatch(new RegExp(`^${password}-172\\.`));
});

test('an apply upgrades a changed release, and uninstalls one that has left the manifest', async () => {
  expect(await apply(0, newerWeb())).toMatch(/- early\/early: uninstall[^]*\+ web\/web: install or upgrade/);
  expect(await listReleases()).toEqual(['web probe-1.1.0 deployed']);
});

test("a failed upgrade is Blocked with helm's words and without the values, and an abort restores the release", async () => {
  const story = await apply(30, web({ valuesTemplate: `container: {imagePullPolicy: ${password}}` }));
  expect(story).toMatch(/UPGRADE FAILED[^]*imagePullPolicy: Unsupported value: "\(hidden\)"/);
  await abort();
  expect(await listReleases()).toEqual(['web probe-1.1.0 deployed']);
});

test.for([{}, { wait: true }])(
  'Pods that Pod Security refuses block a release with the label that allows them; options %j',
  async (options) => {
    const agent = (annotations?: object) =>
      proxy(`agent${Object.keys(options).length}`, { valuesTemplate: 'spec: {hostPID: true}', options }, annotations);
    const label = 'pod-security.kubernetes.io/enforce=privileged';
    expect(await apply(30, newerWeb(), agent())).toContain(label);
    await apply(0, newerWeb(), agent({ [HELM_ANNOTATIONS.namespaceLabels]: label }));
    expect(await available(agent().metadata.name)).toBe('1');
  },
);

test.for(['the worker', 'the worker and helm'])('a release is completed after a kill of %s during its install', async (victims) => {
  const name = victims === 'the worker' ? 'slow' : 'slower';
  const valuesTemplate = 'container: {readinessProbe: {tcpSocket: {port: 8080}, initialDelaySeconds: 10, periodSeconds: 1}}';
  const applying = await startApply(newerWeb(), proxy(name, { valuesTemplate, options: { wait: true } }));
  await expect.poll(listReleases).toContain(`${name} probe-1.0.0 pending-install`);
  const worker = requireProcess(installed().home, 'worker');
  if (victims !== 'the worker') {
    const { stdout } = await promisify(execFile)('pgrep', ['--parent', String(worker.pid), '--full', 'helm upgrade']);
    process.kill(worker.pid, 'SIGSTOP');
    process.kill(Number(stdout), 'SIGKILL');
  }
  await killProcess(worker);
  await expect.poll(listReleases).toContain(`${name} probe-1.0.0 ${victims === 'the worker' ? 'failed' : 'pending-install'}`);
  await installed().up();
  expect((await applying.ended).code).toBe(0);
  expect(await listReleases()).toEqual([`${name} probe-1.0.0 deployed`, 'web probe-1.1.0 deployed']);
  expect((await readdir(join(installed().home.root, 'tmp'))).filter((file) => file.startsWith('slipway-helm-'))).toEqual([]);
});

test('an abort returns a release that a person had installed to their revision, and does not uninstall it', async () => {
  await helm('install', 'own', `${repository.url}/probe-1.0.0.tgz`, '--namespace=own', '--create-namespace');
  await apply(30, newerWeb(), proxy('own', { version: '1.1.0', valuesTemplate: 'image: Not An Image' }));
  await abort();
  expect(await listReleases()).toContain('own probe-1.0.0 deployed');
});

test("an apply waits for a person's running helm upgrade, and keeps its revision", async () => {
  await apply(0, newerWeb(), proxy('busy'));
  const flags = ['--namespace=busy', '--wait=legacy', '--timeout=10m', '--set=spec.nodeSelector.busy=done'];
  const byHand = helm('upgrade', 'busy', `${repository.url}/probe-1.0.0.tgz`, ...flags);
  await expect.poll(listReleases).toContain('busy probe-1.0.0 pending-upgrade');
  const applying = await startApply(newerWeb(), proxy('busy', { version: '1.1.0' }));
  await expect.poll(applying.story).toContain('another helm');
  await kubectl('label', 'nodes', '--all', 'busy=done');
  await byHand;
  expect(await applying.ended).toMatchObject({ code: 0 });
  const history: unknown = JSON.parse(await helm('history', 'busy', '--namespace=busy', '-o', 'json'));
  expect(history).toMatchObject([{}, { chart: 'probe-1.0.0', status: 'superseded' }, { chart: 'probe-1.1.0', status: 'deployed' }]);
});

const unwrapped = (story: string): string => story.replaceAll(/\s+/g, ' ');

async function create(text: string): Promise<void> {
  const file = join(installed().home.root, 'objects.yaml');
  await writeFile(file, text);
  await kubectl('create', '-f', file);
}

/** Lists the objects of these types that are not being deleted, as "Kind/name". */
async function living(types: string, namespace = 'vault'): Promise<readonly string[]> {
  const template = '{{ range .items }}{{ if not .metadata.deletionTimestamp }}{{ .kind }}/{{ .metadata.name }} {{ end }}{{ end }}';
  return (await kubectl('get', types, '-n', namespace, '-o', `go-template=${template}`)).split(' ').filter(Boolean);
}

const store = (name: string, values: object = {}, options: object = {}) =>
  proxy(name, { chartName: 'store', valuesTemplate: stringify({ replicas: 0, ...values }), options });
const dataOfStore = [
  'PersistentVolumeClaim/a',
  'PersistentVolumeClaim/c',
  'PersistentVolume/a',
  'PersistentVolume/c',
  'Note/mine',
  'Memo/mine',
];

test('an upgrade leaves a bound claim, its volume and a definition with objects, and deletes a claim with --allow-data-loss', async () => {
  await apply(0, newerWeb(), store('store'));
  await expect
    .poll(() => kubectl('get', 'pvc', '-n', 'vault', '-o', 'jsonpath={.items[*].status.phase}'))
    .toBe('Bound Bound Bound Pending');
  for (const kind of ['Note', 'Memo']) {
    await create(stringify({ apiVersion: 'example.com/v1', kind, metadata: { name: 'mine', namespace: 'vault' } }));
  }
  const story = unwrapped(await apply(0, newerWeb(), store('store', { without: ['a', 'notes'] })));
  expect(story).toMatch(/leaves behind claim vault\/a .*--allow-data-loss.*kept claim vault\/a /);
  expect(story).toMatch(/leaves behind CustomResourceDefinition notes.*kept CustomResourceDefinition notes/);
  expect(await kubectl('get', 'pvc', 'c', '-n', 'vault', '-o', 'yaml')).not.toContain('resource-policy');
  expect(await apply(0, newerWeb(), store('store', { without: ['a', 'b', 'notes'] }), '--allow-data-loss')).toContain(
    'deletes claim vault/b',
  );
  expect(await living('pvc,pv,notes,memos')).toEqual(dataOfStore.toSpliced(2, 0, 'PersistentVolumeClaim/unbound'));
});

test('an uninstall leaves the data with its Namespace, and deletes the rest', async () => {
  expect(unwrapped(await apply(0, newerWeb()))).toMatch(/leaves behind Namespace vault .*kept claim vault\/c /);
  expect(await living('pvc,pv,notes,memos')).toEqual(dataOfStore);
  expect(await living('namespaces')).toContain('Namespace/vault');
  expect(await living('crd')).not.toContain('CustomResourceDefinition/unuseds.example.com');
  expect(await living('deployments,secrets', 'store')).toEqual([]);
});

test('a release of another name takes the data over, its failed atomic install leaves it, and --allow-data-loss deletes it', async () => {
  await apply(30, newerWeb(), store('renamed', { without: ['b'] }, { atomic: true, timeout: '2s' }));
  expect(await living('deployments,secrets', 'renamed')).toEqual([]);
  expect(await living('pvc,pv,notes,memos')).toEqual(dataOfStore);
  await apply(0, newerWeb(), store('renamed', { without: ['b'] }));
  await apply(0, newerWeb(), '--allow-data-loss');
  expect(await living('pvc,pv,crd')).toEqual([]);
  expect(await living('namespaces')).not.toContain('Namespace/vault');
});

const operator = (version: string) => proxy('operator', { chartName: 'operator', version, valuesTemplate: 'replicas: 0' });

test('an upgrade first applies the folders crds of the chart and its subchart, as its plan says', async () => {
  await apply(0, newerWeb(), operator('1.0.0'));
  const story = unwrapped(await apply(0, newerWeb(), operator('2.0.0')));
  expect(story).toMatch(/creates the CRD links.example.com .*updates the CRDs routes.example.com, hops.example.com/);
  expect(await kubectl('get', 'route', 'first', '-n', 'operator', '-o', 'jsonpath={.target}')).toBe('shop');
  expect(await living('links,hops', 'operator')).toEqual(['Link/first']);
});

test('an uninstall leaves an object that owns a bound claim, and prints the command that deletes it', async () => {
  const uid = await kubectl('get', 'link', 'first', '-n', 'operator', '-o', 'jsonpath={.metadata.uid}');
  const ownerReferences = [{ apiVersion: 'example.com/v1', kind: 'Link', name: 'first', uid }];
  await create(
    volume('owned') + core('PersistentVolumeClaim', { name: 'owned', namespace: 'operator', ownerReferences }, claimSpec('owned')),
  );
  await expect.poll(() => kubectl('get', 'pvc', '-n', 'operator')).toContain('Bound');
  const [, advice = ''] = /To delete it: kubectl (.*)/.exec(await apply(0, newerWeb())) ?? [];
  expect(await living('routes,links,pvc', 'operator')).toEqual(['Link/first', 'PersistentVolumeClaim/owned']);
  await kubectl(...advice.split(' '));
  expect(await living('links', 'operator')).toEqual([]);
});

test('an unchanged apply and a recovery need no repository', async () => {
  await apply(0, newerWeb());
  repository.stop();
  expect(await apply(0, newerWeb())).toContain('unchanged');
  await helm('uninstall', 'web', '--namespace=web');
  await installed().succeed(['backup', 'create', `cluster/${cluster}`]);
  await installed().succeed(['recover', `cluster/${cluster}`, '--yes']);
  expect(await listReleases()).toContain('web probe-1.1.0 deployed');
  expect(await available('web')).toBe('1');
});
