import { execFile } from 'node:child_process';
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { promisify } from 'node:util';
import { Connection, WorkflowClient } from '@temporalio/client';
import { beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { credentialFiles } from '../../cli/local/credentials.ts';
import { requireServer } from '../../cli/local/temporal-programs.ts';
import { connect as connectClient } from '../../client/client.ts';
import { ownerProfilePath, toolPath } from '../../config/tool-paths.mjs';
import { controlTaskQueue } from '../../workflows/contracts/contracts.ts';
import { findFreePorts } from '../e2e/harness/free-ports.ts';
import { killProcess, requireProcess } from '../e2e/harness/local-processes.ts';
import { useInstallation } from '../e2e/harness/use-installation.ts';
import { createSshKey } from '../../activities/pki/ssh-keys.ts';
import { listen } from '../listen.ts';
import { useBrowser } from '../workflow/browser/use-browser.ts';
import { webUi as readWebUi } from '../workflow/browser/web-ui.ts';

beforeAll(requireServer, 40 * 60_000);
const installed = useInstallation('closed');
const page = useBrowser();
const cluster = 'in-memory';
const run = promisify(execFile);

const at = (name: string): string => join(installed().home.root, name);
const address = (): string => requireProcess(installed().home, 'temporal').address;
const link = async (): Promise<string> => (await installed().succeed(['ui'])).trim();
/** Uses a link up as a browser does, and returns its token. */
const tokenOf = async (url: string): Promise<string> => (await fetch(url.replace('#', '/links/'), { method: 'DELETE' })).text();
const untilListed = () =>
  page()
    .getByRole('link', { name: `cluster/${cluster}`, exact: true })
    .first()
    .waitFor();
const untilRefused = () => page().getByText('run slipway ui').waitFor();
/** Runs `slipway` with an empty home, as another user of this computer would. */
const asOther = (env: NodeJS.ProcessEnv, ...args: readonly string[]) =>
  installed().run(args, { env: { SLIPWAY_HOME: at('other'), ...env } });
const temporal = async (...args: readonly string[]): Promise<string> =>
  (await run(toolPath('temporal'), [...args, '--command-timeout=20s'], { env: { HOME: at('other') } })).stdout;

beforeAll(async () => {
  const stdin = readFileSync(new URL('../../examples/in-memory.yaml', import.meta.url), 'utf8').replaceAll('replicas: 3', 'replicas: 1');
  await installed().succeed(['apply', '--yes', '-f', '-'], { stdin });
});

test('a user without a token gets nothing from Temporal, and the owner needs no setting', async () => {
  const trusting = { TEMPORAL_TLS_SERVER_CA_CERT_PATH: credentialFiles(installed().home).certificate, TEMPORAL_TLS_SERVER_NAME: 'slipway' };
  const unsigned = (await tokenOf(await link())).replace(/[^.]+$/, '');
  const asked = await Promise.all(
    [{}, trusting, { ...trusting, TEMPORAL_API_KEY: unsigned }].map((env) =>
      asOther({ TEMPORAL_ADDRESS: address(), ...env }, 'get', 'kubeconfig', cluster),
    ),
  );
  expect(asked.map(({ code, stdout }) => [code, stdout])).toEqual([
    [20, ''],
    [23, ''],
    [23, ''],
  ]);
  expect(asked[0]?.stderr).toContain('slipway user add');
  const stranger = ['--address', address(), '--tls', '--tls-disable-host-verification'];
  await expect(temporal('workflow', 'list', ...stranger)).rejects.toThrow('Request unauthorized');
  await expect(temporal('workflow', 'terminate', '-w', `cluster/${cluster}`, ...stranger)).rejects.toThrow('Request unauthorized');

  const profile = ownerProfilePath(installed().env);
  expect(await temporal('--config-file', profile, 'workflow', 'list')).toContain(`cluster/${cluster}`);
  for (const env of [{ TEMPORAL_ADDRESS: address().replace('127.0.0.1', 'localhost') }, { TEMPORAL_CONFIG_FILE: profile }]) {
    expect(await installed().succeed(['get', 'clusters'], { env })).toContain(cluster);
  }
  expect(JSON.parse(await installed().succeed(['status', '-o', 'json']))).toMatchObject({ healthy: true, closed: true });
});

const knock = (target: string | undefined) =>
  new Promise((resolve) => {
    const [host, port] = target?.split(':') ?? [];
    const session = connect({ host, port: Number(port), rejectUnauthorized: false, ALPNProtocols: ['h2'], timeout: 20_000 });
    session.once('error', ({ message }: Error) => resolve(message));
    for (const event of ['data', 'timeout', 'end']) session.once(event, () => resolve(`${target}: ${event}`));
    onTestFinished(() => void session.destroy());
  });

test("every other port of Temporal's server asks for the server's own certificate", async () => {
  const { pid } = requireProcess(installed().home, 'temporal');
  const listening = (await run('ss', ['-Hltunp'])).stdout.split('\n').filter((line) => line.includes(`pid=${pid},`));
  const others = listening.map((line) => line.split(/\s+/)[4]).filter((each) => each !== address());
  expect(await Promise.all(others.map(knock))).toEqual(Array.from({ length: 9 }, () => expect.stringContaining('certificate required')));
});

test('the owner lets users in, also to read only, and takes that back', async () => {
  const as = (name: string, ...args: readonly string[]) => asOther({ TEMPORAL_CONFIG_FILE: at(name) }, ...args);
  const scale = ['scale', `md/${cluster}-md-0`, '--replicas', '2', '--yes'];
  await installed().succeed(['user', 'add', 'ro', '--read-only', '-f', at('ro')]);
  await installed().succeed(['user', 'add', 'rw', '-f', at('rw')]);
  expect(await installed().succeed(['user', 'list'])).toMatch(/^NAME .*\nro +read .*\nrw +write .*\n$/);
  expect(await as('ro', 'get', 'clusters')).toMatchObject({ code: 0, stdout: expect.stringContaining(cluster) });
  for (const args of [scale, ['get', 'kubeconfig', cluster], ['backup', 'key', 'export', '-f', at('key')]]) {
    expect(await as('ro', ...args)).toMatchObject({ code: 23, stderr: expect.stringContaining(' may only read') });
  }
  expect(await as('rw', ...scale)).toMatchObject({ code: 0 });
  expect(await as('rw', 'user', 'add', 'friend')).toMatchObject({ code: 12, stdout: '' });
  await page().goto((await as('rw', 'ui')).stdout);
  await untilListed();
  await installed().succeed(['user', 'remove', 'rw']);
  expect(await as('rw', 'get', 'clusters')).toMatchObject({ code: 23 });
  const { origin } = new URL(page().url());
  expect(await asOther({ TEMPORAL_CONFIG_FILE: at('rw'), SLIPWAY_WEB_UI: origin }, 'ui')).toMatchObject({ code: 23, stdout: '' });
  await page().reload();
  await untilRefused();

  await page().goto((await as('ro', 'ui')).stdout);
  await untilListed();
  const stored = await page().evaluate(() => localStorage.getItem('AuthUser'));
  expect(readFileSync(at('ro'), 'utf8')).toContain(`api_key = "${JSON.parse(stored ?? '').accessToken}"`);
});

test('a link works once, and the browser that has used it stays logged in', async () => {
  const url = await link();
  await page().goto(url);
  await untilListed();
  await page().goto(url);
  await untilListed();
  expect(
    await page()
      .getByAltText('User Profile')
      .first()
      .evaluate((picture) => 'naturalWidth' in picture && picture.naturalWidth),
  ).toBeGreaterThan(0);
  expect(await tokenOf(url)).toBe('');
  await link();
  await installed().up();
  await page().goto(new URL(url).origin);
  await untilListed();
});

test('no command and no log shows a token unasked', async () => {
  const commands = [['up'], ['status'], ['status', '-o', 'json'], ['describe', 'cluster', cluster, '-v']];
  const said = await Promise.all(commands.map((args) => installed().run(args)));
  said.push(await asOther({ TEMPORAL_CONFIG_FILE: at('ro') }, 'status'));
  const { logs } = installed().home;
  expect(JSON.stringify([said, readdirSync(logs).map((log) => readFileSync(join(logs, log), 'utf8'))])).not.toMatch(/eyJhbGci|login#/);
  for (const each of [said[0], said[1], said.at(-1)]) expect(each?.stderr).toMatch(/Web UI: +http:\S+ +\(to log in: .*slipway ui\)/);
});

test("the link opens the Web UI, and a foreign page in the owner's browser can neither read nor write", async () => {
  const { origin } = new URL(await link());
  await page().goto(origin);
  await untilRefused();
  await page().goto(await link());
  await page()
    .getByRole('link', { name: `cluster/${cluster}`, exact: true })
    .first()
    .click();
  await page().getByRole('tab', { name: 'Call Stack' }).click();
  await page().getByText('untilChanged').first().waitFor();

  const received: string[] = [];
  const foreign = createServer((request, response) => response.end(String(received.push(JSON.stringify(request.headers)))));
  onTestFinished(() => void foreign.close());
  await page().goto(`http://127.0.0.1:${await listen(foreign)}`);
  const api = `${origin}/api/v1/namespaces/default/workflows`;
  const terminate = `${api}/${encodeURIComponent(`cluster/${cluster}`)}/terminate`;
  const read = await page().evaluate(
    async ([list = '', ...writes]) => {
      for (const url of writes) {
        await fetch(url, { method: 'POST', mode: 'no-cors', credentials: 'include', body: '{}' }).catch(() => undefined);
      }
      return fetch(list, { credentials: 'include' }).then(
        ({ status }) => status,
        () => 'refused',
      );
    },
    [api, terminate],
  );
  expect(read).toBe('refused');
  // A page whose name resolves to this computer is the Web UI's own origin, but has no token.
  expect((await fetch(api)).status).toBe(403);
  expect(received.join()).not.toContain('eyJ');
  const { runId } = await (await installed().temporal()).workflow.getHandle(`cluster/${cluster}`).describe();
  expect(await temporal('--config-file', ownerProfilePath(installed().env), 'workflow', 'list')).not.toMatch(/Terminated/);

  // A wrong link does not log a browser out.
  await page().goto(`${origin}/login#not.a.token`);
  await untilListed();
  await page().goto(`${origin}/namespaces/default/workflows`);
  await page().getByText(runId).first().waitFor();
});

test("a scheduled backup's page names the backup", async () => {
  await installed().succeed(['backup', 'schedule', `cluster/${cluster}`, '--cron', '0 0 1 1 *']);
  await (await installed().temporal()).schedule.getHandle(`cluster/${cluster}/backup-schedule`).trigger();
  const listed = () => installed().succeed(['backup', 'list', cluster, '-o', 'name']);
  await expect.poll(listed, { interval: 1000, timeout: 60_000 }).toContain('backup/');
  const url = await link();
  await page().goto(url);
  await untilListed();
  const ui = readWebUi({ page: page(), address: new URL(url).origin, namespace: 'default' });
  const [workflowId = ''] = (await ui.list('WorkflowType="backupCluster" AND ExecutionStatus="Completed"', 1)).keys();
  await ui.open(workflowId, 'user-metadata');
  const id = (await listed()).trim().replace('backup/', '');
  expect(await ui.metadata('Current Details').getByRole('heading').innerText()).toBe(`Backup ${id} of cluster ${cluster} is complete`);
});

const decode = async (base = '') => (await fetch(`${base}/decode`, { method: 'POST', body: '{"payloads":[]}' })).status;

test('the codec server answers only at the address that it prints', async () => {
  const [port] = await findFreePorts(1);
  const codec = installed().start(['codec-server', '--port', String(port)]);
  onTestFinished(() => codec.kill('SIGKILL'));
  await expect.poll(codec.story).toContain('Ctrl-C');
  expect([await decode(`http://127.0.0.1:${port}`), await decode(/at (\S+),/.exec(codec.story())?.[1])]).toEqual([403, 200]);
});

async function works(token: string): Promise<boolean> {
  const { webUi } = requireProcess(installed().home, 'temporal');
  return (await fetch(`${webUi}/api/v1/namespaces`, { headers: { authorization: `Bearer ${token}` } })).ok;
}

test('the installation stays closed if its server is killed or its credentials are lost, and browsers must log in again', async () => {
  const before = await tokenOf(await link());
  await killProcess(requireProcess(installed().home, 'temporal'));
  await installed().up();
  expect([await works(before), await works(await tokenOf(await link()))]).toEqual([false, true]);
  await killProcess(requireProcess(installed().home, 'web-ui'));
  rmSync(installed().home.credentials, { recursive: true });
  await installed().up();
  expect(JSON.parse(await installed().succeed(['status', '-o', 'json']))).toMatchObject({ healthy: true, closed: true });
});

/** Returns the arguments that add a host at a port of loopback on which nothing listens. */
async function addHost(): Promise<readonly string[]> {
  writeFileSync(at('host-key'), createSshKey('test').privateKey, { mode: 0o600 });
  const [port] = await findFreePorts(1);
  return ['host', 'add', '127.0.0.1', '--port', `${port}`, '--user', 'nobody', '--key-file', at('host-key'), '--trust-on-first-use'];
}

test('an installation stays open once its owner has chosen that, warns of it, and is closed again with its histories', async () => {
  const warning = /this installation is open: .*slipway up --close/;
  for (const args of [['up', '--open'], ['up'], await addHost(), ['status']]) {
    expect((await installed().run(args)).stderr).toMatch(warning);
  }
  const list = ['workflow', 'list', '--query', 'WorkflowType="joinMachine"'];
  const histories = await temporal('--address', address(), ...list);
  expect(await installed().run(['up', '--close'])).toMatchObject({ code: 0, stderr: expect.not.stringMatching(warning) });
  expect((await temporal('--config-file', ownerProfilePath(installed().env), ...list)).match(/cluster\S+/g)).toEqual(
    histories.match(/cluster\S+/g),
  );
  await installed().succeed(['scale', `md/${cluster}-md-0`, '--replicas', '1', '--yes']);
});

const isClosed = async (): Promise<unknown> => JSON.parse((await installed().run(['status', '-o', 'json'])).stdout).closed;

/** Leaves the installation running as a demo without downloads does, and as Slipway 0.3.0 did. */
async function openUnasked(): Promise<void> {
  await installed().succeed(['up', '--open']);
  rmSync(at('open'));
}

test.for([{ isNamed: false }, { isNamed: true }])(
  'up closes a running installation that is open without a choice, and tells what other users need (%j)',
  async ({ isNamed }) => {
    await openUnasked();
    const { code, stderr } = await installed().run(['up'], { env: isNamed ? { TEMPORAL_ADDRESS: address() } : {} });
    expect([code, stderr, await isClosed()]).toEqual([0, expect.stringMatching(/is being closed[^]*slipway user add/), true]);
    expect(await installed().succeed(['history', 'cluster', cluster])).toContain(`${cluster}-create-1`);
  },
);

test("the service's own start closes such an installation too, unless the service has SLIPWAY_OPEN", async () => {
  await openUnasked();
  await installed().succeed(['up', '--supervised'], { env: { SLIPWAY_OPEN: '1' } });
  await installed().succeed(['up']);
  expect(await isClosed()).toBe(false);
  rmSync(at('open'));
  await installed().succeed(['up', '--supervised']);
  expect(await isClosed()).toBe(true);
});

test('the worker of an open demo refuses hosts from other clients, and a plan closes nothing', async () => {
  await openUnasked();
  const onHosts = await installed().succeed(['generate', 'cluster', '--long', 'metal', '--infrastructure', 'ssh']);
  const refusal = /open to every user.*slipway up/;
  const hosts = [{ address: '127.0.0.1', key: '' }];
  const connection = Connection.lazy({ address: address() });
  onTestFinished(() => connection.close());
  const adding = new WorkflowClient({ connection }).execute('addHosts', {
    taskQueue: controlTaskQueue,
    workflowId: 'by-hand',
    args: [{ hosts }],
  });
  await expect(adding).rejects.toMatchObject({ cause: { cause: { message: expect.stringMatching(refusal) } } });
  writeFileSync(at('metal.yaml'), onHosts);
  vi.stubEnv('SLIPWAY_HOME', installed().home.root);
  onTestFinished(() => void vi.unstubAllEnvs());
  const client = await connectClient();
  await expect(client.apply(onHosts).finally(() => client.close())).rejects.toThrow(refusal);
  const stranger = await asOther({ TEMPORAL_ADDRESS: address() }, ...(await addHost()));
  expect(stranger).toMatchObject({ code: 12, stderr: expect.stringMatching(refusal) });
  expect((await installed().run(['plan', '-f', at('metal.yaml')])).stderr).not.toMatch(refusal);
  expect(await isClosed()).toBe(false);
});

test.for([
  ['host add', addHost, /nothing listens there/],
  ['apply', async () => ['apply', '-f', at('metal.yaml'), '--yes', '--detach'], /metal-create-1/],
  [
    'host import of a pool',
    async () => {
      const pool = { kind: 'SSHHostPool', metadata: { name: 'broken' }, spec: { provisioner: { command: 'false', maxMachines: 1 } } };
      writeFileSync(at('pool.yaml'), JSON.stringify({ apiVersion: 'slipway.dev/v1alpha1', ...pool }));
      return ['host', 'import', '-f', at('pool.yaml')];
    },
    /pool broken is stored/,
  ],
  ['host try', async () => ['host', 'try', 'broken', '--yes'], /What the trial has made/],
  [
    'adopt --key',
    async () => {
      await installed().succeed(['backup', 'key', 'export', '-f', at('backup-key')]);
      return ['adopt', 'cluster/lost', '--key', at('backup-key')];
    },
    /no backup/,
  ],
] as const)('%s closes an open demo, and then goes on', async ([, command, outcome]) => {
  await openUnasked();
  const { stderr } = await installed().run(await command());
  expect(stderr).toMatch(/is being closed/);
  expect(stderr.split('is being closed').at(-1)).toMatch(outcome);
  expect(await isClosed()).toBe(true);
});
