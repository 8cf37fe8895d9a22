import { appendFile, readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { pieceOfKey } from '../../domain/backup/changes/piece.ts';
import { definitionOf } from '../e2e/harness/bare-cluster.ts';
import { expectSound } from '../e2e/harness/expect-sound.ts';
import { findFreePorts } from '../e2e/harness/free-ports.ts';
import { kubectlFor, type Kubectl } from '../e2e/harness/kubectl.ts';
import { writeManifest } from '../e2e/harness/manifest.ts';
import { note } from '../e2e/harness/note.ts';
import { removeMachines } from '../e2e/harness/remove-machines.ts';
import { until, untilTrue } from '../e2e/harness/until.ts';
import { useInstallation } from '../e2e/harness/use-installation.ts';
import { getMachines } from '../e2e/harness/views.ts';
import { readInside } from '../e2e/harness/docker.ts';

// These tests run in order on one cluster. Its schedule never comes, so every moment is reached through recorded changes.
const [metricsPort] = await findFreePorts(1);
const installed = useInstallation('moments', { SLIPWAY_METRICS_ADDRESS: `127.0.0.1:${metricsPort}` });
const cluster = 'moments';
let kubectl: Kubectl;
/** After the rotation of the key for Secrets, and before any change of Machines. */
let early = '';

async function apply(secretsKey: number, workers: number): Promise<void> {
  const file = await writeManifest(installed(), { cluster, workers });
  const own = { BackupSchedule: { schedule: '0 0 29 2 *' }, ClusterSafeguards: { secretsEncryption: true, secretsKey } };
  for (const [kind, spec] of Object.entries(own)) {
    const object = { apiVersion: 'slipway.dev/v1alpha1', kind, metadata: { name: cluster }, spec: { clusterName: cluster, ...spec } };
    await appendFile(file, `\n---\n${JSON.stringify(object)}`);
  }
  await installed().succeed(['apply', '--yes', '-f', file]);
}

async function slipway(...args: readonly string[]) {
  const { code, stdout, stderr } = await installed().run(args);
  note(`slipway ${args.join(' ')}\n${stdout.slice(0, 3000)}${stderr.slice(0, 3000)}`);
  return { code, stdout, stderr: stderr.replaceAll(/\s+/g, ' ') };
}

async function applyObjects(manifest: string): Promise<void> {
  const file = join(installed().home.root, 'objects.yaml');
  await writeFile(file, manifest);
  await kubectl('apply', '-f', file);
}

async function readLoss(): Promise<number> {
  const metrics = await (await fetch(`http://127.0.0.1:${metricsPort}/metrics`)).text();
  return Number(/^slipway_recovery_loss_seconds\{.*\} (\d+)$/m.exec(metrics)?.[1]);
}

const untilRecorded = () =>
  untilTrue(
    'changes to be recorded',
    async () => /would lose the last \ds/.test(await installed().succeed(['describe', 'cluster', cluster, '-o', 'json'])),
    {
      timeoutMs: 120_000,
    },
  );
/** Returns a whole second that is after all earlier writes and before all later ones. */
async function takeMoment(): Promise<string> {
  const at = Math.ceil(Date.now() / 1000) * 1000 + 1000;
  await delay(at + 200 - Date.now());
  return new Date(at).toISOString();
}
const password = async () => atob(await kubectl('-n', 'shop', 'get', 'secret', 'db', '-o', 'jsonpath={.data.password}'));
const controlPlanes = async () =>
  (await getMachines(installed(), cluster)).flatMap(({ role, name }) => (role === 'control-plane' ? name : []));
const words = (text: string) => text.trim().replaceAll(/ +/g, ' ').split('\n').slice(1);

test('a Namespace that was made and deleted between two snapshots comes back, across a rotation of the key for Secrets', async () => {
  await apply(1, 0);
  kubectl = await kubectlFor(installed(), cluster);
  await untilRecorded();
  await slipway('describe', 'cluster', cluster);
  await applyObjects(JSON.stringify(definitionOf('Widget')));
  await kubectl('create', 'namespace', 'shop');
  await kubectl('-n', 'shop', 'create', 'secret', 'generic', 'db', '--from-literal=password=first-word');
  await apply(2, 0);
  await kubectl('-n', 'shop', 'patch', 'secret', 'db', '-p', '{"stringData":{"password":"hunter2"}}');
  await applyObjects(JSON.stringify({ apiVersion: 'example.test/v1', kind: 'Widget', metadata: { name: 'blue', namespace: 'shop' } }));
  early = await takeMoment();
  await kubectl('delete', 'namespace', 'shop');

  const changes = await slipway('backup', 'changes', cluster, '-n', 'shop');
  expect
    .soft(
      words(changes.stdout)
        .map((line) => line.replace(/^.* UTC /, ''))
        .toSorted(),
    )
    .toEqual([
      'changed shop secrets/db data.password',
      'created namespaces/shop',
      'created shop secrets/db',
      'created shop widgets.example.test/blue',
      'deleted namespaces/shop',
      'deleted shop secrets/db',
      'deleted shop widgets.example.test/blue',
      'deleting namespaces/shop',
    ]);
  const asJson = await slipway('backup', 'changes', cluster, '--since', '1h', '--all', '-o', 'json');
  expect.soft([asJson.code, asJson.stdout]).toEqual([0, expect.not.stringMatching(/hunter2|aHVudGVyMg/)]);
  const [, at = early] = /--at '([^']+)'/.exec(changes.stderr) ?? [];
  const diff = await slipway('backup', 'diff', cluster, '--at', at, '-n', 'shop');
  expect.soft(words(diff.stdout)).toEqual(['deleted namespaces/shop', 'deleted shop secrets/db', 'deleted shop widgets.example.test/blue']);
  const exported = await slipway('backup', 'export', cluster, '--at', at, '-n', 'shop');
  expect.soft(exported.stderr).toContain(`reached ${at}`);
  await applyObjects(exported.stdout);
  expect(await password()).toBe('hunter2');

  const opened = join(installed().home.root, 'opened');
  expect.soft((await slipway('backup', 'open', cluster, '--at', 'now', '-f', opened)).stderr).toContain('reached ');
  expect.soft(await kubectl('--kubeconfig', opened, 'get', 'namespace', 'shop', '-o', 'name')).toBe('namespace/shop\n');
  await slipway('backup', 'close', cluster);
  expect.soft(await slipway('backup', 'export', cluster, '--at', '3h ago')).toMatchObject({
    code: 11,
    stderr: expect.stringContaining('nothing earlier is kept; the nearest after it is'),
  });
});

test('after a change of Machines, the loss of all control planes costs at most ten seconds', async () => {
  await apply(2, 1);
  await installed().succeed(['rollout', 'restart', `kubeadmcontrolplane/${cluster}-control-plane`, '--cluster', cluster, '--yes']);
  const workers = (await getMachines(installed(), cluster)).filter(({ role }) => role === 'worker');
  await kubectl('create', 'configmap', 'clock', '--from-literal=at=0');
  const lost = await controlPlanes();
  await untilRecorded();
  expect.soft(await readLoss()).toBeLessThanOrEqual(10);
  let acknowledged = 0;
  for (const endsAt = Date.now() + 12_000; Date.now() < endsAt;) {
    acknowledged = Date.now();
    await kubectl('patch', 'configmap', 'clock', '-p', `{"data":{"at":"${acknowledged}"}}`);
  }
  await removeMachines(lost);
  await slipway('backup', 'list', cluster);
  const recovered = await slipway('recover', cluster, '--yes');
  expect(recovered).toMatchObject({ code: 0, stderr: expect.stringContaining('reached ') });
  const restored = Number(await kubectl('get', 'configmap', 'clock', '-o', 'jsonpath={.data.at}'));
  note(`lost ${acknowledged - restored} ms of writes`);
  expect.soft(acknowledged - restored).toBeLessThanOrEqual(10_000);
  expect.soft(await password()).toBe('hunter2');
  expect.soft((await expectSound(installed(), cluster)).machines.map(({ name }) => name)).toContain(workers[0]?.name);
});

test('a second recovery goes to a moment before the first, and the moments between the two can still be read', async () => {
  await untilRecorded();
  await kubectl('create', 'configmap', 'between');
  const [between, revision] = [
    await takeMoment(),
    await kubectl('get', 'configmap', 'between', '-o', 'jsonpath={.metadata.resourceVersion}'),
  ];
  expect(await slipway('recover', cluster, '--at', early, '--yes')).toMatchObject({ code: 0 });
  expect.soft(await password()).toBe('hunter2');
  expect.soft(await kubectl('get', 'configmap', '-o', 'name')).not.toMatch(/clock|between/);
  expect
    .soft(Number(await kubectl('create', 'configmap', 'after', '-o', 'jsonpath={.metadata.resourceVersion}')))
    .toBeGreaterThan(Number(revision));
  expect.soft((await expectSound(installed(), cluster)).machines).toHaveLength(1);
  await untilRecorded();
  expect.soft((await slipway('backup', 'export', cluster, '--at', between, '--kind', 'cm')).stdout).toContain('name: between');
  expect.soft((await slipway('backup', 'changes', cluster, '--kind', 'cm', '--name', 'between')).stdout).toContain('created');
  expect.soft((await slipway('backup', 'list', cluster)).stderr.match(/--at reaches/g)?.length).toBeGreaterThanOrEqual(3);
});

test('an etcd that has lost its disk and runs again is not backed up, so a recovery brings back the last write', async () => {
  await kubectl('create', 'configmap', 'last-write');
  const [machine = ''] = await controlPlanes();
  await readInside(machine, 'rm -rf /var/lib/etcd/member; pkill -KILL -x etcd');
  const describe = () => installed().succeed(['describe', 'cluster', cluster, '-o', 'json']);
  await untilTrue('the setback', async () => (await describe()).includes('etcd has gone back'), { timeoutMs: 180_000, everyMs: 2000 });
  // `describe` reports a failed backup only once the backup key has been exported.
  await slipway('backup', 'key', 'export', '-f', join(installed().home.root, 'key.json'));
  await slipway('backup', 'schedule', cluster, '--trigger');
  await untilTrue('the refusal', async () => (await describe()).includes('no backup was taken'), { timeoutMs: 60_000 });
  expect(await slipway('recover', cluster, '--yes')).toMatchObject({ code: 0 });
  expect(await kubectl('get', 'configmap', '-o', 'name')).toContain('last-write');
  await untilRecorded();
});

test('verify and a drill find a piece that was removed, and a new snapshot ends the gap', async () => {
  expect.soft(await slipway('backup', 'verify', cluster)).toMatchObject({ code: 0, stdout: expect.stringContaining('recorded changes') });
  await kubectl('create', 'configmap', 'in-the-gap');
  const inGap = await takeMoment();
  const root = join(installed().home.root, 'backups');
  const covering = await until('the piece', async () =>
    (await readdir(root, { recursive: true })).find((key) => (pieceOfKey(key)?.until ?? 0) > Date.parse(inGap)),
  );
  await rm(join(root, covering));
  expect.soft(await slipway('backup', 'verify', cluster)).toMatchObject({ code: 60, stderr: expect.stringContaining('are missing') });
  const drill = await slipway('backup', 'drill', cluster);
  expect.soft([drill.code === 0, drill.stdout + drill.stderr]).toEqual([false, expect.stringContaining('are missing')]);
  await untilRecorded();
  expect
    .soft((await slipway('backup', 'export', cluster, '--at', inGap)).stderr)
    .toMatch(/nearest moment before it is .* nearest after it is/);
  expect.soft((await slipway('backup', 'drill', cluster)).code).toBe(0);
});
