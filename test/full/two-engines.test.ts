import { copyFile, mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { z } from 'zod';
import { localHome } from '../../client/local/home.ts';
import { haproxyImage, nodeImage, versions } from '../../api/versions.mjs';
import { startCli, type CliResult } from '../e2e/harness/cli.ts';
import { docker, removeInstallation } from '../e2e/harness/docker.ts';
import { createInstallation, type Installation } from '../e2e/harness/installation.ts';
import { getNodes, isReady, kubectlFor } from '../e2e/harness/kubectl.ts';
import { killProcess, killRecorded, reachTemporal, requireProcess } from '../e2e/harness/local-processes.ts';
import { note } from '../e2e/harness/note.ts';
import { getMachines } from '../e2e/harness/views.ts';
import { startPostgres } from '../integration/store/postgres-server.ts';
import { startTestHosts } from './hosts/test-hosts.ts';
import { startSecondEngine, type SecondEngine } from './second-engine.ts';

const cleanUp = new AsyncDisposableStack();
let first: Installation;
let engine: SecondEngine;
/** Environment variables for Slipway on the second host. */
let settings: NodeJS.ProcessEnv;

beforeAll(async () => {
  const postgres = cleanUp.adopt(await startPostgres(), ({ remove }) => remove());
  const store = await postgres.newPlace();
  first = cleanUp.adopt(await createInstallation('engines'), ({ remove }) => remove());
  const at = (name: string): string => join(first.home.root, name);
  await Promise.all(['shared', 'second'].map((name) => mkdir(at(name))));
  Object.assign(first.env, { SLIPWAY_STORE: store, SLIPWAY_BACKUPS: at('shared'), SLIPWAY_HOST: 'a' });
  await first.up();
  const { address } = requireProcess(first.home, 'temporal');
  const ports = [address.split(':')[1], new URL(store).port].map(Number);
  engine = await startSecondEngine({ images: [haproxyImage, nodeImage(versions.kubernetes)], ports });
  cleanUp.defer(engine.remove);
  await copyFile(at('keys/store.json'), at('second/key.json'));
  settings = {
    ...first.env,
    SLIPWAY_HOME: at('second'),
    SLIPWAY_HOST: 'b',
    SLIPWAY_STORE_KEY_FILE: at('second/key.json'),
    ...reachTemporal(first.home),
    DOCKER_HOST: engine.address,
  };
  const schema = new URL(store).searchParams.get('options')?.split('=')[1];
  const [identity] = await postgres.query(
    `select convert_from(value, 'UTF8')::json->>'id' as id from ${schema}.slipway_values where key = 'store.json'`,
  );
  cleanUp.defer(async () => {
    await Promise.all([first.home, localHome(settings)].map(killRecorded));
    await removeInstallation(z.object({ id: z.string() }).parse(identity).id);
  });
});
afterAll(() => cleanUp.disposeAsync());

const onA = (line: string) => told(first.run(line.split(' ')));
const onB = (line: string, more: NodeJS.ProcessEnv = {}, enter = engine.enter) =>
  told(startCli({ ...settings, ...more }, line.split(' '), { enter }).ended);
const saying = (code: number, text: string | RegExp) => ({ code, text: expect.stringMatching(text) });
const succeeds = { code: 0, text: expect.any(String) };

async function told(running: Promise<CliResult>): Promise<{ readonly code: number; readonly text: string }> {
  const { args, code, stdout, stderr } = await running;
  note(`slipway ${args.join(' ')}: exit code ${code}`);
  return { code, text: stdout + stderr };
}

async function countContainers(cluster: string): Promise<readonly number[]> {
  const lists = await Promise.all([docker, engine.docker].map((each) => each.listContainers({ all: true, filters: { name: [cluster] } })));
  return lists.map(({ length }) => length);
}

test('a second provider host (a computer with its own Docker engine and Temporal worker) can join only with an unused name and the same backup destination', async () => {
  expect(await onB('up', { SLIPWAY_HOST: 'a' })).toEqual(saying(22, /provider host a has the Docker engine .* is second\//));
  expect(await onB('up', { SLIPWAY_BACKUPS: '' })).toEqual(saying(22, /provider host a keeps backups in .*shared, and does not see/));
  expect(await onB('up')).toEqual(saying(0, 'provider host b, one of a, b'));
  expect(await onA('status')).toEqual(saying(0, /host\/a +yes[^]*host\/b +yes/));
});

test("two provider hosts (computers that run Slipway's worker) can manage each other's clusters, and if one is offline only its own clusters wait", async () => {
  const [one, two, copy] = [first.clusterName('one'), first.clusterName('two'), first.clusterName('copy')];
  const alone = '--worker-machine-count 0';
  expect(await onA(`create cluster ${one} ${alone} --host c`)).toEqual(saying(12, 'there is no provider host c, only a, b'));
  expect(await onB(`create cluster ${one} ${alone} --host a`)).toEqual(saying(0, 'will run on provider host a'));
  expect(await onA(`create cluster ${two} ${alone}`)).toEqual(saying(0, 'will run on provider host b, which has the fewest clusters'));
  expect(await onA(`create cluster ${two} ${alone} --host a`)).toEqual(saying(12, 'is on provider host b, and cannot move to a'));
  expect([await countContainers(one), await countContainers(two)]).toEqual([
    [2, 0],
    [0, 2],
  ]);
  for (const on of [onA, onB]) {
    expect(await on('get clusters -o wide')).toEqual(saying(0, new RegExp(`${one} .* a\\n${two} .* b\\n`)));
    for (const cluster of [one, two]) {
      const [machine] = await getMachines(first, cluster);
      expect(await on(`describe cluster ${cluster}`)).toEqual(saying(0, new RegExp(`Cluster/${cluster} +Available: True`)));
      expect(await on(`logs ${machine?.name} --lines 3`)).toEqual(saying(0, 'kubelet'));
    }
  }
  expect(await onA(`backup create ${two}`)).toEqual(succeeds);
  expect(await onA(`recover cluster/${copy} --from cluster/${two} --yes`)).toEqual(saying(12, 'still answers'));

  expect(await onA(`scale md/${two}-md-0 --replicas 1 --detach`)).toEqual(succeeds);
  await killProcess(requireProcess(localHome(settings), 'worker'));
  const watching = first.start(['watch', 'cluster', two]);
  expect(await onB(`scale md/${one}-md-0 --replicas 1`)).toEqual(succeeds);
  expect((await getNodes(await kubectlFor(first, one))).map(isReady)).toEqual([true, true]);
  expect(await onA(`describe cluster ${two}`)).toEqual(saying(0, 'provider host b is away'));
  expect(await onA(`scale md/${two}-md-0 --replicas 2`)).toEqual(saying(21, 'provider host b is away'));
  expect(await onA('status')).toEqual(saying(1, /host\/b +no +1 Docker cluster; away/));
  // Host "a" can verify a backup taken by host "b" even while "b" is offline, because the backup key is in their shared store.
  expect(await onA(`backup verify cluster/${two}`)).toEqual(succeeds);
  await expect.poll(watching.story).toContain('waits: provider host b is away');

  expect(await onB('up')).toEqual(succeeds);
  expect(await told(watching.ended)).toEqual(succeeds);
  expect([await countContainers(one), await countContainers(two)]).toEqual([
    [3, 0],
    [0, 3],
  ]);
  expect([await onB(`delete cluster ${one} --yes`), await onA(`delete cluster ${two} --yes`)]).toEqual([succeeds, succeeds]);
  expect([await countContainers(one), await countContainers(two)]).toEqual([
    [0, 0],
    [0, 0],
  ]);
});

test('if the Temporal worker that began creating a cluster on SSH hosts is offline, a worker on another computer finishes the create', async () => {
  const lent = await startTestHosts({ count: 1, label: 'engines' });
  onTestFinished(lent.remove);
  const [cluster, keyFile, file] = [first.clusterName('ssh'), join(first.home.root, 'owner-key'), join(first.home.root, 'file')];
  await killRecorded(localHome(settings));
  await writeFile(keyFile, lent.key.privateKey, { mode: 0o600 });
  await writeFile(file, `address,user,key file\n${lent.hosts[0]?.address},${lent.user},${keyFile}\n`);
  expect(await onA(`host import -f ${file} --trust-on-first-use`)).toEqual(succeeds);
  await writeFile(
    file,
    await first.succeed(['generate', 'cluster', '--long', cluster, '--infrastructure', 'ssh', '--worker-machine-count', '0']),
  );
  expect(await onA(`apply -f ${file} --yes --detach`)).toEqual(succeeds);
  await killProcess(requireProcess(first.home, 'worker'));

  // Starts the Temporal worker of host "b" in the test's own network namespace, because only there can it reach the SSH host.
  expect(await onB('up', {}, [])).toEqual(succeeds);
  expect(await onA(`watch cluster ${cluster}`)).toEqual(succeeds);
  expect((await getNodes(await kubectlFor(first, cluster))).map(isReady)).toEqual([true]);
  expect(await onA(`delete cluster ${cluster} --yes`)).toEqual(succeeds);
});
