import { expect, test } from 'vitest';
import { cutAfterMs } from '../../domain/fencing/cut-power.ts';
import { silentAfterMs } from '../../domain/fencing/node-lease.ts';
import type { Operation } from '../../domain/state/operation.ts';
import { findWaits } from '../../domain/status/waits.ts';
import { workflowTypes } from '../../workflows/contracts/contracts.ts';
import { clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import { untilTrue } from '../e2e/harness/until.ts';
import { operationOf, refusedAs } from './cluster-fixture.ts';
import { simulatedDesired } from './simulated-world.ts';
import { useClusters } from './use-clusters.ts';
import { startWriter, writerPod, writingMachines } from './writer.ts';

const { ask, env, send, startSimulation, until, untilEnded } = useClusters();

/** Starts a cluster with the writer. No health check runs, so that no remediation comes before a fence. */
async function startCluster(name: string, { controlPlanes = 1, workers = 2, labels = {} } = {}) {
  const world = await startSimulation();
  const created = await world.create(simulatedDesired(name, controlPlanes, workers));
  const { uid } = created.identity;
  const writer = await startWriter(world.client, uid, { labels, ...(workers === 0 && { onControlPlane: true }) });
  const fenceOf = (machine: string) => env().client.workflow.getHandle(`${clusterWorkflowId(name)}/machine/${machine}/fence`);
  const readJournal = async (machine: string) =>
    (await world.records.readJournal(uid))
      .filter(({ kind, subject }) => kind === 'command' && subject === machine)
      .map(({ action }) => action);
  return Object.assign(world, {
    created,
    uid,
    writer,
    fenceOf,
    /** Lets the worker find that a Lease is no longer renewed. */
    async noticeSilence(): Promise<void> {
      await world.lookAtLeases();
      world.skip(silentAfterMs);
      await world.lookAtLeases();
    },
    /** Reads the Leases until the Machine's Node has lost its taint. */
    async untilInService(machine: string): Promise<void> {
      await untilTrue('the return', async () =>
        world.lookAtLeases().then(async () => (await writer.nodeOf(machine))?.outOfService === false),
      );
      await fenceOf(machine).result();
    },
    untilJournaled: (machine: string, action: string) => untilTrue(action, async () => (await readJournal(machine)).includes(action)),
    /** Waits until the cluster shows a fence, and returns its wait. */
    async untilWaiting() {
      const state = await until(name, ({ fences }) => fences !== undefined);
      return findWaits({ state }, Date.now()).find(({ kind }) => kind === 'NotFenced');
    },
    /** Waits until the activity runs for a workflow that concerns the Machine. */
    untilActivity: (machine: string, type: string) =>
      untilTrue(type, async () => {
        const query = "ExecutionStatus = 'Running'";
        const own = (await Array.fromAsync(env().client.workflow.list({ query }))).filter(({ workflowId }) => workflowId.includes(machine));
        const described = await Promise.all(own.map(({ workflowId }) => env().client.workflow.getHandle(workflowId).describe()));
        return described.some(({ raw }) => raw.pendingActivities?.some(({ activityType }) => activityType?.name === type));
      }),
    async expectHeld(machine: string): Promise<void> {
      const simulated = await writer.read();
      expect(writerPod(simulated)?.node).toBe(machine);
      expect(await writer.nodeOf(machine)).toMatchObject({ outOfService: false });
      expect(writingMachines(simulated)).toEqual([machine]);
    },
  });
}

test('the Pod of a host moves once its power is off, by itself or by a cut, and the host is used again when it returns', async () => {
  await using world = await startCluster('powered');
  const { writer, uid: cluster } = world;
  const first = await writer.untilRuns();

  await writer.setPower(first, false);
  await world.noticeSilence();
  expect(await world.fenceOf(first).result()).toBe('its host is off');
  const second = await writer.untilRuns(first);
  await world.untilJournaled(first, 'fence: its host is off');
  expect(await writer.nodeOf(first)).toMatchObject({ outOfService: true });

  await writer.setPower(first, true);
  await world.untilInService(first);
  await world.untilJournaled(first, 'return to service');

  await writer.setCutOff(second, true);
  await world.noticeSilence();
  expect(await world.untilWaiting()).toMatchObject({
    subject: second,
    reasons: expect.arrayContaining([expect.stringMatching(/cuts its power/)]),
  });
  await world.expectHeld(second);
  world.skip(cutAfterMs);
  expect(await world.fenceOf(second).result()).toBe('Slipway has cut its power, and its host is off');
  expect(await writer.untilRuns(second)).toBe(first);
  expect((await writer.read()).overlaps).toBeUndefined();

  // A person taints the silent Node while its fence waits.
  await writer.removePowerCommand(first);
  await writer.setPower(first, false);
  await world.noticeSilence();
  await until('powered', ({ fences }) => fences?.[0]?.machine === first);
  await world.call('declareOutOfService', { cluster, node: first });
  await writer.setPower(first, true);
  expect(await world.fenceOf(first).result()).toBe('its kubelet is back');
  expect(await writer.nodeOf(first)).toMatchObject({ outOfService: true });
});

test("without a power command a Pod waits for a person's word, which counts for one silence only", async () => {
  const name = 'vouched';
  await using world = await startCluster(name);
  const { writer } = world;
  const machine = await writer.untilRuns();
  await expect(send(name, 'vouch', { machine })).rejects.toMatchObject(refusedAs('Conflict', 'nothing was changed'));
  await writer.removePowerCommand(machine);

  await writer.setPower(machine, false);
  await world.noticeSilence();
  expect(await world.untilWaiting()).toMatchObject({
    person: true,
    tellAt: expect.any(Number),
    next: [expect.stringContaining(`slipway fence ${machine} --host-is-off`)],
  });

  // The host returns after the person's word and before Slipway acts on it, and is then cut off with the writer running.
  await world.fail(world.uid, 'listLeases', 'not now');
  await send(name, 'vouch', { machine });
  await writer.setPower(machine, true);
  await writer.untilRuns();
  await writer.setCutOff(machine, true);
  const [vouched] = (await until(name, () => true)).fences ?? [];
  await world.heal(world.uid);
  await world.fenceOf(machine).result();
  // While the worker's copy of the state has the old fence, a look starts a workflow that only ends it, and that would swallow the new one.
  await world.lookAtLeases();
  await world.fenceOf(machine).result();
  world.skip(silentAfterMs);
  await world.lookAtLeases();
  const { fences } = await until(name, (state) => state.fences?.some(({ renewedAt }) => renewedAt !== vouched?.renewedAt) === true);
  expect([vouched?.vouchedBy, fences?.[0]?.vouchedBy]).toEqual(['tester', undefined]);
  await world.expectHeld(machine);

  await writer.setPower(machine, false);
  await send(name, 'vouch', { machine });
  await writer.untilRuns(machine);
  await world.untilJournaled(machine, 'fence: tester has vouched that its host is off');
  expect((await writer.read()).overlaps).toBeUndefined();
});

test('nothing is forced if the host is switched on between the proof and the freeing of its Pods', async () => {
  await using world = await startCluster('switched');
  const { writer, uid } = world;
  const machine = await writer.untilRuns();
  await writer.setPower(machine, false);
  await world.fail(uid, 'listObjects', 'not now');
  await world.noticeSilence();
  await world.untilActivity(machine, 'findFolders');

  await writer.setPower(machine, true);
  await writer.untilRuns();
  await writer.setCutOff(machine, true);
  await world.heal(uid);
  expect(await world.fenceOf(machine).result()).toBe('its kubelet is back');
  await world.expectHeld(machine);

  // This time the host stays cut off, so that only its power shows the change.
  await writer.setPower(machine, false);
  await world.fail(uid, 'listObjects', 'not now');
  await world.noticeSilence();
  await world.untilActivity(machine, 'findFolders');
  await writer.setPower(machine, true);
  await world.heal(uid);
  await Promise.race([world.untilWaiting(), writer.untilRuns(machine)]);
  expect(await writer.nodeOf(machine)).toMatchObject({ outOfService: false });
});

test("a host that is switched on during its Machine's removal does not start a Pod that the drain has skipped", async () => {
  await using world = await startCluster('skipped', { labels: { 'cluster.x-k8s.io/drain': 'skip' } });
  const { writer, uid } = world;
  const machine = await writer.untilRuns();
  await writer.setPower(machine, false);
  const fault = { id: 'once', operation: 'deleteMachine', effect: { kind: 'hang' }, times: 1 } as const;
  await world.call('control/addFault', { cluster: uid, ...fault });
  await send('skipped', 'replace', { machine });
  await untilTrue('the deletion', async () => (await writer.read()).faults.length === 0);

  await writer.setPower(machine, true);
  expect(writingMachines(await writer.read())).not.toContain(machine);
});

test('a removal that finds the host off before any fence writes that proof into the history', async () => {
  await using world = await startCluster('early');
  const machine = await world.writer.untilRuns();
  await world.writer.setPower(machine, false);
  const { operationId } = await send('early', 'replace', { machine });
  await untilEnded('early', operationId);
  // The workflow shows an operation's end before it has written that into the journal.
  const read = async (): Promise<string> => JSON.stringify(await world.records.readJournal(world.uid));
  await untilTrue("the journal's entry", async () => (await read()).includes('RemoveMachine'));
  expect(await read()).toContain('fence: its host is off or deleted');
});

/** Cuts off a Machine without a power command, checks that an operation waits for its fence, vouches, and returns the ended operation. */
async function operateBesideFence(
  world: Awaited<ReturnType<typeof startCluster>>,
  operate: (machine: string) => Promise<{ readonly operationId: string }>,
): Promise<Operation> {
  const [{ writer }, { name }] = [world, world.created.identity];
  const machine = await writer.untilRuns();
  await writer.removePowerCommand(machine);
  await writer.setCutOff(machine, true);
  const { operationId } = await operate(machine);
  await Promise.race([world.untilActivity(machine, 'awaitFence'), writer.untilRuns(machine)]);
  await world.expectHeld(machine);

  await world.noticeSilence();
  await world.untilWaiting();
  await writer.setPower(machine, false);
  await send(name, 'vouch', { machine });
  const ended = await untilEnded(name, operationId);
  await writer.untilRuns(machine);
  expect(await writer.nodeOf(machine)).toBeUndefined();
  expect((await writer.read()).overlaps).toBeUndefined();
  return operationOf(ended);
}

test('a removal waits for the fence of a silent host', async () => {
  await using world = await startCluster('removed');
  const ended = await operateBesideFence(world, (machine) => send('removed', 'replace', { machine }));
  expect(ended).toMatchObject({ verb: 'replace', phase: 'Succeeded' });
});

test("a recovery keeps a lost control plane's Node until its host is fenced", async () => {
  const cluster = 'recovered';
  await using world = await startCluster(cluster, { controlPlanes: 3, workers: 0 });
  await ask(workflowTypes.backup, { cluster, origin: 'manual', actor: 'tester' });
  const checked = await ask('checkBackup', { cluster, uid: world.uid });
  const { etcdRevision: _revision, bytes: _bytes, ...backup } = checked;
  const ended = await operateBesideFence(world, async () =>
    send(cluster, 'recover', { backup, survey: await ask('surveyRecovery', { ...world.created, backup: checked }) }),
  );
  expect(ended).toMatchObject({ verb: 'recover', phase: 'Succeeded' });
});
