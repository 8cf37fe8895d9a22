import { execFile } from 'node:child_process';
import { appendFile, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { beforeAll, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { z } from 'zod';
import { HELM_ANNOTATIONS } from '../../api/helm-release.ts';
import { toolPath } from '../../config/tool-paths.mjs';
import { chartProxy, startChartRepository } from '../chart-repository.ts';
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

beforeAll(async () => {
  repository = await startChartRepository([{ version: '1.0.0' }, { version: '1.1.0' }]);
  cluster = installed().clusterName('helm');
  return repository.stop;
});

const proxy = (name: string, spec: object = {}, annotations: object = {}) =>
  chartProxy(name, { repoURL: repository.url, version: '1.0.0', namespace: name, ...spec }, annotations);
const web = (spec: object = {}) =>
  proxy('web', { valuesTemplate: `password: ${password}-{{ .Cluster.spec.controlPlaneEndpoint.host }}`, ...spec });
const newerWeb = () => web({ version: '1.1.0' });

async function startApply(...proxies: readonly object[]) {
  const file = await writeManifest(installed(), { cluster });
  await appendFile(file, proxies.map((each) => `---\n${stringify(each)}`).join(''));
  return installed().start(['apply', '-f', file, '--yes', '--on-failure', 'block']);
}

/** Applies the cluster with these HelmChartProxies, expects the exit code, and returns the output. */
async function apply(code: number, ...proxies: readonly object[]): Promise<string> {
  const result = await (await startApply(...proxies)).ended;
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
  expect(await apply(0, newerWeb())).toMatch(/- early\/early +uninstall[^]*\+ web\/web +install or upgrade/);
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
