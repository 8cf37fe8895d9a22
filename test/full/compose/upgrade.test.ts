import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Connection } from '@temporalio/client';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { removeInstallation } from '../../e2e/harness/docker.ts';
import { findFreePorts } from '../../e2e/harness/free-ports.ts';
import { createInstallation, type Installation } from '../../e2e/harness/installation.ts';
import { writeManifest } from '../../e2e/harness/manifest.ts';
import { note } from '../../e2e/harness/note.ts';
import { cloneInto, imagesOf, makeStandIns, removeStandIns, type Shell } from './compose.ts';
import { composeFile, newestTemporal } from './programs.ts';

/**
 * Follows "Upgrades" of docs/production.md from the compose file of the last release, with the oldest Compose that the file allows. The
 * tests build on each other.
 */

const released = execFileSync('git', ['show', '244a7d0f:docker-compose.yml'], { cwd: import.meta.dirname, encoding: 'utf8' });
const oldestCompose = `${/Docker Compose (\d+\.\d+)/.exec(composeFile)?.[1]}.0`;
const between = ['1.30.10', '1.31.7'];
const newestPostgres = 'postgres:18.6';

const ports = await findFreePorts(6);
const address = `127.0.0.1:${ports[0]}`;
const cluster = `upgrade-${ports[0]}`;
let installation: Installation;
let sh: Shell;
let storeId: string | undefined;
const at = (path: string): string => join(installation.home.root, path);
/** Leaves out the Web UI, which has no data, and would need a build of each version. */
const withoutUi = (text: string): string => text.replace(/^ {2}(temporal-ui|web-ui-gate):\n( {4}.*\n)+/gm, '');
const use = (text: string): void => writeFileSync(at('clone/docker-compose.yml'), withoutUi(text));

beforeAll(async () => {
  const steps = between.flatMap((version) => ['server', 'admin-tools'].map((name) => `temporalio/${name}:${version}`));
  await makeStandIns([...[released, composeFile].map(withoutUi).flatMap(imagesOf), ...steps, newestPostgres]);
  installation = await createInstallation('compose-upgrade');
  Object.assign(installation.env, { TEMPORAL_ADDRESS: address, TEMPORAL_NAMESPACE: 'slipway' });
  const names = ['TEMPORAL', 'POSTGRES', 'METRICS', 'SECOND_METRICS', 'TEMPORAL_METRICS'];
  const env = {
    ...installation.env,
    ...Object.fromEntries(names.map((name, index) => [`SLIPWAY_${name}_PORT`, `${ports[index]}`])),
    COMPOSE_PROJECT_NAME: cluster,
    SLIPWAY_OPEN: '',
    SLIPWAY_TEMPORAL_UPGRADE_SECONDS: '30',
  };
  sh = await cloneInto(at(''), env, oldestCompose);
});
afterEach(async ({ task }) => {
  if (task.result?.state === 'fail') note(await sh('docker compose ps --all; docker compose logs --tail 20 | cut -c1-400'));
});
afterAll(async () => {
  await sh('docker compose down --volumes --rmi local');
  if (storeId !== undefined) await removeInstallation(storeId);
  await installation.remove();
  await removeStandIns();
});

async function serverVersion(): Promise<string> {
  const connection = await Connection.connect({ address });
  try {
    return (await connection.workflowService.getSystemInfo({})).serverVersion;
  } finally {
    await connection.close();
  }
}

/** Checks what only Temporal keeps: the cluster's running workflow, its search attributes and its schedule. */
async function expectClusterManaged(): Promise<void> {
  expect(await installation.succeed(['get', 'clusters', '-o', 'name'])).toContain(cluster);
  expect(await installation.succeed(['backup', 'schedule', cluster])).toContain('0 3 * * *');
  await installation.succeed(['pause', 'cluster', cluster, '--reason', 'a check']);
  await installation.succeed(['resume', 'cluster', cluster]);
}

test('the released compose file, with Temporal 1.29.1, runs a cluster', async () => {
  use(released);
  await sh(/^# {3}(\(umask.*)$/m.exec(released)?.[1] ?? 'false');
  await sh('docker compose up --detach --wait');
  storeId = /worker ready: .*store ([\w-]+)/.exec(await sh('docker compose logs worker'))?.[1];
  expect(await serverVersion()).toBe('1.29.1');
  await installation.succeed(['apply', '--yes', '-f', await writeManifest(installation, { cluster, controlPlanes: 1, workers: 0 })]);
  await installation.succeed(['backup', 'schedule', cluster, '--cron', '0 3 * * *']);
  await expectClusterManaged();
});

test("docker compose up with today's file refuses to skip versions of Temporal, and names the script that upgrades", async () => {
  use(composeFile);
  await expect(sh('docker compose up --detach --wait')).rejects.toThrow('temporal-upgrade-check');
  expect(await sh('docker compose logs temporal-upgrade-check')).toContain('run deploy/start.sh');
});

test("the manual's command upgrades Temporal one minor version at a time", async () => {
  const command = /then `(docker compose build[^`]+)`/.exec(readFileSync(at('clone/docs/production.md'), 'utf8'))?.[1] ?? 'false';
  const seen = new Set<string>();
  const watch = setInterval(() => void serverVersion().then((version) => seen.add(version), String), 2_000);
  await sh(command).finally(() => clearInterval(watch));
  expect([...seen]).toEqual(between);
});

test('that command has closed the installation with its histories', async () => {
  expect(await installation.run(['get', 'clusters'])).toMatchObject({ code: 20, stdout: '' });
  await sh('docker compose exec -T worker node dist/cli/bin.mjs user add anna > ../anna.toml');
  installation.env['TEMPORAL_CONFIG_FILE'] = at('anna.toml');
  expect(await installation.run(['status'])).toMatchObject({
    stdout: expect.stringContaining(newestTemporal),
    stderr: expect.not.stringContaining('is open'),
  });
  await expectClusterManaged();
});

test('a backup and a restore move the installation to the newest major version of PostgreSQL', async () => {
  await sh('deploy/backup.sh "$1"', at('saved'));
  use(composeFile.replace(/postgres:[\d.]+/, newestPostgres));
  await sh('docker compose down --volumes && deploy/restore.sh "$1"', at('saved'));
  expect(await sh('docker compose exec -T postgresql cat /var/lib/postgresql/data/PG_VERSION')).toBe('18\n');
  await expectClusterManaged();
});
