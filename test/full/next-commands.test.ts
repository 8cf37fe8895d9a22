import { join } from 'node:path';
import { expect, test } from 'vitest';
import { z } from 'zod';
import { createSimulatorClient } from '../../activities/simulator/client.ts';
import { untilTrue } from '../e2e/harness/until.ts';
import { useInstallation } from '../e2e/harness/use-installation.ts';
import { getCluster, getMachines } from '../e2e/harness/views.ts';

/** Runs the commands that errors suggest, on one simulated cluster. Each test continues where the one before it has ended. */

const installed = useInstallation('next');
const example = join(import.meta.dirname, '../../examples/in-memory.yaml');
const pool = 'machinedeployment/in-memory-md-0';

/**
 * Runs a command that fails, and returns the commands that it suggests. Leaves out those with a placeholder or a
 * condition.
 */
async function suggestedBy(line: string): Promise<readonly string[]> {
  const { code, stderr } = await installed().run(line.split(' '));
  expect(code).not.toBe(0);
  const found = stderr.matchAll(/(?:^ {2}next: +|^ {13}|Run: )(?:npx slipway|slipway|node \S+) (.*?)(?: {3}\(.*)?$/gm);
  return [...found].map(([, command = '']) => command).filter((command) => !/[A-Z]{3}/.test(command));
}

async function succeed(command: string): Promise<string> {
  const words = command.match(/"[^"]*"|\S+/g) ?? [];
  return installed().succeed(words.map((word) => word.replaceAll('"', '')));
}

async function holdDrains(held: boolean): Promise<void> {
  const client = createSimulatorClient({ accessFile: join(installed().home.run, 'simulator-access.json') });
  const { uid } = await getCluster(installed(), 'in-memory');
  const [names, labels] = [{ namespace: 'shop', name: 'web' }, { app: 'web' }];
  const objects = [
    { kind: 'Deployment', ...names, replicas: 9, labels, emptyDir: false, graceSeconds: 1 } as const,
    { kind: 'PodDisruptionBudget', ...names, selector: labels, maxUnavailable: held ? 0 : 9 } as const,
  ];
  await client.call('apply', { cluster: uid, objects }, { signal: AbortSignal.timeout(60_000), answer: z.unknown() });
  client.close();
}

test('without a backup, a recovery does not suggest listing backups', async () => {
  await installed().succeed(['apply', '--yes', '-f', example]);
  expect(await suggestedBy('recover cluster/in-memory --yes')).toEqual([]);
  expect(await suggestedBy('recover cluster/copy --from cluster/in-memory --yes')).toEqual([]);
});

test.each([
  'describe cluster nope',
  'describe machine nope --cluster in-memory',
  'get machine nope',
  'history cluster nope',
  'history cluster in-memory --operation nope',
  'cancel in-memory-scale-99',
  'cancel in-memory-create-1',
  'scale machinedeployment/nope --replicas 1 --yes',
  'rollout history cluster/in-memory --revision 99',
  'rollout undo cluster/in-memory --yes',
  `rollout resume ${pool}`,
  'breakfix resolve nope --reason mended',
  'resume cluster in-memory',
  'resume cluster in-memory --retry',
  'resume cluster in-memory --skip --machine nope',
  'backup verify cluster/nope',
  'backup verify cluster/in-memory',
  'backup schedule cluster/in-memory --pause',
  'recover cluster/in-memory --backup 20261121-144055-x7k2p9 --yes',
])('the commands succeed that are suggested after: %s', async (line) => {
  const commands = await suggestedBy(line);
  expect(commands).not.toEqual([]);
  for (const command of commands) await succeed(command);
});

test('the commands succeed that are suggested after a cancelled scale', async () => {
  await holdDrains(true);
  for (const [index, replicas] of [2, 1].entries()) {
    await succeed(`scale ${pool} --replicas ${replicas} --yes --detach`);
    await untilTrue('a drain', async () => (await getMachines(installed(), 'in-memory')).some(({ phase }) => phase === 'Deleting'));
    await succeed(`cancel ${(await getCluster(installed(), 'in-memory')).operation?.id}`);
    await holdDrains(false);
    const commands = await suggestedBy('rollout status cluster/in-memory');
    expect(commands).toEqual([`scale ${pool} --replicas ${replicas}`, 'resume cluster in-memory --abort']);
    await succeed(`${commands[index]} --yes`);
    await succeed('watch cluster in-memory');
    await holdDrains(true);
  }
});

test('a delete without a terminal suggests the command that deletes', async () => {
  const [command = ''] = await suggestedBy('delete cluster in-memory');
  await succeed(command);
  expect(await succeed('get machines -o name')).toBe('');
});
