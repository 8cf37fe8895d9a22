import { once } from 'node:events';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { stringify } from 'yaml';
import { z } from 'zod';
import { createSimulatorClient } from '../../activities/simulator/client.ts';
import { newestRelease, releaseBefore } from '../../api/kubernetes-releases.mjs';
import { simulatedManifest } from '../../bench/simulated-manifest.ts';
import type { Operation, RequestOf } from '../../simulator/protocol.ts';
import { getNodes, kubectlFor } from '../e2e/harness/kubectl.ts';
import { killProcess, requireProcess } from '../e2e/harness/local-processes.ts';
import { ofVersion, writeManifest } from '../e2e/harness/manifest.ts';
import { note } from '../e2e/harness/note.ts';
import { until, untilTrue } from '../e2e/harness/until.ts';
import { useInstallation } from '../e2e/harness/use-installation.ts';
import { getCluster, getMachines } from '../e2e/harness/views.ts';

const installed = useInstallation('fleet');

const statusSchema = z.object({
  phase: z.string(),
  wave: z.string().nullable(),
  clusters: z.array(z.object({ name: z.string(), wave: z.string(), phase: z.string() })),
});

const statusOf = async (fleet: string) =>
  statusSchema.parse(JSON.parse((await installed().run(['status', 'fleet', fleet, '-o', 'json'])).stdout));

const untilStatus = (fleet: string, what: string, holds: (status: z.output<typeof statusSchema>) => boolean) =>
  untilTrue(what, async () => holds(await statusOf(fleet)), { everyMs: 2000, timeoutMs: 30 * 60_000 });

/** Writes a folder with a Fleet and one file for each cluster, whose label `wave` is the first part of its entry. */
async function writeFleet(
  name: string,
  waves: readonly object[],
  clusters: Readonly<Record<string, readonly [wave: string, manifest: string]>>,
) {
  const folder = join(installed().home.root, name);
  await rm(folder, { recursive: true, force: true });
  await mkdir(folder);
  await writeFile(
    join(folder, 'fleet.yaml'),
    stringify({ apiVersion: 'slipway.dev/v1alpha1', kind: 'Fleet', metadata: { name }, spec: { waves } }),
  );
  for (const [cluster, [wave, manifest]] of Object.entries(clusters)) {
    await writeFile(join(folder, `${cluster}.yaml`), manifest.replace(/^kind: Cluster\nmetadata:\n/m, `$&  labels: {wave: ${wave}}\n`));
  }
  return folder;
}

const wave = (name: string, more: object = {}) => ({ name, clusterSelector: { matchLabels: { wave: name } }, ...more });

async function simulate<Name extends Operation>(operation: Name, request: RequestOf<Name>): Promise<void> {
  const client = createSimulatorClient({ accessFile: join(installed().home.run, 'simulator-access.json') });
  await client.call(operation, request, { signal: AbortSignal.timeout(60_000), answer: z.unknown() });
  client.close();
}

async function versionsOf(selector: string): Promise<readonly string[]> {
  const { items } = z
    .object({ items: z.array(z.object({ controlPlane: z.object({ version: z.string() }) })) })
    .parse(JSON.parse(await installed().succeed(['get', 'clusters', '-l', selector, '-o', 'json'])));
  return items.map(({ controlPlane }) => controlPlane.version);
}

const writeHeld = (workers: number, names = ['held-a', 'held-b']) =>
  writeFleet(
    'held',
    [{ name: 'all' }],
    Object.fromEntries(names.map((name) => [name, ['held', simulatedManifest(name, { controlPlanes: 1, workers })] as const])),
  );

test('a pause, a cancel and a Blocked operation outlast every apply, and a cluster whose file is gone stays', async () => {
  const installation = installed();
  const apply = async (workers: number, ...flags: readonly string[]) =>
    installation.run(['apply', '-f', await writeHeld(workers), '--yes', ...flags]);
  const workersOf = async (name: string) => (await getMachines(installation, name)).length - 1;
  expect(await apply(1)).toMatchObject({ code: 0 });
  const { uid } = await getCluster(installation, 'held-a');
  const disturb = (effect: RequestOf<'control/addFault'>['effect']) =>
    simulate('control/addFault', { cluster: uid, id: 'joins', operation: 'kubeadm/preflight', effect, times: 'always' });

  // The pause is set while the fleet has no workflow.
  await installation.succeed(['pause', 'fleet', 'held', '--reason', 'freeze']);
  expect(await apply(2, '--timeout', '5s')).toMatchObject({ code: 40, stderr: expect.stringContaining('it stays paused by') });
  expect(await workersOf('held-a')).toBe(1);

  await disturb({ kind: 'hang' });
  await installation.succeed(['resume', 'fleet', 'held', '--detach']);
  await untilTrue('the new Machine', async () => (await workersOf('held-a')) === 2);
  await installation.succeed(['cancel', 'fleet', 'held']);
  await untilStatus('held', 'the end of the operation', ({ clusters }) => clusters[0]?.phase === 'Failed');
  for (const workers of [2, 3]) expect(await apply(workers)).toMatchObject({ code: 32 });
  expect((await getCluster(installation, 'held-a')).operation).toMatchObject({ id: 'held-a-apply-2', phase: 'Cancelled' });

  await simulate('control/clearFaults', { cluster: uid });
  await disturb({ kind: 'fail', message: 'no route to host' });
  expect(await installation.run(['resume', 'fleet', 'held'])).toMatchObject({
    code: 30,
    stderr: expect.stringContaining('held-a-apply-3 is Blocked'),
  });
  await simulate('control/clearFaults', { cluster: uid });
  expect(await apply(3)).toMatchObject({ code: 30 });
  expect(await workersOf('held-b')).toBe(1);

  await installation.succeed(['resume', 'fleet', 'held']);
  expect([await workersOf('held-a'), await workersOf('held-b')]).toEqual([3, 3]);
  await installation.succeed(['apply', '-f', await writeHeld(3, ['held-a'])]);
  expect(await getCluster(installation, 'held-b')).toMatchObject({ phase: 'Provisioned' });
  expect(await installation.succeed(['history', 'fleet', 'held'])).toMatch(
    /paused.*: freeze\)\n[^]*cancelled[^]*has failed[^]*wave all is done/,
  );
});

test('one apply upgrades 30 simulated clusters and two real ones in three waves, through a killed worker and an unhealthy cluster', async () => {
  const installation = installed();
  const notices: unknown[] = [];
  const webhook = createServer((request, response) => void json(request).then((body) => response.end(void notices.push(body))));
  await once(webhook.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void webhook.close());
  const { port } = z.object({ port: z.number() }).parse(webhook.address());

  const real = { first: installation.clusterName('first'), third: installation.clusterName('third') };
  const write = async (version: string, soak: string) => {
    const clusters: Record<string, readonly [string, string]> = {};
    for (const name of ['first', 'second', 'third']) {
      for (let number = 0; number < 10; number += 1) {
        clusters[`${name}-${number}`] = [name, simulatedManifest(`${name}-${number}`, { controlPlanes: 1, workers: 1 }, { version })];
      }
    }
    for (const [name, cluster] of Object.entries(real)) {
      clusters[cluster] = [name, await readFile(await writeManifest(installation, { cluster, spec: ofVersion(version) }), 'utf8')];
    }
    const waves = [wave('first', { maxConcurrency: 4 }), wave('second', { maxConcurrency: 2, soak }), wave('third', { maxConcurrency: 4 })];
    return writeFleet('prod', waves, clusters);
  };
  await installation.succeed(['apply', '-f', await write(releaseBefore, '0s'), '--yes'], { silenceMs: 30 * 60_000 });

  const folder = await write(newestRelease, '90s');
  const plan = await installation.run(['plan', '-f', folder]);
  expect(plan.stdout.match(/^ {4}~ /gm)).toHaveLength(32);
  const command = installation.start(['apply', '-f', folder, '--yes', '--plan', /plan (\w+)\n$/.exec(plan.stdout)?.[1] ?? '']);
  await untilTrue('the first upgraded cluster', () => command.story().includes('is healthy'));
  command.kill('SIGKILL');
  await killProcess(requireProcess(installation.home, 'worker'));
  await installation.up({ SLIPWAY_WEBHOOK_URL: `http://127.0.0.1:${port}` });

  await untilStatus('prod', 'the second wave', ({ clusters }) =>
    clusters.some(({ name, phase }) => name === 'second-0' && phase === 'Healthy'),
  );
  const { uid: cluster } = await getCluster(installation, 'second-0');
  const machine = (await getMachines(installation, 'second-0')).find(({ role }) => role === 'worker')?.name ?? '';
  await simulate('control/setPower', { cluster, machine, on: false });
  const stopped = await installation.run(['watch', 'fleet', 'prod']);
  note(stopped.stderr);
  expect(stopped).toMatchObject({ code: 30, stderr: expect.stringMatching(/second-0: /) });
  await until('the notice', () => notices.find((body) => z.object({ kind: z.literal('FleetStopped') }).safeParse(body).success));
  expect(await versionsOf('wave=first')).toEqual(Array(11).fill(newestRelease));
  expect(await versionsOf('wave=third')).toEqual(Array(11).fill(releaseBefore));

  await simulate('control/setPower', { cluster, machine, on: true });
  await installation.succeed(['resume', 'fleet', 'prod'], { silenceMs: 30 * 60_000 });
  expect(await versionsOf('wave in (first,second,third)')).toEqual(Array(32).fill(newestRelease));
  for (const name of Object.values(real)) {
    const nodes = await getNodes(await kubectlFor(installation, name));
    expect(nodes.map(({ status }) => status.nodeInfo.kubeletVersion)).toEqual([newestRelease, newestRelease]);
  }
  expect(await installation.run(['apply', '-f', folder])).toMatchObject({ code: 0, stderr: expect.stringContaining('is unchanged') });
});
