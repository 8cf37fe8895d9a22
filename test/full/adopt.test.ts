import { expect, test } from 'vitest';
import { installationObjects, noObjects, readInside } from '../e2e/harness/docker.ts';
import { expectGone, expectSound, type SoundCluster } from '../e2e/harness/expect-sound.ts';
import { takeFingerprint, type Fingerprint } from '../e2e/harness/fingerprint.ts';
import { gateCommands, gateField, openGate } from '../e2e/harness/gate.ts';
import { listOpenWorkflows } from '../e2e/harness/histories.ts';
import { countUnitStarts, listKubeadmRuns } from '../e2e/harness/inside-machine.ts';
import { getNodes, isReady } from '../e2e/harness/kubectl.ts';
import { killProcess, requireProcess } from '../e2e/harness/local-processes.ts';
import { loseDatabase } from '../e2e/harness/lose-database.ts';
import { writeManifest } from '../e2e/harness/manifest.ts';
import { note } from '../e2e/harness/note.ts';
import { listLeftovers } from '../e2e/harness/store.ts';
import { until, untilTrue } from '../e2e/harness/until.ts';
import { useInstallation } from '../e2e/harness/use-installation.ts';
import { getCluster, withoutBackups } from '../e2e/harness/views.ts';

const installed = useInstallation('adopt');
let cluster = '';
let manifest = '';
let halfMade = { cluster: '', machine: '' };
let made: { readonly sound: SoundCluster; readonly before: Fingerprint } | undefined;

function created() {
  if (made === undefined) throw new Error('there is no cluster: its create has failed');
  return made;
}

/** Takes a fingerprint without the control plane's logins, because the health watch logs in there at any time to read its certificates. */
async function lookAt({ machines, kubectl }: SoundCluster): Promise<Fingerprint> {
  const taken = await takeFingerprint(cluster, machines, kubectl);
  const name = machines.find(({ role }) => role === 'control-plane')?.name ?? '';
  return { ...taken, machines: { ...taken.machines, [name]: taken.machines[name]?.replace(/^\d+ logins/, '') ?? '' } };
}

/** Returns the highest fencing token that the Machine has seen for kubeadm init. The Machine refuses attempts with a lower token. */
async function latestGeneration(machine: string): Promise<number> {
  return Number(await readInside(machine, 'cat /var/lib/slipway/operations/kubeadm-init/generation'));
}

test("if Temporal's database is lost, clusters keep running, and slipway up continues them", async () => {
  const installation = installed();
  [cluster, halfMade.cluster] = [installation.clusterName('adp'), installation.clusterName('half')];
  manifest = await writeManifest(installation, { cluster });
  await installation.succeed(['apply', '--yes', '-f', manifest, '--on-failure', 'block']);
  const gated = { KubeadmControlPlane: { [gateField]: gateCommands.waits } };
  const half = await writeManifest(installation, { cluster: halfMade.cluster, workers: 0, spec: gated });
  await installation.succeed(['apply', '--yes', '-f', half, '--on-failure', 'block', '--detach']);
  halfMade.machine = await until('kubeadm on the other cluster', async () => {
    const { containers } = await installationObjects(await installation.storeId());
    const machine = containers.find((name) => name.startsWith(`${halfMade.cluster}-control-plane-`));
    return machine !== undefined && (await listKubeadmRuns(machine))[0]?.verdict === 'running' ? machine : undefined;
  });
  const firstGeneration = await latestGeneration(halfMade.machine);
  // Kills the Temporal worker to force a retry, which raises the Machine's fencing token above the first token of a new workflow.
  await killProcess(requireProcess(installation.home, 'worker'));
  await installation.up();
  await untilTrue('the next attempt to attach', async () => (await latestGeneration(halfMade.machine)) > firstGeneration);
  const sound = await expectSound(installation, cluster);
  made = { sound, before: await lookAt(sound) };

  const lost = await loseDatabase(installation);
  note(`lost ${lost.join(', ')}`);
  const nodes = await getNodes(sound.kubectl);
  expect([nodes.length, nodes.filter((node) => !isReady(node))]).toEqual([2, []]);
  await installation.up();
  note('up again, with an empty database');

  expect(installation.transcript.at(-1)?.stderr).toContain(`because it had no workflow: cluster ${cluster}, cluster ${halfMade.cluster}`);
  const unknown = await installation.run(['adopt', `cluster/${installation.clusterName('none')}`]);
  expect([unknown.code, unknown.stderr]).toEqual([11, expect.stringContaining('no cluster')]);
});

test("after Temporal's database was lost, slipway adopt succeeds as well, and no machine was touched", async () => {
  const installation = installed();
  const { sound, before } = created();
  const adopt = await installation.run(['adopt', `cluster/${cluster}`]);
  expect([adopt.code, adopt.stderr]).toEqual([0, expect.stringContaining('under management again; its 2 Machines were not touched')]);
  const back = await getCluster(installation, cluster);
  expect(back).toMatchObject({ uid: sound.uid, phase: 'Provisioned', operation: { verb: 'create', phase: 'Succeeded' } });
  expect(await lookAt(sound)).toEqual(before);
});

test('an adopted cluster has the same description and Machines as before, and CLI commands can reach the Machines', async () => {
  const installation = installed();
  const { machines, uid } = created().sound;
  expect((await expectSound(installation, cluster)).machines).toEqual(machines);
  const tree = await installation.succeed(['describe', 'cluster', cluster, '--grouping=false']);
  for (const part of [`Cluster/${cluster}`, ...machines.map(({ name }) => `Machine/${name}`)]) expect(tree).toContain(part);
  expect(withoutBackups(tree)).not.toMatch(/\bFalse\b|\bUnknown\b/);
  const apply = await installation.run(['apply', '--yes', '-f', manifest]);
  expect([apply.code, apply.stderr]).toEqual([0, expect.stringContaining('unchanged')]);
  const more = await installation.run(['plan', '-f', await writeManifest(installation, { cluster, workers: 2 })]);
  expect([more.code, more.stdout]).toEqual([1, expect.stringContaining('replicas')]);
  for (const { name } of machines) expect(await installation.succeed(['ssh', name, '--', 'hostname'])).toBe(`${name}\n`);
  expect((await getCluster(installation, cluster)).uid).toBe(uid);
  // The Machines' fingerprints must differ after `slipway ssh`, which proves that comparing them detects SSH logins.
  const { sound, before } = created();
  expect((await lookAt(sound)).machines).not.toEqual(before.machines);
});

test('an interrupted create goes on with the running kubeadm instead of starting another', async () => {
  const installation = installed();
  const { machine } = halfMade;
  await openGate(machine);
  note(`${halfMade.cluster} is continued, and its kubeadm may go on`);
  const watch = await installation.run(['watch', 'cluster', halfMade.cluster]);
  expect([watch.code, watch.code === 0 ? '' : watch.stderr]).toEqual([0, '']);
  await expectSound(installation, halfMade.cluster);
  expect(await countUnitStarts(machine, 'slipway-kubeadm-init')).toBe(1);
});

test('an adopted cluster can be deleted, and leaves nothing', async () => {
  const installation = installed();
  for (const name of [cluster, halfMade.cluster]) {
    await installation.succeed(['delete', 'cluster', name, '--yes']);
    await expectGone(installation, name);
  }
  expect(await installationObjects(await installation.storeId())).toEqual(noObjects);
  expect(await listLeftovers(installation, created().sound.uid)).toEqual([]);
  await untilTrue('all workflows to be closed', async () => (await listOpenWorkflows(await installation.temporal())).length === 0);
});
