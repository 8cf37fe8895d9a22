import { existsSync, readFileSync } from 'node:fs';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { z } from 'zod';
import { createSimulatorClient } from '../../activities/simulator/client.ts';
import { isRunning, runningRecord } from '../../client/local/process-record.ts';
import { installationObjects, noObjects } from './harness/docker.ts';
import { requireProcess } from './harness/local-processes.ts';
import { untilTrue } from './harness/until.ts';
import { useInstallation } from './harness/use-installation.ts';
import { getCluster, getMachines, withoutBackups } from './harness/views.ts';

/** Tests commands that need no real machine on one simulated cluster. Each test continues where the one before it has ended. */

const installed = useInstallation('in-memory');
const example = join(import.meta.dirname, '../../examples/in-memory.yaml');
const cluster = 'in-memory';
const controlPlane = `kubeadmcontrolplane/${cluster}-control-plane`;
const workers = `machinedeployment/${cluster}-md-0`;

async function machines(): Promise<readonly string[]> {
  const output = await installed().succeed(['get', 'machines', '-o', 'name']);
  return output
    .trim()
    .split('\n')
    .filter((line) => line !== '')
    .toSorted();
}

/** Writes a copy of examples/in-memory.yaml with `from` replaced by `to`, and returns its path. */
async function changed(name: string, from: string, to: string): Promise<string> {
  const text = await readFile(example, 'utf8');
  expect(text).toContain(from);
  const file = join(installed().home.root, `${name}.yaml`);
  await writeFile(file, text.replace(from, to));
  return file;
}

/** Makes all later joins of workers fail or hang in the simulator. Without `effect`, they succeed again. */
async function disturbJoins(effect?: { readonly kind: 'fail'; readonly message: string } | { readonly kind: 'hang' }): Promise<void> {
  const client = createSimulatorClient({ accessFile: join(installed().home.run, 'simulator-access.json') });
  const { uid } = await getCluster(installed(), cluster);
  const options = { signal: AbortSignal.timeout(60_000), answer: z.unknown() };
  await client.call('control/clearFaults', { cluster: uid }, options);
  if (effect !== undefined) {
    await client.call('control/addFault', { cluster: uid, id: 'joins', operation: 'kubeadm/preflight', effect, times: 'always' }, options);
  }
  client.close();
}

test('applying the example starts the simulator and creates 3 + 3 Machines without Docker', async () => {
  const installation = installed();
  expect(existsSync(join(installation.home.run, 'simulator.json'))).toBe(false);
  await installation.succeed(['apply', '--yes', '-f', example]);
  expect(await machines()).toHaveLength(6);
  expect(await installation.succeed(['status'])).toMatch(/simulator +yes +runs/);
  expect(await installationObjects(await installation.storeId())).toEqual(noObjects);
});

test('an apply of a folder does not remove the workers whose file is in a subfolder', async () => {
  const folder = join(installed().home.root, 'folder');
  await mkdir(join(folder, 'pools'), { recursive: true });
  for (const [index, text] of (await readFile(example, 'utf8')).split('---\n').entries()) {
    await writeFile(join(folder, /^kind: MachineDeployment$/m.test(text) ? 'pools' : '', `${index}.yaml`), text);
  }
  const { code, stderr } = await installed().run(['apply', '-f', folder, '--yes']);
  expect(stderr).toMatch(/would lose MachineDeployment\/in-memory-md-0.*nothing was changed.*add -R/s);
  expect(code).toBe(10);
});

test('the get and describe commands show a simulated cluster, its Machines and its operations', async () => {
  const installation = installed();
  const [machine = ''] = await machines();
  expect(await installation.succeed(['get', 'clusters'])).toMatch(new RegExp(`^${cluster} +Provisioned .*v1\\.`, 'm'));
  expect(await installation.succeed(['get', 'cl', '-o', 'name'])).toBe(`cluster/${cluster}\n`);
  expect(await installation.succeed(['get', 'machines', '-o', 'wide'])).toContain(machine.replace('machine/', ''));
  expect(await installation.succeed(['get', 'operations', '-o', 'yaml'])).toContain(`id: ${cluster}-create-1`);
  const tree = await installation.succeed(['describe', 'cluster', cluster, '--grouping=false']);
  for (const part of [`Cluster/${cluster}`, ...(await getMachines(installation, cluster)).map(({ name }) => `Machine/${name}`)]) {
    expect(tree).toContain(part);
  }
  expect(tree).toMatch(/KubeadmControlPlane\/in-memory-control-plane +3\/3/);
  expect(withoutBackups(tree)).not.toMatch(/\bFalse\b|\bUnknown\b/);
  expect((await installation.run(['watch', 'cluster', cluster])).stderr).toContain(`${cluster}-create-1 succeeded`);
  expect(JSON.parse(await installation.succeed(['status', '-o', 'json']))).toMatchObject({ healthy: true });
});

test('applying the same manifest again changes nothing, and an impossible change is refused', async () => {
  const installation = installed();
  const before = await machines();
  const again = await installation.run(['apply', '-f', example]);
  expect([again.code, again.stderr]).toEqual([0, expect.stringContaining('unchanged')]);
  expect((await installation.run(['plan', '-f', example])).code).toBe(0);
  const renamed = await changed('renamed', 'clusterNetwork:\n', 'clusterNetwork:\n    serviceDomain: other.local\n');
  for (const verb of [['plan'], ['apply', '--yes']]) {
    const refused = await installation.run([...verb, '-f', renamed]);
    expect([refused.code, refused.stderr]).toEqual([13, expect.stringContaining('serviceDomain')]);
  }
  expect(await machines()).toEqual(before);
});

test('apply adds workers and scale removes them, and apply overrides the replicas set by scale only with --force', async () => {
  const installation = installed();
  const more = await changed('more', 'replicas: 3\n  selector', 'replicas: 4\n  selector');
  const plan = await installation.run(['plan', '-f', more]);
  expect([plan.code, plan.stdout]).toEqual([1, expect.stringMatching(/md-0: add \d+ Machine/)]);
  const unasked = await installation.run(['apply', '-f', more]);
  expect([unasked.code, unasked.stderr]).toEqual([2, expect.stringContaining('--yes')]);
  await installation.succeed(['apply', '-f', more, '--yes']);
  expect(await machines()).toHaveLength(7);
  await installation.succeed(['scale', workers, '--replicas', '1', '--yes', '--reason', 'one is enough']);
  const shrunk = await machines();
  expect(shrunk).toHaveLength(4);

  const conflict = await installation.run(['apply', '-f', more, '--yes']);
  expect([conflict.code, conflict.stderr]).toEqual([12, expect.stringMatching(/set 1 since the last apply.*--force/s)]);
  for (const [replicas, reason] of [
    ['2', 'must be odd'],
    ['0', 'cannot be less than or equal to 0'],
    ['9', 'must be at most 7'],
  ] as const) {
    const refused = await installation.run(['scale', controlPlane, '--replicas', replicas, '--yes']);
    expect([refused.code, refused.stderr]).toEqual([10, expect.stringContaining(reason)]);
  }
  expect(await machines()).toEqual(shrunk);
});

test('a failed operation stays Blocked until it is resumed, and cancelling an operation keeps the Machines that it has created', async () => {
  const installation = installed();
  await disturbJoins({ kind: 'fail', message: 'the licence server said no' });
  const blocked = await installation.run(['scale', workers, '--replicas', '2', '--yes']);
  expect([blocked.code, blocked.stderr]).toEqual([
    30,
    expect.stringMatching(/is Blocked[\s\S]*the licence server said no[\s\S]*slipway resume cluster in-memory --retry/),
  ]);
  expect((await installation.run(['watch', 'cluster', cluster])).code).toBe(30);
  await disturbJoins();
  await installation.succeed(['resume', 'cluster', cluster, '--retry']);
  await installation.succeed(['watch', 'cluster', cluster]);
  expect(await machines()).toHaveLength(5);

  await disturbJoins({ kind: 'hang' });
  const scaling = installation.start(['scale', workers, '--replicas', '3', '--yes']);
  await untilTrue('the next worker', async () => (await machines()).length === 6);
  const { operation } = await getCluster(installation, cluster);
  const cancel = await installation.run(['cancel', operation?.id ?? '']);
  expect([cancel.code, cancel.stderr]).toEqual([0, expect.stringContaining('Machines that already exist are kept')]);
  expect((await scaling.ended).code).toBe(32);
  const late = await installation.run(['cancel', operation?.id ?? '']);
  expect([late.code, late.stderr]).toEqual([12, expect.stringContaining('has ended')]);
  await disturbJoins();
  await installation.succeed(['apply', '-f', example, '--force', '--yes']);
  expect(await machines()).toHaveLength(6);
});

test('after slipway down and slipway up, the cluster has the same Machines and can still be scaled', async () => {
  const installation = installed();
  const before = await machines();
  const [server, worker] = [requireProcess(installation.home, 'temporal'), requireProcess(installation.home, 'worker')];
  await installation.succeed(['down']);
  expect([isRunning(server), isRunning(worker)]).toEqual([false, false]);
  // Passes the stopped Temporal server's address, because the CLI would otherwise use the default port, where another server may listen.
  const asked = await installation.run(['get', 'clusters'], { env: { TEMPORAL_ADDRESS: server.address } });
  expect([asked.code, asked.stderr]).toEqual([20, expect.stringContaining(server.address)]);
  expect(JSON.parse((await installation.run(['status', '-o', 'json'])).stdout)).toMatchObject({ healthy: false });
  expect(JSON.parse(readFileSync(join(installation.home.root, 'simulator-state.json'), 'utf8'))).toMatchObject({ schemaVersion: 1 });
  await installation.up();
  expect(await machines()).toEqual(before);
  expect(await installation.succeed(['describe', 'cluster', cluster])).toMatch(/KubeadmControlPlane\/in-memory-control-plane +3\/3/);
  for (const replicas of ['5', '1']) {
    await installation.succeed(['scale', controlPlane, '--replicas', replicas, '--yes']);
    expect(await installation.succeed(['describe', 'cluster', cluster])).toMatch(
      new RegExp(`in-memory-control-plane +${replicas}/${replicas}`),
    );
  }
});

test('get is answered by the standby with the variables of its caller, and also without one', async () => {
  const { succeed, run, home } = installed();
  await succeed(['get', 'clusters']);
  await untilTrue('the standby', () => runningRecord(home, 'standby') !== undefined);
  const colored = await succeed(['describe', cluster], { env: { NO_COLOR: '', FORCE_COLOR: '1' } });
  expect([colored.includes('\u001B['), (await run(['describe', 'none'])).code]).toEqual([true, 11]);
  const { pid } = requireProcess(home, 'standby');
  process.kill(pid, 'SIGSTOP');
  expect(await succeed(['get', 'clusters'])).toContain(cluster);
  process.kill(pid, 'SIGCONT');
});

test('a pull request is checked without an installation, and planned by a user who may only read', async () => {
  const { succeed, run, home } = installed();
  const [folder, profile, elsewhere] = [join(home.root, 'clusters'), join(home.root, 'reader.toml'), join(home.root, 'elsewhere')];
  const short = (await succeed(['generate', 'cluster', 'dev'])).replace('docker-v1', 'simulated-v1');
  const set = {
    clusterSelector: { matchLabels: { 'cluster.x-k8s.io/cluster-name': 'dev' } },
    resources: [{ kind: 'Secret', name: 'own' }],
  };
  const stringData = {
    'a.yaml': 'apiVersion: v1\nkind: Secret\nmetadata: {name: own, namespace: default}\nstringData:\n  password: ${PASSWORD}\n',
  };
  const others = [
    { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'own' }, type: 'addons.cluster.x-k8s.io/resource-set', stringData },
    { apiVersion: 'addons.cluster.x-k8s.io/v1beta2', kind: 'ClusterResourceSet', metadata: { name: 'own' }, spec: set },
  ];
  const [dev, old] = [`${folder}/dev.yaml`, `${folder}/old.yaml`];
  await mkdir(folder);
  await writeFile(dev, [short, ...others.map((each) => `${JSON.stringify(each)}\n`)].join('---\n'));
  await writeFile(old, short.replace('name: dev', 'name: old'));
  await succeed(['validate', '-f', folder], { env: { SLIPWAY_HOME: elsewhere } });
  await succeed(['apply', '--yes', '-f', folder], { env: { PASSWORD: 'canary' } });
  await succeed(['user', 'add', 'ci', '--read-only', '-f', profile]);
  const asReader = (...args: readonly string[]) => run(args, { env: { SLIPWAY_HOME: elsewhere, TEMPORAL_CONFIG_FILE: profile } });

  await rm(old);
  const [left, printed, revealed] = await Promise.all([
    asReader('plan', '-f', folder, '-o', 'json'),
    asReader('get', 'manifest', 'dev'),
    asReader('get', 'manifest', 'dev', '--show-secrets'),
  ]);
  expect([left.code, JSON.parse(left.stdout)]).toMatchObject([1, { changes: [], removedClusters: ['old'] }]);
  expect([printed.code, revealed.code, `${printed.stdout}${revealed.stdout}`.includes('canary')]).toEqual([0, 23, false]);
  expect(await succeed(['plan', '-f', '-'], { stdin: printed.stdout })).toContain('up to date');

  await Promise.all(['dev', 'old'].map((name) => succeed(['delete', 'cluster', name, '--yes'])));
  expect(await succeed(['history', '--since', '10m'])).toMatch(/ old \(gone\) +delete /);
});

test('delete leaves nothing of the cluster, and slipway down stops the simulator', async () => {
  const installation = installed();
  const unconfirmed = await installation.run(['delete', 'cluster', cluster]);
  expect([unconfirmed.code, unconfirmed.stderr]).toEqual([2, expect.stringContaining('--yes')]);
  await installation.succeed(['delete', 'cluster', cluster, '--yes']);
  expect(await machines()).toEqual([]);
  await installation.succeed(['down']);
  expect((['simulator', 'standby'] as const).map((name) => runningRecord(installation.home, name))).toEqual([undefined, undefined]);
});
