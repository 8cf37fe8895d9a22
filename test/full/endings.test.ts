import { expect, test } from 'vitest';
import { readJournal } from '../../activities/store/cluster-journal.ts';
import { installationObjects, noObjects, readInside } from '../e2e/harness/docker.ts';
import { expectGone, expectSound } from '../e2e/harness/expect-sound.ts';
import { gateCommands, gateComplaint, gateField, openGate } from '../e2e/harness/gate.ts';
import { listOpenWorkflows } from '../e2e/harness/histories.ts';
import { countUnitStarts, listKubeadmRuns } from '../e2e/harness/inside-machine.ts';
import { writeManifest } from '../e2e/harness/manifest.ts';
import { note } from '../e2e/harness/note.ts';
import { listLeftovers, openInstallationStore } from '../e2e/harness/store.ts';
import { until, untilTrue } from '../e2e/harness/until.ts';
import { useInstallation } from '../e2e/harness/use-installation.ts';
import { getCluster, getMachines, getOperation } from '../e2e/harness/views.ts';

const installed = useInstallation('endings');

/** Writes a manifest with one control plane and these preKubeadmCommands. */
function writeGated(cluster: string, preKubeadmCommands?: readonly string[]): Promise<string> {
  const spec = preKubeadmCommands === undefined ? {} : { KubeadmControlPlane: { [gateField]: preKubeadmCommands } };
  return writeManifest(installed(), { cluster, workers: 0, spec });
}

/** Checks that deleting the installation's only cluster has left no Docker object, secret, claim or open workflow. */
async function expectNothingLeft(cluster: string, uid: string): Promise<void> {
  const installation = installed();
  await expectGone(installation, cluster);
  expect(await installationObjects(await installation.storeId())).toEqual(noObjects);
  expect(await listLeftovers(installation, uid)).toEqual([]);
  await untilTrue('all workflows to be closed', async () => (await listOpenWorkflows(await installation.temporal())).length === 0);
}

async function untilMachine(cluster: string): Promise<string> {
  return until(`a Machine of ${cluster}`, async () => {
    const { containers } = await installationObjects(await installed().storeId());
    return containers.find((name) => name.startsWith(`${cluster}-control-plane-`));
  });
}

async function untilKubeadmRuns(machine: string): Promise<void> {
  await untilTrue(`kubeadm's unit on ${machine}`, async () => (await listKubeadmRuns(machine))[0]?.verdict === 'running');
}

async function untilClusterKnown(cluster: string): Promise<string> {
  return (await until(`cluster ${cluster}`, () => getCluster(installed(), cluster), { everyMs: 100 })).uid;
}

/** Returns the open workflows of the cluster itself, without the short ones that commands start. */
async function listOpenSteps(cluster: string): Promise<readonly string[]> {
  const open = await listOpenWorkflows(await installed().temporal());
  return open.filter((id) => id !== `cluster/${cluster}`);
}

test('with --on-failure block, a failed create waits with its error, and another apply continues where it stopped', async () => {
  const installation = installed();
  const cluster = installation.clusterName('blk');
  const manifest = await writeGated(cluster, gateCommands.fails);
  const apply = await installation.run(['apply', '--yes', '-f', manifest, '--on-failure', 'block']);
  expect(apply.code).toBe(30);
  for (const part of [
    `${cluster}-create-1 is Blocked`,
    'exited with 3',
    gateComplaint,
    `slipway resume cluster ${cluster} --retry`,
    `slipway delete cluster ${cluster}`,
  ]) {
    expect(apply.stderr).toContain(part);
  }
  const { uid, phase, operation } = await getCluster(installation, cluster);
  const [machine] = await getMachines(installation, cluster);
  const name = machine?.name ?? '';
  expect([phase, operation?.phase, machine?.phase]).toEqual(['Provisioning', 'Blocked', 'Bootstrapping']);
  expect(operation?.evidence).toMatchObject({
    at: `cluster/${cluster}/machine/${name}/init: kubeadm init (attempt 3 of 3)`,
    error: 'KubeadmFailedError',
    message: expect.stringMatching(new RegExp(`^kubeadm init on Machine ${name} exited with 3\\.[^]*${gateComplaint}$`)),
  });
  const described = await installation.succeed(['describe', 'cluster', cluster]);
  for (const part of ['Blocked', gateComplaint, `slipway resume cluster ${cluster} --retry`]) expect(described).toContain(part);
  // After the manifest's command had failed twice, Slipway recreated the Machine, whose journal shows only the third attempt.
  expect(await countUnitStarts(name, 'slipway-kubeadm-init')).toBe(1);
  expect(await listOpenSteps(cluster)).toEqual([]);
  // The operation stays Blocked, and a later command shows the same state with the same exit code.
  expect((await installation.run(['watch', 'cluster', cluster])).code).toBe(30);

  await openGate(name);
  note(`${name} is mended: apply again`);
  const again = await installation.run(['apply', '--yes', '-f', manifest, '--on-failure', 'block']);
  expect([again.code, again.stderr]).toEqual([0, expect.stringContaining('continues where it stopped')]);
  const mended = await getCluster(installation, cluster);
  expect([mended.uid, mended.phase, mended.operation?.evidence]).toEqual([uid, 'Provisioned', null]);
  expect((await getMachines(installation, cluster)).map((one) => [one.name, one.phase])).toEqual([[name, 'Running']]);
  expect(await countUnitStarts(name, 'slipway-kubeadm-init')).toBe(2);
  expect((await getOperation(installation, `${cluster}-create-1`)).phase).toBe('Superseded');
  await installation.succeed(['delete', 'cluster', cluster, '--yes']);
  await expectNothingLeft(cluster, uid);
});

test('with --on-failure undo, a failed create gives the reason and leaves only its journal', async () => {
  const installation = installed();
  const cluster = installation.clusterName('und');
  const apply = installation.start(['apply', '--yes', '-f', await writeGated(cluster, gateCommands.fails), '--on-failure', 'undo']);
  const uid = await untilClusterKnown(cluster);
  const { code, stderr } = await apply.ended;
  expect(code).toBe(31);
  for (const part of [`${cluster}-create-1 failed and was undone`, 'exited with 3', gateComplaint]) expect(stderr).toContain(part);
  await expectNothingLeft(cluster, uid);

  const { store } = await openInstallationStore(installation);
  const blocked = (await readJournal(store, uid)).filter(({ outcome }) => outcome === 'blocked');
  expect(blocked).toEqual([
    expect.objectContaining({ kind: 'step', operation: `${cluster}-create-1`, evidence: expect.stringContaining(gateComplaint) }),
  ]);
});

test('with --on-failure retain, a failed create is Failed, and its resources stay until the cluster is deleted', async () => {
  const installation = installed();
  const cluster = installation.clusterName('ret');
  const apply = await installation.run(['apply', '--yes', '-f', await writeGated(cluster, gateCommands.fails), '--on-failure', 'retain']);
  expect(apply.code).toBe(31);
  for (const part of ['--on-failure=retain', gateComplaint, `slipway delete cluster ${cluster}`]) expect(apply.stderr).toContain(part);
  const { uid, phase, operation } = await getCluster(installation, cluster);
  expect([phase, operation?.phase]).toEqual(['Failed', 'Failed']);
  const [machine] = await getMachines(installation, cluster);
  expect(await installation.succeed(['ssh', machine?.name ?? '', '--', 'hostname'])).toBe(`${machine?.name}\n`);
  expect(await listOpenSteps(cluster)).toEqual([]);
  await installation.succeed(['delete', 'cluster', cluster, '--yes']);
  await expectNothingLeft(cluster, uid);
});

test('a cluster can be deleted at any moment of its creation, and its name is free again at once', async () => {
  const installation = installed();
  const cluster = installation.clusterName('del');
  const manifest = await writeGated(cluster);
  const moments = {
    'its first container is made': async () => {
      await until('a container', async () => (await installationObjects(await installation.storeId())).containers[0], { everyMs: 50 });
    },
    'kubeadm init runs': async () => {
      const machine = await untilMachine(cluster);
      await until('static Pods', async () => (await readInside(machine, 'ls /etc/kubernetes/manifests')) || undefined);
    },
  };
  const uids = new Set<string>();
  for (const [moment, come] of Object.entries(moments)) {
    const apply = installation.start(['apply', '--yes', '-f', manifest, '--on-failure', 'block']);
    uids.add(await untilClusterKnown(cluster));
    await come();
    note(`delete when ${moment}`);
    const removal = await installation.run(['delete', 'cluster', cluster, '--yes']);
    expect([removal.code, removal.stderr]).toEqual([0, expect.stringContaining('is deleted')]);
    const followed = await apply.ended;
    expect([followed.code, followed.stderr]).toEqual([32, expect.stringMatching(/was deleted while|is being deleted by/)]);
    for (const uid of uids) await expectNothingLeft(cluster, uid);
  }
  expect(uids.size).toBe(2);
});

test('cancelling a create stops its steps but not a running kubeadm, and another apply continues the create', async () => {
  const installation = installed();
  const cluster = installation.clusterName('cnc');
  const manifest = await writeGated(cluster, gateCommands.waits);
  const apply = installation.start(['apply', '--yes', '-f', manifest, '--on-failure', 'block']);
  const machine = await untilMachine(cluster);
  await untilKubeadmRuns(machine);
  note('kubeadm init is under way: cancel');
  const cancel = await installation.run(['cancel', `${cluster}-create-1`]);
  expect([cancel.code, cancel.stderr]).toEqual([0, expect.stringContaining('Machines that already exist are kept')]);
  expect((await apply.ended).code).toBe(32);
  expect((await getOperation(installation, `${cluster}-create-1`)).phase).toBe('Cancelled');
  expect(await listOpenSteps(cluster)).toEqual([]);
  expect((await listKubeadmRuns(machine)).map(({ verdict }) => verdict)).toEqual(['running']);
  const late = await installation.run(['cancel', `${cluster}-create-1`]);
  expect([late.code, late.stderr]).toEqual([12, expect.stringContaining('has ended')]);

  const again = installation.start(['apply', '--yes', '-f', manifest, '--on-failure', 'block']);
  await untilTrue('the create to go on', () => again.story().includes('continues where it stopped'));
  await openGate(machine);
  const { code, stderr } = await again.ended;
  expect([code, code === 0 ? '' : stderr]).toEqual([0, '']);
  const { uid } = await expectSound(installation, cluster);
  expect(await countUnitStarts(machine, 'slipway-kubeadm-init')).toBe(1);
  await installation.succeed(['delete', 'cluster', cluster, '--yes']);
  await expectNothingLeft(cluster, uid);
});
