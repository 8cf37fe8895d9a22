import { spawn } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Connection, WorkflowClient } from '@temporalio/client';
import { afterEach, beforeAll, expect, onTestFinished, test } from 'vitest';
import { z } from 'zod';
import { parsePayloadKeys, payloadConverter } from '../../../api/encrypted-payloads.ts';
import { createSealingKeyPair, unseal } from '../../../api/secrets/sealed-box.ts';
import { readersWorkflowId, readQuery, readWorkflowId } from '../../../workflows/contracts/reads.ts';
import { removeInstallation } from '../../e2e/harness/docker.ts';
import { expectSound } from '../../e2e/harness/expect-sound.ts';
import { findFreePorts } from '../../e2e/harness/free-ports.ts';
import { createInstallation, type Installation } from '../../e2e/harness/installation.ts';
import { writeManifest } from '../../e2e/harness/manifest.ts';
import { note } from '../../e2e/harness/note.ts';
import { until } from '../../e2e/harness/until.ts';
import { useBrowser } from '../../workflow/browser/use-browser.ts';
import { webUi } from '../../workflow/browser/web-ui.ts';
import { cloneInto, imagesOf, makeStandIns, removeStandIns, type Shell } from './compose.ts';
import { composeFile, installPrometheus } from './programs.ts';
import { loadClientConnectConfig } from '@temporalio/envconfig';
import { toolPath } from '../../../config/tool-paths.mjs';

/**
 * Starts the real docker-compose.yml in a fresh clone, following the instructions at the top of that file. The tests build on each other.
 */

const page = useBrowser();
const [temporal, ui, postgres, metrics, secondMetrics, temporalMetrics, prometheus, codec] = await findFreePorts(8);
const cluster = `compose-${temporal}`;
const namespace = 'slipway';
let installation: Installation;
let sh: Shell;
let storeId: string | undefined;
const at = (...path: readonly string[]): string => join(installation.home.root, ...path);

beforeAll(async () => {
  await makeStandIns(imagesOf(composeFile));
  await installPrometheus();
  installation = await createInstallation('compose');
  Object.assign(installation.env, {
    TEMPORAL_CONFIG_FILE: at('clone/temporal.toml'),
    SLIPWAY_PAYLOAD_KEYS_FILE: at('payload-keys'),
  });
  sh = await cloneInto(at(), {
    ...installation.env,
    COMPOSE_PROJECT_NAME: cluster,
    SLIPWAY_TEMPORAL_PORT: `${temporal}`,
    SLIPWAY_UI_PORT: `${ui}`,
    SLIPWAY_POSTGRES_PORT: `${postgres}`,
    SLIPWAY_METRICS_PORT: `${metrics}`,
    SLIPWAY_SECOND_METRICS_PORT: `${secondMetrics}`,
    SLIPWAY_TEMPORAL_METRICS_PORT: `${temporalMetrics}`,
    SLIPWAY_OPEN: '',
    USER: 'anna',
  });
  return async () => {
    await sh('docker compose down --volumes --rmi local');
    if (storeId !== undefined) await removeInstallation(storeId);
    await installation.remove();
    await removeStandIns();
  };
});
afterEach(async ({ task }) => {
  if (task.result?.state === 'fail') note(await sh('docker compose ps --all; docker compose logs --tail 20 | cut -c1-400'));
});

/** Checks the cluster's consistency. Copies the PostgreSQL store to a directory first, because the test harness reads only file stores. */
async function expectClusterSound(): Promise<void> {
  const copy = `rm -rf "$1/store" "$1/keys"; . ./.env; docker compose cp second-worker:/var/lib/slipway/keys "$1/keys"; echo "$SLIPWAY_STORE_PASSWORD"`;
  // Retries, because `slipway store copy` fails if a Temporal worker writes to the store during the copy.
  await until(
    'a copy of the store',
    async () => {
      const env = { PGPASSWORD: (await sh(copy, at())).trim() };
      return installation.succeed(['store', 'copy', '--from', `postgres://slipway@127.0.0.1:${postgres}/slipway`], { env });
    },
    { timeoutMs: 120_000 },
  );
  await expectSound(installation, cluster);
}

function connect(): WorkflowClient {
  const connection = Connection.lazy(loadClientConnectConfig({ configSource: { path: at('clone/temporal.toml') } }).connectionOptions);
  onTestFinished(() => connection.close());
  return new WorkflowClient({
    connection,
    namespace,
    dataConverter: payloadConverter(parsePayloadKeys(readFileSync(at('payload-keys'), 'utf8'))),
  });
}

async function findWorker(): Promise<string> {
  return /[^/\s]+-md-\S+/.exec(await installation.succeed(['get', 'machines', '-o', 'name']))?.[0] ?? '';
}

async function noteMemory(when: string): Promise<void> {
  note(`${when}:\n${await sh(`docker stats --no-stream --format '{{.Name}} {{.MemUsage}} {{.CPUPerc}}' $(docker compose ps --quiet)`)}`);
}

test('the Docker Compose installation starts with two healthy Temporal workers and 512 history shards once its passwords are generated', async () => {
  await expect(sh('docker compose up --detach --wait')).rejects.toThrow(/SLIPWAY_\w+_PASSWORD/);
  const [, passwords = 'false', ...rest] = composeFile.match(/(?<=^# {3})[a-z(].*/gm) ?? [];
  await sh(passwords);
  await expect(sh('docker compose up --detach --wait')).rejects.toThrow('temporal-upgrade-check');
  expect(await sh('docker compose logs temporal-upgrade-check')).toContain('Run deploy/start.sh');
  await sh(rest.slice(0, 2).join('\n'));
  storeId = /worker ready: .*store ([\w-]+)/.exec(await sh('docker compose logs worker'))?.[1];

  const healthy = await sh(`docker compose ps --format '{{.Service}} {{.Health}}' | sort`);
  expect(healthy.trim().split('\n')).toEqual(
    ['postgresql', 'second-worker', 'temporal', 'temporal-ui', 'web-ui-gate', 'worker'].map((name) => `${name} healthy`).toSorted(),
  );
  const described = await sh(`docker compose run --rm --no-deps -T temporal-namespace 'temporal operator cluster describe -o json'`);
  expect(JSON.parse(described)).toMatchObject({ historyShardCount: 512 });
  await noteMemory('without clusters');
});

test('a user of the host without a token gets nothing, and a lost line of .env does not open the installation', async () => {
  const stranger = `"$1" workflow list -n slipway --address 127.0.0.1:${temporal} --disable-config-file --tls --tls-disable-host-verification`;
  await expect(sh(stranger, toolPath('temporal'))).rejects.toThrow('Request unauthorized');
  expect((await fetch(`http://127.0.0.1:${ui}/api/v1/namespaces/slipway/workflows`)).status).toBe(403);
  await expect(sh('SLIPWAY_CLOSED= docker compose run --rm -T credentials')).rejects.toThrow('was closed');
});

const isOpen = async () => (await fetch(`http://127.0.0.1:${ui}/api/v1/namespaces/slipway/workflows`)).ok;

test('the installation is open only while .env has that choice, and is closed without it', async () => {
  await sh('sed -i /SLIPWAY_CLOSED/d .env; SLIPWAY_OPEN=1 deploy/start.sh; unset SLIPWAY_OPEN; deploy/start.sh');
  expect(await isOpen()).toBe(true);
  await sh('sed -i /SLIPWAY_OPEN/d .env');
  await expect(sh('docker compose up --detach --wait')).rejects.toThrow('temporal-upgrade-check');
  const said = await sh('deploy/start.sh 2>&1');
  expect([said.includes('user add NAME'), said.includes('eyJ'), await isOpen()]).toEqual([true, false, false]);
});

test('a worker of the Docker Compose installation can send ping probes', async () => {
  expect(await sh('docker compose exec -T worker ping -n -c 1 127.0.0.1')).toContain('1 received');
});

test.for(['virsh --version', 'ssh -V', 'xorriso --version', 'openstack server create --help'])(
  'a worker of the Docker Compose installation can run what the built-in provisioners need: %s',
  async (command) => {
    expect(await sh(`docker compose exec -T worker ${command} 2>&1`)).toMatch(/\d\.\d/);
  },
);

test('following docs/production.md turns on the encryption of Temporal payloads in the Docker Compose installation', async () => {
  await sh(
    /^\(umask 077; openssl rand -base64 32 > payload-keys\)$[^`]+/m.exec(readFileSync(at('clone/docs/production.md'), 'utf8'))?.[0] ??
      'false',
  );
  await sh('mv payload-keys ..');
  const described = await sh(
    `docker compose run --rm --no-deps -T temporal-namespace 'temporal operator namespace describe -n slipway -o json'`,
  );
  expect(described).toMatch(/"slipway-payload-key": *"\w+"/);
});

test("a user's link to the Web UI works once, and so does one that a worker prints", async () => {
  for (const link of [await installation.succeed(['ui']), await sh('docker compose exec -T worker node dist/cli/bin.mjs ui')]) {
    await page().goto(link);
    await page().getByText('Saved Views').waitFor();
    await page().evaluate(() => localStorage.clear());
    await page().goto(link);
    await expect.poll(() => page().locator('body').innerText()).toContain('run slipway ui');
  }
});

test('the Docker Compose installation creates a healthy cluster although one Temporal worker is killed while kubeadm runs', async () => {
  const manifest = await writeManifest(installation, { cluster, controlPlanes: 1, workers: 1 });
  const applied = installation.succeed(['apply', '--yes', '-f', manifest, '--reason', 'a trial']);
  const { workflowService } = connect();
  const victim = await until('a worker to run kubeadm', async () => {
    const query = 'WorkflowType="initControlPlane"';
    const [{ execution = null } = {}] = (await workflowService.listWorkflowExecutions({ namespace, query })).executions;
    const { pendingActivities } = await workflowService.describeWorkflowExecution({ namespace, execution });
    const kubeadm = pendingActivities.find(({ activityType }) => activityType?.name === 'runKubeadm');
    return /^slipway@([\w-]+):/.exec(kubeadm?.lastWorkerIdentity ?? '')?.[1];
  });
  await sh('docker compose kill "$1"', victim);
  note(`killed ${victim}`);
  await applied;

  expect(await sh('docker compose ps --status running --services')).not.toMatch(new RegExp(`^${victim}$`, 'm'));
  await expectClusterSound();
  const log = await sh('docker compose logs --no-log-prefix worker second-worker');
  expect(log).toContain(`"cluster":"${cluster}","operation":"${cluster}-create-1","workflow":"cluster/${cluster}"`);
  await sh('docker compose up --detach --wait');
  await noteMemory('with one cluster');
});

test('in the Docker Compose installation, slipway backup verify --restore can test a backup by restoring it into a temporary etcd', async () => {
  await installation.succeed(['backup', 'create', cluster]);
  const verified = await installation.succeed(['backup', 'verify', cluster, '--restore', '-o', 'json']);
  expect(verified).toContain('"totalKeys"');
});

test('a user with the read-only role can query the systemd journal of a real machine', async () => {
  const { publicKey, privateKey } = createSealingKeyPair();
  const input = {
    cluster: { identity: { name: cluster } },
    machine: { name: await findWorker() },
    unit: 'kubelet',
    lines: 5,
    recipient: publicKey,
  };
  const [client, read] = [connect(), { nonce: 'logs', type: 'readMachineLogs', input, actor: 'anna' }];
  await client.getHandle(readersWorkflowId).query(readQuery, read);
  const { sealed } = z.object({ sealed: z.string() }).parse(await client.getHandle(readWorkflowId(read)).result());
  expect(Buffer.from(unseal(privateKey, sealed, 'logs')).toString()).toContain('kubelet');
});

test('the Web UI shows an encrypted payload through the codec server', async () => {
  const address = `http://127.0.0.1:${ui}`;
  const server = installation.start(['codec-server', '--port', `${codec}`, '--origin', address]);
  onTestFinished(() => server.kill('SIGTERM'));
  await expect.poll(server.story).toContain('codec server at');
  await page().goto(await installation.succeed(['ui']));
  await page().waitForURL(/workflows/);
  const settings = { endpoint: /at (\S+),/.exec(server.story())?.[1], overrideRemoteCodecConfiguration: true };
  await page().evaluate(
    (all) => all.forEach(([name, value]) => localStorage.setItem(name, JSON.stringify(value))),
    Object.entries(settings),
  );
  await webUi({ page: page(), address, namespace }).open(`cluster/${cluster}`);
  await expect.poll(() => page().locator('body').innerText(), { timeout: 60_000 }).toContain(`"name": "${cluster}"`);
});

test('the Docker Compose installation manages its cluster again after all volumes were lost and restored from a backup', async () => {
  mkdirSync(at('saved'));
  const timed = async (script: string): Promise<void> => {
    const startedAt = Date.now();
    note(`${script}: ${await sh(script, at('saved/first'))} ${Math.round((Date.now() - startedAt) / 1000)} s`);
  };
  await timed('deploy/backup.sh "$1" >&2; du -sk "$1"/*');
  await expect(sh('deploy/restore.sh "$1"', at('saved/first'))).rejects.toThrow('already holds an installation');
  await sh('docker compose down --volumes');
  await timed('deploy/restore.sh "$1" >&2');

  expect(await installation.succeed(['history', 'cluster', cluster, '-o', 'wide'])).toContain('a trial');
  await installation.succeed(['backup', 'verify', cluster]);
  await installation.succeed(['scale', `md/${cluster}-md-0`, '--replicas', '2', '--yes']);
  await expectClusterSound();
});

test('Prometheus loads the rules, and has data for every panel and every metric of a rule', async () => {
  const deploy = (name: string): string => readFileSync(at('clone/deploy', name), 'utf8');
  const ports = deploy('prometheus.yml')
    .replace(':9464', `:${metrics}`)
    .replace(':9465', `:${secondMetrics}`)
    .replace(':9466', `:${temporalMetrics}`);
  writeFileSync(at('clone/deploy/prometheus.yml'), ports.replaceAll('15s', '1s'));
  const flags = [
    `--config.file=${at('clone/deploy/prometheus.yml')}`,
    `--storage.tsdb.path=${at('tsdb')}`,
    `--web.listen-address=127.0.0.1:${prometheus}`,
  ];
  const server = spawn('prometheus', flags, { stdio: 'ignore' });
  onTestFinished(() => void server.kill('SIGKILL'));
  const ask = async (path: string) => (await fetch(`http://127.0.0.1:${prometheus}/api/v1/${path}`)).text();
  const hasData = async (query: string) => (await ask(`query?query=${encodeURIComponent(query)}`)).includes('"value":');

  // Causes a remediation, and a failed activity that blocks a create and sends a notice.
  await installation.succeed(['remediate', await findWorker(), '--action', 'restart']);
  const spec = { KubeadmControlPlane: { 'kubeadmConfigSpec.preKubeadmCommands': ['false'] } };
  const failing = await writeManifest(installation, { cluster: `${cluster}-fails`, workers: 0, spec });
  await installation.run(['apply', '--yes', '-f', failing, '--on-failure', 'block']);
  await installation.run(['history', 'cluster', 'unknown']);

  const panel = z.object({ targets: z.array(z.object({ expr: z.string() })) });
  const { panels } = z.object({ panels: z.array(panel) }).parse(JSON.parse(deploy('grafana-dashboard.json')));
  const queries = panels.flatMap(({ targets }) => targets.map(({ expr }) => expr.replace('$__rate_interval', '1m')));
  const names = new Set(deploy('prometheus-rules.yml').match(/\b(slipway|temporal|persistence)_\w+/g));
  // Skips the metric of failed workflow tasks, which has data only if Slipway has a bug.
  expect(names.delete('temporal_workflow_task_execution_failed')).toBe(true);
  const withoutData = async () =>
    (await Promise.all([...queries, ...names].map(async (query) => ((await hasData(query)) ? [] : [query])))).flat();
  await expect.poll(withoutData, { timeout: 120_000, interval: 1000 }).toEqual([]);
  expect((await ask('rules')).match(/"health":"ok"/g)).toHaveLength(deploy('prometheus-rules.yml').split('- alert:').length - 1);

  const alerts = async () => [...new Set((await ask('alerts')).match(/(?<="alertname":")\w+/g))];
  await expect.poll(alerts, { timeout: 60_000 }).toContain('SlipwayOperationBlocked');
  expect(await alerts()).not.toContain('SlipwayNoWorker');
  await sh('docker compose stop worker second-worker');
  await expect
    .poll(alerts, { timeout: 60_000 })
    .toEqual(expect.arrayContaining(['SlipwayNoWorker', 'SlipwayHostWithoutWorker', 'SlipwayWorkerDown']));
});
