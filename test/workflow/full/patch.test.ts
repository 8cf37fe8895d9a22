import { expect, test } from 'vitest';
import { controlTaskQueue, workflowTypes } from '../../../workflows/contracts/contracts.ts';
import { clusterWorkflowId } from '../../../workflows/contracts/messages.ts';
import { namesOf, operationOf } from '../cluster-fixture.ts';
import { createTwoWorkers } from '../patch-fixture.ts';
import { simulatedDesired } from '../simulated-world.ts';
import { useClusters } from '../use-clusters.ts';

const { env, ask, handleOf, startSimulation, send, until, untilEnded } = useClusters();

const app = { app: 'web' };
const web = { kind: 'Deployment', namespace: 'default', name: 'web', replicas: 4, labels: app, emptyDir: false, graceSeconds: 1 } as const;
const budget = { kind: 'PodDisruptionBudget', namespace: 'default', name: 'web', selector: app, maxUnavailable: 0 } as const;

test('cancelling an OS patch during the drain uncordons the Node, and a patch completes even if a Machine dies in its reboot and is replaced', async () => {
  await using world = await startSimulation();
  const name = 'sim-patch-ends';
  const { uid, first, cordoned, updates } = await createTwoWorkers(world, name, 1);
  await world.call('apply', { cluster: uid, objects: [web, budget] });
  const { operationId } = await send(name, 'patch', {});
  await expect.poll(cordoned).toEqual([first]);
  await send(name, 'cancel', { operationId });
  expect(operationOf(await untilEnded(name)).phase).toBe('Cancelled');
  expect(await cordoned()).toEqual([]);
  expect(new Set(await updates())).toEqual(new Set(['pending']));

  await world.call('apply', { cluster: uid, objects: [{ ...budget, maxUnavailable: 4 }] });
  await world.hang(uid, 'restartMachine');
  const { operationId: second } = await send(name, 'patch', {});
  await expect.poll(updates).toContain('installed');
  await world.power(uid, first, false);
  const away = await world.lookUntil(name, ({ remediations }) => remediations !== undefined);
  expect(away.remediations).toMatchObject([{ machine: first, tried: [{ action: 'restart' }] }]);

  await world.heal(uid);
  await send(name, 'replace', { machine: first });
  const done = await untilEnded(name);
  expect(done.operations.find(({ id }) => id === second)?.phase).toBe('Succeeded');
  expect(namesOf(done, 'worker')).not.toContain(first);
  expect((await updates()).toSorted()).toEqual(['in effect', 'in effect', 'pending']);
  expect(await cordoned()).toEqual([]);
});

test('an idle cluster starts an OS patch at the scheduled time', async () => {
  await using world = await startSimulation();
  const name = 'sim-patch-clock';
  const { updates } = await createTwoWorkers(world, name, 1);
  await send(name, 'schedulePatches', { schedule: { cron: '* * * * *', timeZone: 'Europe/Berlin' } });
  const { operations } = await until(name, (state) => state.operations[1]?.phase === 'Succeeded');
  expect(operations[1]).toMatchObject({ verb: 'patch', actor: 'slipway', reason: 'tester scheduled it: * * * * * (Europe/Berlin)' });
  expect(new Set(await updates())).toEqual(new Set(['in effect']));
});

const scheduleOf = (name: string) => env().client.schedule.getHandle(`cluster/${name}/patch-schedule`);
const hasSchedule = (name: string) =>
  scheduleOf(name)
    .describe()
    .then(
      () => true,
      () => false,
    );

test('Temporal has the patch schedule that the cluster has stored, and a run that comes a day late is skipped', async () => {
  await using world = await startSimulation();
  const name = 'sim-patch-times';
  const created = await world.create(simulatedDesired(name, 1, 0));
  await handleOf(name).terminate('its state gets a schedule');
  const missed = new Date(Date.now() - 10 * 60_000);
  const cron = `${missed.getUTCMinutes()} ${missed.getUTCHours()} * * *`;
  const [patchSchedule, missedAt] = [{ cron, actor: 'ada' }, missed.setUTCSeconds(0, 0)];
  await env().client.workflow.start(workflowTypes.cluster, {
    workflowId: clusterWorkflowId(name),
    taskQueue: controlTaskQueue,
    args: [{ name, state: { ...created, version: created.version + 1, patchSchedule } }],
  });
  await expect.poll(() => ask('showPatchSchedule', { cluster: name }).then((shown) => shown?.next[0])).toBe(missedAt + 24 * 3_600_000);
  await scheduleOf(name).backfill({ start: new Date(missedAt - 1000), end: new Date(missedAt) });
  const { operations } = await until(name, (state) => state.operations[1]?.phase === 'Succeeded');
  expect(operations[1]).toMatchObject({ verb: 'patch', actor: 'slipway', reason: `ada scheduled it: ${cron} (UTC)` });

  // A run that Temporal starts a day after its time reaches the cluster, which skips it.
  const dayBefore = missedAt - 24 * 3_600_000;
  await scheduleOf(name).backfill({ start: new Date(dayBefore - 1000), end: new Date(dayBefore) });
  const runs = async () => (await scheduleOf(name).describe()).info.recentActions;
  await expect.poll(runs).toHaveLength(2);
  await env()
    .client.workflow.getHandle((await runs())[1]?.action.workflow.workflowId ?? '')
    .result();

  // Summer time begins on the last Sunday of March, so Berlin has no 02:30 on one of these days each year.
  await send(name, 'schedulePatches', { schedule: { cron: '30-59/60 2 25-31 3 *', timeZone: 'Europe/Berlin' } });
  const { next = [] } = (await ask('showPatchSchedule', { cluster: name })) ?? {};
  expect(new Set(next.map((at) => new Date(at).toLocaleTimeString('de', { timeZone: 'Europe/Berlin' })))).toEqual(new Set(['02:30:00']));
  expect(next.map((at) => new Date(at).getUTCDay())).not.toContain(0);

  expect((await untilEnded(name)).operations).toHaveLength(2);

  await send(name, 'schedulePatches', {});
  await expect.poll(() => hasSchedule(name)).toBe(false);
  await send(name, 'schedulePatches', { schedule: { cron: '0 3 29 2 *' } });
  await expect.poll(() => hasSchedule(name)).toBe(true);
  await send(name, 'delete', { prepared: [] });
  await handleOf(name).result();
  expect(await hasSchedule(name)).toBe(false);
});
