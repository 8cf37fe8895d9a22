import { newestRelease, releaseBefore } from '../../api/kubernetes-releases.mjs';
import { expect, test } from 'vitest';
import { z } from 'zod';
import { docker } from '../e2e/harness/docker.ts';
import { expectSound } from '../e2e/harness/expect-sound.ts';
import { getNodes, kubectlFor } from '../e2e/harness/kubectl.ts';
import { writeManifest, ofVersion } from '../e2e/harness/manifest.ts';
import { note } from '../e2e/harness/note.ts';
import { until, untilTrue } from '../e2e/harness/until.ts';
import { useInstallation } from '../e2e/harness/use-installation.ts';
import { getMachines } from '../e2e/harness/views.ts';
import { applyWorkload, untilPodRuns } from '../e2e/harness/workload.ts';

const [from, to] = [releaseBefore, newestRelease];
const installed = useInstallation('side-by-side');
const operationsSchema = z.object({ items: z.array(z.object({ id: z.string(), verb: z.string(), phase: z.string(), actor: z.string() })) });

test('a cluster of 3 control planes and 2 workers is upgraded while a pool is scaled, a worker is removed by hand and a PodDisruptionBudget delays a drain', async () => {
  const installation = installed();
  const cluster = installation.clusterName('sbs');
  const size = { cluster, controlPlanes: 3, workers: 2 };
  await installation.succeed(['apply', '-f', await writeManifest(installation, { ...size, spec: ofVersion(from) }), '--yes']);
  const kubectl = await kubectlFor(installation, cluster);
  await applyWorkload(installation, kubectl);
  const operations = async () =>
    operationsSchema.parse(JSON.parse(await installation.succeed(['get', 'operations', '--cluster', cluster, '-o', 'json']))).items;
  const workers = async () => (await getMachines(installation, cluster)).filter(({ role }) => role === 'worker');

  const upgrade = installation.start(['apply', '-f', await writeManifest(installation, { ...size, spec: ofVersion(to) }), '--yes']);
  await untilTrue(
    'the upgrade to begin',
    async () => (await operations()).some(({ verb, phase }) => verb === 'apply' && phase === 'Running'),
    { everyMs: 1000 },
  );
  const pool = `machinedeployment/${cluster}-md-0`;
  await installation.succeed(['scale', pool, '--replicas', '3', '--yes']);
  expect((await workers()).filter(({ phase }) => phase === 'Running').length).toBeGreaterThanOrEqual(3);
  note('scaled up beside the upgrade');

  const [removed = ''] = (await workers()).map(({ name }) => name);
  await docker.getContainer(removed).remove({ force: true, v: true });
  await untilTrue(
    'another Machine in its place',
    async () => (await operations()).some(({ verb, phase, actor }) => verb === 'replace' && phase === 'Succeeded' && actor === 'slipway'),
    { everyMs: 1000 },
  );
  expect((await workers()).map(({ name }) => name)).not.toContain(removed);
  note('a worker has come back by itself');

  const down = installation.start(['scale', pool, '--replicas', '2', '--yes']);
  const held = await until('a drain that the budget holds up', async () => {
    const tree = await installation.succeed(['describe', 'cluster', cluster]);
    return tree.includes('PodDisruptionBudget guarded') ? tree : undefined;
  });
  expect(held).toContain('allows no disruption');
  await kubectl('delete', 'poddisruptionbudget', 'guarded');
  for (const { ended } of [down, upgrade]) {
    const { code, stderr } = await ended;
    expect([code, code === 0 ? '' : stderr]).toEqual([0, '']);
  }

  const { machines } = await expectSound(installation, cluster);
  expect(machines).toHaveLength(5);
  expect((await getNodes(kubectl)).map(({ status }) => status.nodeInfo.kubeletVersion)).toEqual(Array(5).fill(to));
  expect((await operations()).map(({ verb, phase }) => `${verb} ${phase}`).toSorted()).toEqual([
    'apply Succeeded',
    'create Succeeded',
    'replace Succeeded',
    'scale Succeeded',
    'scale Succeeded',
  ]);
  for (const app of ['guarded', 'stateful']) await Promise.any(machines.map(({ name }) => untilPodRuns(kubectl, app, name)));
});
