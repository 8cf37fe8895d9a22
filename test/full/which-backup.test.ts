import { join } from 'node:path';
import { expect, test } from 'vitest';
import { z } from 'zod';
import { createSimulatorClient } from '../../activities/simulator/client.ts';
import { useInstallation } from '../e2e/harness/use-installation.ts';
import { getCluster, getMachines } from '../e2e/harness/views.ts';
import { walkKills } from '../e2e/harness/walk-kills.ts';

/** Tests which backup `slipway recover` uses, on one simulated cluster. Each test continues where the one before it has ended. */

const installed = useInstallation('which-backup');
const cluster = 'in-memory';
const create = () => installed().succeed(['apply', '--yes', '-f', join(import.meta.dirname, '../../examples/in-memory.yaml')]);
let first = '';

async function recover(code: number, ...args: readonly string[]): Promise<string> {
  const result = await installed().run(['recover', cluster, '--yes', ...args]);
  expect(result).toMatchObject({ code });
  return result.stderr;
}

async function openSimulator() {
  const client = createSimulatorClient({ accessFile: join(installed().home.run, 'simulator-access.json') });
  const { uid } = await getCluster(installed(), cluster);
  const options = { signal: new AbortController().signal, answer: z.unknown() };
  return {
    write: (value: string) => client.call('control/write', { cluster: uid, key: 'k', value }, options),
    read: async () => JSON.stringify(await client.call('control/get', { cluster: uid, key: 'k' }, options)),
    switchOff: (machine: string) => client.call('control/setPower', { cluster: uid, machine, on: false }, options),
    [Symbol.dispose]: () => client.close(),
  };
}

test('a recovery can be taken back although the worker is killed, and a repeated one does not take it back by itself', async () => {
  await create();
  using simulator = await openSimulator();
  await simulator.write('early');
  first = (await installed().succeed(['backup', 'create', cluster])).trim();
  await simulator.write('late');
  let said = '';
  const kill = { type: 'takeSnapshot', place: 'after', signal: 'SIGKILL', afterMs: 0 } as const;
  expect(await walkKills(installed(), [kill], async () => (said = await recover(0)))).toHaveLength(1);
  expect(await recover(0)).toContain(`backup ${first} is intact`);
  expect(await simulator.read()).toContain('early');
  const [, back = ''] = /to take this recovery back: slipway (.*)/.exec(said) ?? [];
  await installed().succeed([...back.split(' '), '--yes']);
  expect(await simulator.read()).toContain('late');
});

test("without a majority, a recovery restores the survivor's newer data, from one snapshot", async () => {
  using simulator = await openSimulator();
  await simulator.write('last');
  await installed().succeed(['pause', 'cluster', cluster]);
  const controlPlanes = (await getMachines(installed(), cluster)).filter(({ role }) => role === 'control-plane');
  for (const { name } of controlPlanes.slice(1)) await simulator.switchOff(name);
  expect(await recover(0)).toContain('etcd had no majority');
  expect(await simulator.read()).toContain('last');
  expect(await installed().succeed(['backup', 'list', cluster])).toMatch(/NOTE\n.*from a survivor\n(.*before a recovery\n){3}.*complete/);
});

test('backups of an earlier cluster with the same name are marked, and all advice names the backup', async () => {
  const installation = installed();
  const advice = `slipway recover cluster/NEW --from ${first}`;
  await installation.succeed(['delete', 'cluster', cluster, '--yes']);
  expect(await recover(12, '--backup', first)).toContain(advice);
  expect(await recover(2, '--from', first)).toContain(advice);
  await create();
  expect(await installation.succeed(['backup', 'list', cluster])).toMatch(new RegExp(`${first}.*of an earlier cluster`));
  expect((await installation.run(['backup', 'verify', cluster, first])).stderr).toContain(advice);
  expect(await recover(11)).toContain('is of an earlier cluster');
});
