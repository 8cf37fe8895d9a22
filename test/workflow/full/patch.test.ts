import { expect, test } from 'vitest';
import { namesOf, operationOf } from '../cluster-fixture.ts';
import { createTwoWorkers } from '../patch-fixture.ts';
import { useClusters } from '../use-clusters.ts';

const { startSimulation, send, until, untilEnded } = useClusters();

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
  const away = await world.lookUntil(name, ({ health }) => health?.lost.some((lost) => lost.name === first) === true);
  expect(away.remediations).toBeUndefined();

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
