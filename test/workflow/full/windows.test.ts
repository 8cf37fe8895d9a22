import { expect, test } from 'vitest';
import { namesOf, poolOf } from '../cluster-fixture.ts';
import { simulatedDesired } from '../simulated-world.ts';
import { useClusters } from '../use-clusters.ts';
import { openingIn, waitsForWindow } from '../windows-fixture.ts';

const { handleOf, startSimulation, send, until, untilEnded } = useClusters();

// Takes up to two minutes, because windows open on the minute.
test('a single timer starts a rollout when its window opens', async () => {
  await using world = await startSimulation();
  const created = await world.create(openingIn(2, simulatedDesired('timed', 1, 1)));
  const { operationId } = await send('timed', 'restart', { owner: poolOf('timed') });
  const { holdUps: [{ since = 0, until: opensAt = 0 } = {}] = [] } = await until('timed', waitsForWindow);
  const done = await untilEnded('timed', operationId);
  expect(namesOf(done, 'worker')).not.toEqual(namesOf(created, 'worker'));
  expect(done.machines.at(-1)?.createdAt).toBeGreaterThanOrEqual(opensAt);
  const { events } = await handleOf('timed').fetchHistory();
  const timers = (events ?? []).filter(({ timerFiredEventAttributes: fired, eventTime }) => {
    const firedAt = Number(eventTime?.seconds) * 1000;
    return Boolean(fired) && firedAt > since && firedAt < opensAt;
  });
  expect(timers).toEqual([]);
});
