import { expect, test } from 'vitest';
import { commandUpdate } from '../../workflows/contracts/messages.ts';
import { deliverTo, operationEnded, poolOf, refusedAs } from './cluster-fixture.ts';
import { sessionOf } from './temporal.ts';
import { useClusters } from './use-clusters.ts';
import { sendCommand } from '../../client/change/send-command.ts';

const { env, startWithCluster, until, untilEnded, handleOf } = useClusters();

/** Starts workers and a cluster whose workflow continues as new after every message. */
const restless = (name: string) => startWithCluster(name, 1, 1, { continueAsNewEveryPass: true });

test('commands sent between two runs of a workflow are carried out exactly once', async () => {
  await using _world = await restless('restless');
  const pauses = Array.from({ length: 16 }, (_, index) => ({ paused: index % 2 === 0, actor: `caller-${index}` }));
  for (const command of pauses) {
    const { result } = await sendCommand(sessionOf(env()), { cluster: 'restless', command: 'pause', request: command });
    expect(result).toBe(command.paused ? 'started' : 'resumed');
  }
  const scales = Array.from({ length: 12 }, (_, index) => ({ owner: poolOf('restless'), replicas: (index % 3) + 1, actor: 'tester' }));
  await Promise.all(scales.map((command) => sendCommand(sessionOf(env()), { cluster: 'restless', command: 'scale', request: command })));
  const { operations } = await untilEnded('restless');
  expect(new Set(operations.map(({ id }) => id)).size).toBe(operations.length);
});

test('a command that is sent again after continue-as-new gets its original answer, instead of a refusal caused by its first execution', async () => {
  await using _world = await restless('again');
  const before = await untilEnded('again');
  const handle = handleOf('again');
  const restart = (updateId: string) =>
    deliverTo(handle, () =>
      handle.executeUpdate(commandUpdate('restart'), {
        args: [{ owner: poolOf('again'), actor: 'tester', seenRevision: before.revision }],
        updateId,
      }),
    );
  const first = await restart('once');
  const runOf = async () => (await handle.describe()).runId;
  const run = await runOf();
  const after = await until('again', (state) => operationEnded(state) && state.operationCount > before.operationCount);
  await expect.poll(runOf).not.toBe(run);

  expect(await restart('once')).toEqual(first);
  expect((await untilEnded('again')).operationCount).toBe(after.operationCount);
  await expect(restart('another')).rejects.toMatchObject(refusedAs('Conflict'));
});
