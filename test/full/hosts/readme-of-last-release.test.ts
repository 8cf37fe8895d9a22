import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { listStoreCopies } from '../../../config/store-copies.mjs';
import { getNodes, isReady, kubectlFor, type Kubectl } from '../../e2e/harness/kubectl.ts';
import { requireProcess } from '../../e2e/harness/local-processes.ts';
import { note } from '../../e2e/harness/note.ts';
import { untilTrue } from '../../e2e/harness/until.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { startRelease } from '../last-release.ts';
import { startFenceLab } from './fence-lab.ts';
import { findNodeHosts } from './outage-probes.ts';
import { startSingleWriter } from './single-writer.ts';

/** An open installation of 0.4.0 has its README's clusters, and is upgraded by the changelog. The tests build on each other. */

const installed = useInstallation('last-readme', {}, { isUp: false });
const [inDocker, onHosts] = ['e2e-last-docker', 'e2e-last-hosts'];
let lab: Awaited<ReturnType<typeof startFenceLab>>;
const made = new Map<string, { readonly manifest: string; readonly backup: string; readonly nodes: string; readonly kubectl: Kubectl }>();

const slipway = (...args: readonly string[]) => installed().succeed(args);
const slowly = { everyMs: 2000, timeoutMs: 300_000 };
const listNodes = (kubectl: Kubectl) => kubectl('get', 'nodes', '-o', 'jsonpath={..metadata.uid}');
const readWord = (kubectl: Kubectl) => kubectl('get', 'configmap', 'word', '-o', 'jsonpath={.data.word}');
const writeWord = (kubectl: Kubectl, word: string) => kubectl('patch', 'configmap', 'word', '-p', JSON.stringify({ data: { word } }));

function ofRelease(cluster: string) {
  const found = made.get(cluster);
  if (found === undefined) throw new Error(`0.4.0 has not made ${cluster}`);
  return found;
}

async function untilAtRest(cluster: string): Promise<void> {
  await untilTrue('all Nodes', async () => (await getNodes(ofRelease(cluster).kubectl)).every(isReady), slowly);
  await untilTrue('all operations', async () => !/Running/.test(await slipway('get', 'operations', '--cluster', cluster)), slowly);
}

beforeAll(async () => {
  const installation = installed();
  lab = await startFenceLab(installation.home.root, 'readme');
  installation.env['SLIPWAY_OPEN'] = '1';
  const { released, upgrade } = await startRelease(installation, 'a930135a', ['--only', 'image', '--only', 'hosts']);
  await released(lab.importHosts);
  const ofHosts = ['--infrastructure', 'ssh', '--control-plane-machine-count', '3', '--virtual-address', lab.freeAddress(200)];
  for (const [cluster, flags] of [[inDocker, []] as const, [onHosts, ofHosts] as const]) {
    const manifest = await released(['generate', 'cluster', cluster, ...flags]);
    await released(await lab.write(manifest, { 'BackupSchedule spec.paused': false }));
    const kubectl = await kubectlFor({ ...installation, succeed: released }, cluster);
    await kubectl('create', 'configmap', 'word', '--from-literal=word=released');
    // A Deployment that is still starting in the backup would be past its progress deadline as soon as it is restored.
    await kubectl('--namespace', 'kube-system', 'rollout', 'status', 'deployment', 'coredns');
    const backup = (await released(['backup', 'create', `cluster/${cluster}`])).trim();
    made.set(cluster, { manifest, backup, kubectl, nodes: await listNodes(kubectl) });
    note(`0.4.0 has made ${cluster}`);
  }
  if (requireProcess(installation.home, 'temporal').isClosed === true) throw new Error('0.4.0 has closed the installation');
  delete installation.env['SLIPWAY_OPEN'];
  await upgrade();
});

afterAll(() => lab?.[Symbol.asyncDispose]());

test('up migrates the store, closes the installation, and takes both clusters over as they are', async () => {
  const { home } = installed();
  expect([listStoreCopies(home.root).length, requireProcess(home, 'temporal').isClosed]).toEqual([1, true]);
  for (const [cluster, { manifest, kubectl, nodes }] of made) {
    await untilAtRest(cluster);
    await slipway(...(await lab.write(manifest, { 'BackupSchedule spec.paused': false, 'SSHCluster spec.selfFencing': true })));
    expect(await listNodes(kubectl)).toBe(nodes);
  }
  note(await slipway('get', 'operations'));
});

test('a cluster in Docker is recovered from the backup of 0.4.0', async () => {
  const { kubectl, backup, nodes } = ofRelease(inDocker);
  await writeWord(kubectl, 'later');
  await slipway('recover', `cluster/${inDocker}`, '--backup', backup, '--yes');
  expect([await readWord(kubectl), await listNodes(kubectl)]).toEqual(['released', nodes]);
  await slipway('delete', 'cluster', inDocker, '--yes');
});

test("a StatefulSet's Pod leaves a host whose plug is pulled, and never runs twice", async () => {
  const { kubectl, nodes } = ofRelease(onHosts);
  const [{ node, container } = { node: '', container: '' }] = await findNodeHosts(kubectl, lab.hosts);
  const writer = await startSingleWriter(kubectl, { name: 'writer', on: node, folder: lab.folder });
  const lostAt = Date.now();
  await lab.pullPlug(container);
  note(`the Pod has moved after ${((await writer.movedAt()) - lostAt) / 1000} s`);
  await lab.plugIn(container);
  await untilAtRest(onHosts);
  expect([await writer.findOverlaps(), await listNodes(kubectl)]).toEqual([[], nodes]);
  await writer.stop();
});

test('a cluster on hosts is recovered to a moment, and from the backup of 0.4.0', async () => {
  const { kubectl, backup, nodes } = ofRelease(onHosts);
  await untilTrue('the recording', async () => /would lose the last \ds/.test(await slipway('describe', 'cluster', onHosts)), slowly);
  await writeWord(kubectl, 'wanted');
  // A moment has whole seconds, and a change counts from when the worker hears of it.
  await delay(3000);
  const moment = new Date().toISOString();
  await delay(3000);
  await writeWord(kubectl, 'mistaken');
  await slipway('recover', `cluster/${onHosts}`, '--at', moment, '--yes');
  expect(await readWord(kubectl)).toBe('wanted');
  await slipway('recover', `cluster/${onHosts}`, '--backup', backup, '--yes');
  await untilAtRest(onHosts);
  expect([await readWord(kubectl), await listNodes(kubectl)]).toEqual(['released', nodes]);
});
