/** `npm run record:histories` runs this file, and `npm test` does not. It sends only commands, so it knows no step's input. */
import { mkdir } from 'node:fs/promises';
import { historyToJSON } from '@temporalio/common/proto-utils';
import { expect, onTestFinished, test } from 'vitest';
import { untilCleanedUp } from '../../../activities/hosts/order-hosts.ts';
import type { DesiredCluster } from '../../../api/desired-cluster.ts';
import { newestRelease, releaseBefore } from '../../../api/kubernetes-releases.mjs';
import { OIDC_DEFAULTS } from '../../../api/oidc-login.ts';
import { sealText } from '../../../api/secrets/sealed-text.ts';
import { fetchFleet, sendToFleet } from '../../../client/fleet/ask-fleet.ts';
import { silentAfterMs } from '../../../domain/fencing/node-lease.ts';
import { mapOwners } from '../../../domain/state/owner.ts';
import { startPool } from '../../../workers/pools.ts';
import { workflowGeneration, workflowTypes } from '../../../workflows/contracts/contracts.ts';
import { clusterWorkflowId, fleetWorkflowId } from '../../../workflows/contracts/messages.ts';
import { startChartRepository } from '../../chart-repository.ts';
import { lendHost } from '../../integration/hosts/support/lent-host.ts';
import { fileCloud } from '../../integration/provisioner/file-cloud.ts';
import { poolOf } from '../../integration/provisioner/pool-of.ts';
import { temporaryDirectory } from '../../integration/store/temporary-directory.ts';
import { ofVersion } from '../agreed-plan.ts';
import { applyClosedWebhook } from '../closed-webhook.ts';
import { desiredCluster, isBlocked, namesOf, operationOf } from '../cluster-fixture.ts';
import { createFakeWorld } from '../fake-activities.ts';
import { fetchHistories, isNewPath, replay } from '../replay-histories.ts';
import { simulatedDesired, type SimulatedWorld } from '../simulated-world.ts';
import { unlessItHangs } from '../simulator-calls.ts';
import { sessionOf } from '../temporal.ts';
import { useClusters } from '../use-clusters.ts';
import { startWriter } from '../writer.ts';
import { anonymize } from './anonymize.ts';
import { brokenReplayAdvice, readArchive, writeArchive } from './archive.ts';

const { env, apply, ask, handleOf, send, startSimulation, startWithCluster, startWorld, until, untilEnded } = useClusters();
const actor = 'tester';

test('records the histories of the current workflow generation', async () => {
  const before = readArchive();
  const failures = before.generation === workflowGeneration ? await replay(before.histories) : [];
  expect(failures, `Nothing was recorded. ${brokenReplayAdvice}`).toEqual([]);
  await changeHostImage('imaged');
  await secureHosts('secured');
  {
    await using world = await startSimulation(1000);
    await Promise.all(
      [upgrade, configure, rotate, repair, recover, orderHost, rollOutFleet].map((run) => run(world, run.name.toLowerCase())),
    );
    await fence(world, 'fenced');
  }
  const histories = (await fetchHistories(env()))
    .filter(isNewPath)
    .map(({ workflowId, history }) => ({ workflowId, history: JSON.parse(historyToJSON(history)) }));
  writeArchive({ generation: workflowGeneration, histories }, anonymize);
  expect(await replay(readArchive().histories)).toEqual([]);
});

/** Waits until the operation that a command has started succeeds, and returns the cluster's state. */
async function succeed(name: string, accepted: Promise<{ readonly operationId: string }>) {
  const state = await untilEnded(name, (await accepted).operationId);
  expect(operationOf(state)).toMatchObject({ phase: 'Succeeded' });
  return state;
}

async function upgrade(world: SimulatedWorld, name: string): Promise<void> {
  const change = (version: string) => succeed(name, world.apply(ofVersion(simulatedDesired(name, 1, 1), version)));
  const { identity } = await change(releaseBefore);
  await change(newestRelease);
  // Without a free machine, the next upgrade happens in place.
  await world.call('control/setFreeMachines', { cluster: identity.uid, count: 0 });
  const { desired } = await change(newestRelease.replace(/\d+$/, (patch) => String(Number(patch) + 1)));
  const safeguards = { ...desired.controlPlane.safeguards, noProfiling: desired.controlPlane.safeguards?.noProfiling !== true };
  await succeed(name, world.apply({ ...desired, controlPlane: { ...desired.controlPlane, safeguards } }));
  await ask('drillBackup', { cluster: name });
}

async function configure(world: SimulatedWorld, name: string): Promise<void> {
  const repository = await startChartRepository([{ version: '1.0.0' }]);
  onTestFinished(repository.stop);
  const plain = simulatedDesired(name, 1, 1);
  const controlPlane = { ...plain.controlPlane, safeguards: { secretsEncryption: true } } as const;
  const objects = [{ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name }, spec: { replicas: 0 } }];
  const content = { sealed: sealText((await ask('describeInstallation')).sealingKey, JSON.stringify(objects), 'manifest') };
  const first: DesiredCluster = {
    ...plain,
    controlPlane,
    helmReleases: [{ name, releaseName: name, namespace: name, repoURL: repository.url, chartName: 'probe', options: {} }],
    resourceSets: [{ name, strategy: 'ApplyOnce', resources: [{ kind: 'ConfigMap', name, content }] }],
  };
  const machineMetadata = { labels: { 'node.cluster.x-k8s.io/rack': 'a' }, annotations: {} };
  const second: DesiredCluster = {
    ...plain,
    controlPlane: { ...controlPlane, secretsKey: 2, machineMetadata },
    remediation: { problemDetector: { monitors: [] } },
    egress: { registries: [] },
    oidc: { ...OIDC_DEFAULTS, issuerURL: 'https://login.test', clientID: 'kubectl' },
  };
  for (const desired of [first, second]) await succeed(name, world.apply(desired));
}

async function rotate(world: SimulatedWorld, name: string): Promise<void> {
  const desired = simulatedDesired(name, 1, 1);
  await succeed(name, world.apply(desired));
  const rotating = world.apply({ ...desired, rotateKeys: { all: 1 } });
  await rotating;
  await until(name, ({ notices = [] }) => notices.some(({ kind }) => kind === 'HeldUp'));
  await send(name, 'approve', { gate: 'old-keys', reason: 'a leak' });
  await succeed(name, rotating);
}

async function repair(world: SimulatedWorld, name: string): Promise<void> {
  const state = await succeed(name, world.apply(simulatedDesired(name, 1, 2)));
  const [machine = ''] = namesOf(state, 'worker');
  await succeed(name, send(name, 'remediate', { machine, action: 'restart' }));
  await succeed(name, send(name, 'patch', { machines: [machine] }));
  await succeed(name, send(name, 'renewCertificates', {}));
  await succeed(name, send(name, 'defragmentEtcd', {}));
  const desired = simulatedDesired(name, 1, 3);
  await ask('planCluster', { cluster: name, command: 'apply', request: { desired } });
  await world.fail(state.identity.uid, 'kubeadm/preflight', 'the disk is full');
  await world.apply(desired);
  await until(name, isBlocked);
  await succeed(name, send(name, 'resume', { how: 'abort' }));
}

async function recover(world: SimulatedWorld, name: string): Promise<void> {
  const state = await succeed(name, world.apply(simulatedDesired(name, 3, 0)));
  const { uid } = state.identity;
  await applyClosedWebhook(world.client, uid);
  const { id } = (await ask(workflowTypes.backup, { cluster: name, origin: 'manual', actor })).backup;
  for (const machine of namesOf(state, 'control-plane').slice(1)) await world.power(uid, machine, false);
  await ask('backupForRecovery', { cluster: name, uid, of: 'present', actor });
  const backup = await ask('checkBackup', { cluster: name, uid, id });
  await succeed(name, send(name, 'recover', { backup, survey: await ask('surveyRecovery', { ...state, backup }) }));
  const { checked } = await ask('checkSource', { name: 'copy', from: name, id });
  await succeed('copy', ask(workflowTypes.recoverOnto, { name: 'copy', checked, allowClone: true, changes: [], actor }));
}

/** Moves the activities' clock, so it runs alone. */
async function fence(world: SimulatedWorld, name: string): Promise<void> {
  const writer = await startWriter(world.client, (await succeed(name, world.apply(simulatedDesired(name, 1, 2)))).identity.uid);
  const machine = await writer.untilRuns();
  await writer.setPower(machine, false);
  await world.lookAtLeases();
  world.skip(silentAfterMs);
  await world.lookAtLeases();
  await env()
    .client.workflow.getHandle(`${clusterWorkflowId(name)}/machine/${machine}/fence`)
    .result();
}

async function orderHost(world: SimulatedWorld, name: string): Promise<void> {
  const cluster = (await succeed(name, world.apply(simulatedDesired(name, 1, 0)))).identity;
  const [inventory, cloud] = await Promise.all([world.openInventory(), temporaryDirectory()]);
  const { pools } = inventory;
  await mkdir(`${cloud}/machines`);
  const spec = { hash: name, role: 'worker', parameters: {} } as const;
  const order = { id: `${name}-1`, pool: name, slot: 0, cluster, spec, phase: 'ordered', orderedAt: 0 } as const;
  await pools.saveOrder(order);
  await pools.addUse(name, cluster);
  const { hostKey, login } = await pools.ensureKeys(order);
  const { port } = await lendHost({ hostKey, authorizedKey: login.publicKey });
  const variables = Object.entries({ CLOUD: cloud, PORT: String(port) }).map(([key, value]) => ({ name: key, value }));
  await pools.save({ ...poolOf(fileCloud, { env: variables, minMachines: 1 }), name });
  await startPool(env().client.workflow, name);
  await expect.poll(async () => (await pools.list())[0]?.orders[0]?.phase).toBe('ready');
  await send(name, 'delete', { prepared: [] });
  await handleOf(name).result();
  await untilCleanedUp(inventory, cluster, unlessItHangs());
  await pools.remove(name);
  await env().client.workflow.getHandle(`pool/${name}`).result();
}

async function rollOutFleet(_world: SimulatedWorld, fleet: string): Promise<void> {
  const [session, names] = [sessionOf(env()), ['early', 'late']];
  const admitted = await ask('admitClusters', { manifests: names.map((name) => simulatedDesired(name, 1, 0)) });
  const members = admitted.map(({ name, placement, stored }) => ({
    identity: { ...placement, name },
    manifest: '',
    change: { desired: stored, hash: '' },
  }));
  const waves = names.map((name) => ({ name, clusters: [name], maxConcurrency: 1, soakMs: 1, approval: name === 'late' }));
  await sendToFleet(session, fleet, 'apply', { actor, onFailure: 'block', fleet: { name: fleet, waves }, members });
  await expect.poll(async () => (await fetchFleet(session, fleet)).phase, { interval: 1000 }).toBe('WaitingForApproval');
  await sendToFleet(session, fleet, 'approve', { actor, wave: 'late' });
  await env().client.workflow.getHandle(fleetWorkflowId(fleet)).result();
}

/** Uses fake activities, because the simulator's machines have no images. */
async function changeHostImage(name: string): Promise<void> {
  const hostImage = { url: 'http://images.test', commit: 'b'.repeat(64), timeoutMs: 60_000 };
  let running = { commit: 'a'.repeat(64), isTrial: false, bootId: '' };
  const changeImage = async ({ part }: { readonly part: string }) => {
    if (part === 'boot' || part === 'keep') running = { ...running, commit: hostImage.commit, isTrial: part === 'boot' };
    return running;
  };
  await using world = await startWithCluster(name, 1, 1, {
    world: createFakeWorld({ host: { changeImage, waitForKubelet: async () => ({}) } }),
  });
  await succeed(name, apply(mapOwners(world.created.desired, (owner) => ({ ...owner, hostImage }))));
  await send(name, 'delete', { prepared: [] });
  await handleOf(name).result();
}

/** Uses fake activities, because the simulator has no hosts. */
async function secureHosts(name: string): Promise<void> {
  const control = {
    syncBackupSchedule: async () => undefined,
    makeTrialMachine: async () => ({ steps: [], shared: {} }),
    removeTrialMachine: async () => [],
  };
  await using _world = await startWorld(createFakeWorld({ control, host: { waitForKubelet: async () => ({}) } }));
  const desired = mapOwners(desiredCluster(name, 1, 1), (owner) => ({ ...owner, infrastructure: { extraMounts: [], ssh: {} } }));
  await succeed(name, apply({ ...desired, firewall: {} }));
  await succeed(name, apply({ ...desired, firewall: { trustedNetworks: ['192.0.2.0/24'] }, runtime: { runc: 'v1.5.3' } }));
  await ask('tryPool', { pool: name, hasEndpoint: false });
  await send(name, 'delete', { prepared: [] });
  await handleOf(name).result();
}
