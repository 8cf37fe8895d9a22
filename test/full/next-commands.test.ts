import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmod, mkdir, rm } from 'node:fs/promises';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { z } from 'zod';
import { createSimulatorClient } from '../../activities/simulator/client.ts';
import type { CliOptions } from '../e2e/harness/cli.ts';
import { findFreePorts } from '../e2e/harness/free-ports.ts';
import { createInstallation } from '../e2e/harness/installation.ts';
import { killProcess, requireProcess } from '../e2e/harness/local-processes.ts';
import { followSuggestions, paste, slipway, suggestionsOf, wordsOf } from '../e2e/harness/suggestions.ts';
import { until, untilTrue } from '../e2e/harness/until.ts';
import { useInstallation } from '../e2e/harness/use-installation.ts';
import { getCluster, getMachines } from '../e2e/harness/views.ts';

/** Runs the commands that errors suggest, on one simulated cluster. Each test continues where the one before it has ended. */

const installed = useInstallation('next');
const example = join(import.meta.dirname, '../../examples/in-memory.yaml');
const pool = 'machinedeployment/in-memory-md-0';

const suggestedBy = async (line: string) => suggestionsOf(await installed().run(wordsOf(line)));
const run = (line: string, options?: CliOptions) => installed().run(wordsOf(line), options);
const succeed = (line: string) => installed().succeed(wordsOf(line));
const follow = (line: string, options?: CliOptions) => followSuggestions(installed(), line, options);
const simulator = () => createSimulatorClient({ accessFile: join(installed().home.run, 'simulator-access.json') });
const anyAnswer = () => ({ signal: AbortSignal.timeout(60_000), answer: z.unknown() });
const untilDraining = () =>
  untilTrue('a drain', async () => (await getMachines(installed(), 'in-memory')).some(({ phase }) => phase === 'Deleting'));

async function holdDrains(held: boolean): Promise<void> {
  const client = simulator();
  const { uid } = await getCluster(installed(), 'in-memory');
  const [names, labels] = [{ namespace: 'shop', name: 'web' }, { app: 'web' }];
  const objects = [
    { kind: 'Deployment', ...names, replicas: 9, labels, emptyDir: false, graceSeconds: 1 } as const,
    { kind: 'PodDisruptionBudget', ...names, selector: labels, maxUnavailable: held ? 0 : 9 } as const,
  ];
  await client.call('apply', { cluster: uid, objects }, anyAnswer());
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
  'rollout undo cluster/in-memory --to-revision 99 --yes',
  'host describe nope',
  'host remove nope',
])('the commands that the CLI suggests after "%s" succeed', async (line) => {
  expect(await follow(line)).not.toEqual([]);
});

test('an invalid number of replicas is answered with the valid ones, and with no command', async () => {
  const result = await run('scale kubeadmcontrolplane/in-memory-control-plane --replicas 2 --yes');
  expect(result.stderr).toMatch(/use 1\b.*3/);
  expect(suggestionsOf(result)).toEqual([]);
});

test('slipway ssh to a simulated Machine fails, and suggests slipway describe machine instead', async () => {
  const [machine] = await getMachines(installed(), 'in-memory');
  expect(await follow(`ssh ${machine?.name}`)).toEqual([`describe machine ${machine?.name}`]);
});

test('the commands that the CLI suggests after a cancelled scale succeed', async () => {
  await holdDrains(true);
  for (const [index, replicas] of [2, 1].entries()) {
    await succeed(`scale ${pool} --replicas ${replicas} --yes --detach`);
    await untilDraining();
    await succeed(`cancel ${(await getCluster(installed(), 'in-memory')).operation?.id}`);
    await holdDrains(false);
    const commands = await suggestedBy('rollout status cluster/in-memory');
    expect(commands).toEqual([`scale ${pool} --replicas ${replicas}`, 'resume cluster in-memory --abort']);
    await succeed(`${commands[index]} --yes`);
    await succeed('watch cluster in-memory');
    await holdDrains(true);
  }
});

test.each([
  ['its --timeout', '--timeout 1s'],
  ['Ctrl-C', ''],
])('a CLI command that stops waiting for its operation because of %s suggests how to watch or cancel the operation', async (_how, flag) => {
  const cli = installed().start(wordsOf(`scale ${pool} --replicas 1 --yes ${flag}`));
  await untilDraining();
  if (flag === '') cli.kill('SIGINT');
  const [watch = '', cancel = ''] = suggestionsOf(await cli.ended);
  expect(await follow('rollout status cluster/in-memory --timeout 1s')).toEqual(['describe cluster in-memory']);
  const watching = installed().start(wordsOf(watch));
  await untilTrue('the watch to show the drain', () => watching.story().includes('drain'));
  await succeed(cancel);
  expect(suggestionsOf(await watching.ended)).toContain('resume cluster in-memory --abort');
  await succeed('resume cluster in-memory --abort --yes');
});

test('a command whose operation is superseded suggests watching the newer operation', async () => {
  const first = installed().run(wordsOf(`scale ${pool} --replicas 1 --yes`));
  await untilDraining();
  await succeed(`scale ${pool} --replicas 2 --yes --detach`);
  const commands = suggestionsOf(await first);
  await holdDrains(false);
  expect(commands).toEqual(['watch cluster in-memory']);
  await succeed(commands.join());
});

test.each(['--retry', '--abort'])('a Blocked operation suggests slipway resume with %s, and that command succeeds', async (flag) => {
  const [client, { uid: cluster }] = [simulator(), await getCluster(installed(), 'in-memory')];
  const fault = { cluster, id: 'join', operation: 'kubeadm/discovery', effect: { kind: 'fail' }, times: 'always' } as const;
  await client.call('control/addFault', fault, anyAnswer());
  const commands = await suggestedBy(`scale ${pool} --replicas ${flag === '--retry' ? 3 : 4} --yes`);
  expect(await suggestedBy('rollout status cluster/in-memory')).toEqual(commands);
  for (const view of ['describe', 'history']) expect(await succeed(`${view} cluster in-memory`)).toMatch(/^Waiting: [^]*Next: .*--retry/m);
  await client.call('control/clearFaults', { cluster }, anyAnswer());
  client.close();
  expect(commands).toEqual(['describe cluster in-memory', 'resume cluster in-memory --retry', 'resume cluster in-memory --abort']);
  await succeed('describe cluster in-memory');
  await succeed(`resume cluster in-memory ${flag} --yes`);
});

test('a recovery that is refused suggests commands that succeed', async () => {
  await succeed('backup create cluster/in-memory');
  const [inPlace] = await suggestedBy('recover cluster/in-memory --from cluster/in-memory');
  await succeed(`${inPlace} --yes`);
  await succeed('recover cluster/copy --from cluster/in-memory --allow-clone --yes');
  expect(await follow('recover cluster/in-memory --from cluster/copy --yes')).toEqual(['describe cluster in-memory']);
  await succeed('backup create cluster/copy');
  await succeed('delete cluster copy --yes');
  const { stderr } = await installed().run(wordsOf('recover cluster/copy --yes'));
  const [advice = ''] = /recover cluster\/NEW --from \d\S+/.exec(stderr) ?? [];
  await succeed(`${advice.replace('NEW', 'second')} --yes`);
  await succeed('delete cluster second --yes');
});

test('the commands that the CLI suggests schedule backups and export the backup key', async () => {
  await succeed('backup schedule cluster/in-memory --remove');
  await paste(installed(), await run('backup schedule cluster/in-memory'), slipway('backup schedule cluster/in-memory --cron'));
  await succeed('backup schedule cluster/in-memory --remove');
  await paste(installed(), await run('backup create cluster/in-memory'), slipway('backup key export'));
  expect(await succeed('describe cluster in-memory')).not.toContain('never exported');
});

test('the commands that slipway describe suggests end a pause, and recover a cluster that has lost its etcd quorum', async () => {
  await succeed('pause cluster in-memory');
  const [client, { uid: cluster }] = [simulator(), await getCluster(installed(), 'in-memory')];
  const controlPlanes = (await getMachines(installed(), 'in-memory')).filter(({ role }) => role === 'control-plane');
  for (const { name } of controlPlanes.slice(1)) await client.call('control/setPower', { cluster, machine: name, on: false }, anyAnswer());
  client.close();
  const described = await until('the advice to recover', async () => {
    const result = await run('describe cluster in-memory');
    return result.stdout.includes('recover cluster/') ? result : undefined;
  });
  const recover = /recover cluster\/\S+/.exec(described.stdout)?.[0];
  await succeed(`${recover} --yes --detach`);
  await paste(installed(), await run('describe cluster in-memory'), slipway('resume cluster in-memory'));
  await succeed('watch cluster in-memory');
  expect((await getCluster(installed(), 'in-memory')).operation).toMatchObject({ verb: 'recover', phase: 'Succeeded' });
});

test.each([
  ['store', 0o777, /chmod go-w \S+/],
  ['keys/store.json', 0o644, /chmod 600 \S+/],
])(
  "if %j in Slipway's home folder has unsafe permissions, the Temporal worker starts after the chmod that the error suggests",
  async (path, mode, command) => {
    await killProcess(requireProcess(installed().home, 'worker'));
    await chmod(join(installed().home.root, path), mode);
    await paste(installed(), await run('up'), command);
    expect(await run('up')).toMatchObject({ code: 0 });
  },
);

test("the kill command that the CLI suggests frees Temporal's port from a process whose working directory was deleted", async () => {
  const [, port] = requireProcess(installed().home, 'temporal').address.split(':');
  await succeed('down');
  const cwd = join(installed().home.root, 'gone');
  await mkdir(cwd);
  const holder = spawn(process.execPath, ['-e', `net.createServer().listen(${port}, '127.0.0.1', () => console.log())`], { cwd });
  onTestFinished(() => void holder.kill());
  await once(holder.stdout, 'data');
  await rm(cwd, { recursive: true });
  const ended = once(holder, 'exit');
  await paste(installed(), await run('up'), new RegExp(`kill ${holder.pid}(?= )`));
  await ended;
  expect(await run('up')).toMatchObject({ code: 0 });
});

test.each(['worker', 'temporal'] as const)(
  'if the process "%s" has ended, the commands that the CLI suggests start it again',
  async (name) => {
    await killProcess(requireProcess(installed().home, name));
    expect((await follow('backup list cluster/in-memory'))[0]).toBe('up');
    await succeed('backup list cluster/in-memory');
  },
);

test('if a port is in use, Slipway starts with the other port that the error suggests', async () => {
  const [, port] = requireProcess(installed().home, 'temporal').address.split(':');
  await succeed('down');
  const holder = createServer().listen(Number(port), '127.0.0.1');
  onTestFinished(() => void holder.close());
  await once(holder, 'listening');
  expect(await follow('up')).toEqual([expect.stringMatching(/^up --port \d+$/)]);
});

test('slipway delete without a terminal for the confirmation fails, and suggests a command that deletes the cluster', async () => {
  const [command = ''] = await suggestedBy('delete cluster in-memory');
  await succeed(command);
  expect(await succeed('get machines -o name')).toBe('');
});

test('the command that slipway status suggests restarts a simulator that has ended', async () => {
  await killProcess(requireProcess(installed().home, 'simulator'));
  await paste(installed(), await run('status'), slipway('up --simulator'));
  expect(await succeed('status')).toMatch(/^simulator +yes/m);
});

test('the commands that the CLI suggests replace a Temporal worker that uses another store', async () => {
  const env = { SLIPWAY_STORE: join(installed().home.root, 'other-store') };
  expect(await follow(`store copy --to ${env.SLIPWAY_STORE}`)).toEqual(['down']);
  await succeed(`store copy --to ${env.SLIPWAY_STORE}`);
  await succeed('up');
  expect(await follow('up', { env })).toEqual(['down', 'up']);
});

test("a Temporal worker with a new store starts once the command that the error suggests has generated the store's encryption key", async () => {
  const fresh = await createInstallation('next-key');
  onTestFinished(() => fresh.remove());
  const env = { SLIPWAY_STORE_KEY_FILE: join(fresh.home.root, 'FILE') };
  const [port, uiPort] = await findFreePorts(2);
  const refused = await fresh.run(wordsOf(`up --port ${port} --ui-port ${uiPort}`), { env });
  await paste(fresh, refused, slipway('store key generate'));
  expect(await fresh.run(['up'], { env })).toMatchObject({ code: 0 });
});
