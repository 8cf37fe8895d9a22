import { execFile, spawn } from 'node:child_process';
import { appendFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { definitionOf } from '../e2e/harness/bare-cluster.ts';
import { kubectlFor, type Kubectl } from '../e2e/harness/kubectl.ts';
import { killProcess, requireProcess } from '../e2e/harness/local-processes.ts';
import { writeManifest } from '../e2e/harness/manifest.ts';
import { note } from '../e2e/harness/note.ts';
import { untilTrue } from '../e2e/harness/until.ts';
import { useInstallation } from '../e2e/harness/use-installation.ts';
import { getMachines } from '../e2e/harness/views.ts';
import { toolPath } from '../../config/tool-paths.mjs';

const installed = useInstallation('mirror');
const cluster = 'e2e-mirror';
const [pool, controlPlane] = [`${cluster}-md-0`, `${cluster}-control-plane`];
let kubectl: Kubectl;

const changes = [pool, controlPlane].map((name) => ({ name, minReplicas: 1, maxReplicas: 3 }));
const ofPool = `--selector=cluster.x-k8s.io/deployment-name=${pool}`;
const environment = () => ({ ...installed().env, KUBECONFIG: join(installed().home.root, `${cluster}.kubeconfig`) });
const read = (objects: string, path: string) => kubectl('get', objects, '-o', `jsonpath=${path}`);
const operations = () => installed().succeed(['get', 'operations', '--cluster', cluster, '-o', 'name']);
const machines = async () => (await getMachines(installed(), cluster)).map(({ name }) => name).toSorted();
const scale = (replicas: number) => kubectl('scale', 'machinedeployment', pool, `--replicas=${replicas}`);
const soon = { timeoutMs: 60_000, everyMs: 500 };

async function apply(mirror: object | undefined): Promise<void> {
  const file = await writeManifest(installed(), { cluster, workers: 1 });
  const document = {
    apiVersion: 'slipway.dev/v1alpha1',
    kind: 'ClusterMirror',
    metadata: { name: cluster },
    spec: { clusterName: cluster, ...mirror },
  };
  if (mirror !== undefined) await appendFile(file, `---\n${JSON.stringify(document)}`);
  await installed().succeed(['apply', '--yes', '--force', '-f', file]);
}

function untilReplicas(owner: string, count: number): Promise<void> {
  const path = '{.spec.replicas}{.status.replicas}{.status.availableReplicas}';
  return untilTrue(`${count} Machines of ${owner}`, async () => (await read(owner, path)) === String(count).repeat(3), { everyMs: 1500 });
}

async function untilMirrored(): Promise<void> {
  await untilTrue(
    'the same Machines',
    async () => (await read('machines', '{.items[*].metadata.name}{..deletionTimestamp}')) === (await machines()).join(' '),
    soon,
  );
}

/** Returns the lines that a watch has printed so far. */
function watch(...args: readonly string[]): () => readonly string[] {
  const child = spawn(toolPath('kubectl'), ['get', 'machines', '--watch', '--output-watch-events', ...args], { env: environment() });
  onTestFinished(() => void child.kill());
  let output = '';
  child.stdout.on('data', (data: Buffer) => (output += data.toString()));
  return () => output.trim().split('\n');
}

test('a read-only mirror shows the cluster, refuses changes, and costs nothing at rest', async () => {
  await apply({});
  kubectl = await kubectlFor(installed(), cluster);
  await kubectl('wait', '--for=condition=Available', `cl/${cluster}`);
  note(await kubectl('get', 'cl,kcp,md,ma'));
  await expect(scale(2)).rejects.toThrow('is read-only');
  await expect(kubectl('delete', 'machines', '--all')).rejects.toThrow('only where');
  const workflow = (await installed().temporal()).workflow.getHandle(`cluster/${cluster}`);
  const costs = async () => [
    (await workflow.describe()).historyLength,
    (await kubectl('get', '--raw', '/metrics')).match(
      /^apiserver_request_total.*mirror\.slipway\.dev.*verb="(?:POST|PUT|PATCH|DELETE)".*/gm,
    ),
  ];
  await delay(3000);
  const before = await costs();
  await delay(25_000);
  expect(await costs()).toEqual(before);
});

test('the API server refuses what is out of bounds, and a tenant can do nothing', async () => {
  await apply({ changes });
  await kubectl('wait', '--for=jsonpath={.status.maxReplicas}=3', `md/${pool}`, `kcp/${controlPlane}`);
  await expect(scale(4)).rejects.toThrow('allows 1 to 3');
  await expect(kubectl('scale', `kcp/${controlPlane}`, '--replicas=2')).rejects.toThrow('must be odd');
  for (const patch of [
    { spec: { version: 'v2' } },
    { spec: { paused: true } },
    { status: { maxReplicas: 9 } },
    { metadata: { labels: { a: 'b' } } },
  ]) {
    await expect(kubectl('patch', `md/${pool}`, '--type=merge', '-p', JSON.stringify(patch))).rejects.toThrow('only spec.replicas');
  }
  await expect(kubectl('delete', 'cluster', cluster)).rejects.toThrow('only Machines');
  await kubectl('create', 'rolebinding', 'tenant', '--clusterrole=admin', '--user=tenant');
  await expect(kubectl('--as=tenant', 'get', 'machines')).rejects.toThrow('Forbidden');
});

test("kubectl's machines stay Cluster API's where that is installed", async () => {
  const file = join(installed().home.root, 'capi.json');
  await writeFile(file, JSON.stringify(definitionOf('Machine', { served: ['v1beta2'] })).replaceAll('example.test', 'cluster.x-k8s.io'));
  await kubectl('apply', '-f', file);
  await untilTrue('the definition', async () => (await kubectl('api-resources')).includes('cluster.x-k8s.io'), soon);
  expect([await kubectl('get', 'machines'), await kubectl('get', 'machines.mirror')]).toEqual(['', expect.stringContaining(pool)]);
  await kubectl('delete', '-f', file);
  await untilTrue('its end', async () => !(await kubectl('api-resources')).includes('cluster.x-k8s.io'), soon);
});

test('a watch follows a rollout, and Events say why a Node was drained', async () => {
  const [lines, old = ''] = [watch(), (await machines()).at(-1)];
  await installed().succeed(['rollout', 'restart', `md/${pool}`, '--yes']);
  await untilMirrored();
  note(lines().join('\n'));
  expect(lines().join('\n')).toMatch(new RegExp(`Bootstrapping[^]*Running[^]*DELETED +${old}`));
  expect(await kubectl('events', '--for', `node/${old}`)).toContain('RemoveMachine');
});

test('kubectl scales a pool, and its Machines are replaced one at a time when all are deleted', async () => {
  await scale(3);
  const askedAt = Date.now();
  await kubectl('wait', '--for=jsonpath={.status.desiredReplicas}=3', `md/${pool}`);
  note(`the request was taken and answered in ${Date.now() - askedAt} ms`);
  await untilReplicas(`md/${pool}`, 3);
  const [before, available] = [await machines(), new Set<string>()];
  await kubectl('delete', 'machines', ofPool, '--wait=false');
  const isDone = async (): Promise<boolean> =>
    available.add(await read(`md/${pool}`, '{.status.availableReplicas}')) && (await read('machines', '{..deletionTimestamp}')) === '';
  await untilTrue('the replacements', isDone, { everyMs: 1500 });
  await untilReplicas(`md/${pool}`, 3);
  expect(Math.min(...[...available].map(Number))).toBe(2);
  expect((await machines()).filter((name) => before.includes(name))).toEqual(before.slice(0, 1));
  expect(await installed().succeed(['history', 'cluster', cluster])).toMatch(/scale .* kubectl/);
});

test('a change made while the worker is away is carried out once', async () => {
  const before = await operations();
  await killProcess(requireProcess(installed().home, 'worker'));
  await scale(1);
  await installed().up();
  await untilReplicas(`md/${pool}`, 1);
  expect((await operations()).replace(before, '')).toMatch(/^\S*scale-\d+\n$/);
});

test('deleted definitions are made again, and replace no Machine', async () => {
  const before = await operations();
  await kubectl('delete', 'crd,validatingadmissionpolicies', '--selector=mirror.slipway.dev/definition');
  await untilMirrored();
  await kubectl('wait', '--for=create', 'validatingadmissionpolicy/mirror.slipway.dev');
  expect(await operations()).toBe(before);
});

test('a deletion that Slipway takes back is put back, and one that a recovery brings back is no request', async () => {
  const before = await machines();
  const [first = '', worker = ''] = before;
  await installed().succeed(['pause', 'cluster', cluster]);
  await kubectl('delete', 'machines', '--all', '--wait=false');
  await kubectl('wait', '--for=condition=Deleting', `machine/${first}`);
  const backup = (await installed().succeed(['backup', 'create', cluster])).trim();
  await kubectl('patch', 'machine', worker, '--type=merge', '-p', '{"metadata":{"finalizers":null}}');
  await installed().succeed(['cancel', (await operations()).trim().split(/[\n/]/).at(-1) ?? '']);
  await installed().succeed(['resume', 'cluster', cluster, '--abort', '--yes', '--detach']);
  await installed().succeed(['resume', 'cluster', cluster]);
  await installed().succeed(['watch', 'cluster', cluster]);
  await untilMirrored();
  await untilTrue('the reason', async () => /Refused.*called off/.test(await kubectl('describe', 'machine', first)), soon);
  expect(await machines()).toEqual(before);

  await installed().succeed(['recover', `cluster/${cluster}`, '--backup', backup, '--yes']);
  await untilMirrored();
  expect([await operations(), await machines()]).toEqual([expect.stringMatching(/recover-\d+\n$/), expect.arrayContaining([worker])]);
});

test('kubectl edit takes the control plane from 1 to 3 and back', async () => {
  for (const replicas of [3, 1]) {
    const KUBE_EDITOR = `sed -i '0,/^  replicas: .*/s//  replicas: ${replicas}/'`;
    await promisify(execFile)(toolPath('kubectl'), ['edit', 'kcp', controlPlane], { env: { ...environment(), KUBE_EDITOR } });
    await untilReplicas(`kcp/${controlPlane}`, replicas);
    expect(await machines()).toHaveLength(replicas + 1);
  }
});

test('nothing stays of a mirror that is switched off', async () => {
  await apply(undefined);
  await expect
    .poll(() => kubectl('get', 'crd,validatingadmissionpolicies,validatingadmissionpolicybindings'), { timeout: 60_000, interval: 1000 })
    .not.toContain('mirror');
});
