import { execFile } from 'node:child_process';
import { readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { promisify } from 'node:util';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { credentialFiles } from '../../cli/local/credentials.ts';
import { requireServer } from '../../cli/local/temporal-programs.ts';
import { ownerProfilePath, toolPath } from '../../config/tool-paths.mjs';
import { findFreePorts } from '../e2e/harness/free-ports.ts';
import { killProcess, requireProcess } from '../e2e/harness/local-processes.ts';
import { useInstallation } from '../e2e/harness/use-installation.ts';
import { listen } from '../listen.ts';
import { useBrowser } from '../workflow/browser/use-browser.ts';

beforeAll(requireServer, 40 * 60_000);
const installed = useInstallation('closed');
const page = useBrowser();
const cluster = 'in-memory';
const run = promisify(execFile);

const at = (name: string): string => join(installed().home.root, name);
const address = (): string => requireProcess(installed().home, 'temporal').address;
const link = async (): Promise<string> => /Web UI: +(\S+)/.exec((await installed().run(['status'])).stderr)?.[1] ?? '';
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
  const unsigned = (await link()).replace(/.*#(.*\.).*/, '$1');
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
    expect(await as('ro', ...args)).toMatchObject({ code: 23, stderr: expect.stringContaining('ro may only read') });
  }
  expect(await as('rw', ...scale)).toMatchObject({ code: 0 });
  expect(await as('rw', 'user', 'add', 'friend')).toMatchObject({ code: 12, stdout: '' });
  await installed().succeed(['user', 'remove', 'rw']);
  expect(await as('rw', 'get', 'clusters')).toMatchObject({ code: 23 });
  await page().goto(/Web UI: (\S+)/.exec(readFileSync(at('ro'), 'utf8'))?.[1] ?? '');
  await page()
    .getByRole('link', { name: `cluster/${cluster}`, exact: true })
    .first()
    .waitFor();
});

test("the link opens the Web UI, and a foreign page in the owner's browser can neither read nor write", async () => {
  const { origin } = new URL(await link());
  await page().goto(origin);
  await page().getByText('Open the link that slipway status prints').waitFor();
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

  await page().goto(`${origin}/login#not.a.token`);
  await page().getByText('no valid token').waitFor();
  await page().goto(`${origin}/namespaces/default/workflows`);
  await page().getByText(runId).first().waitFor();
});

const decode = async (base = '') => (await fetch(`${base}/decode`, { method: 'POST', body: '{"payloads":[]}' })).status;

test('the codec server answers only at the address that it prints', async () => {
  const [port] = await findFreePorts(1);
  const codec = installed().start(['codec-server', '--port', String(port)]);
  onTestFinished(() => codec.kill('SIGKILL'));
  await expect.poll(codec.story).toContain('Ctrl-C');
  expect([await decode(`http://127.0.0.1:${port}`), await decode(/at (\S+),/.exec(codec.story())?.[1])]).toEqual([403, 200]);
});

const works = async (url: string) => {
  const { origin, hash } = new URL(url);
  return (await fetch(`${origin}/api/v1/namespaces`, { headers: { authorization: `Bearer ${hash.slice(1)}` } })).ok;
};

test('the installation stays closed if its server is killed or its credentials are lost, and earlier links end', async () => {
  const before = await link();
  await killProcess(requireProcess(installed().home, 'temporal'));
  await installed().up();
  expect([await works(before), await works(await link())]).toEqual([false, true]);
  await killProcess(requireProcess(installed().home, 'web-ui'));
  rmSync(installed().home.credentials, { recursive: true });
  await installed().up();
  expect(JSON.parse(await installed().succeed(['status', '-o', 'json']))).toMatchObject({ healthy: true, closed: true });
});

test('an installation is opened and closed again with its histories, and warns while it is open', async () => {
  const warning = /this installation is open: .*slipway up --close/;
  for (const args of [
    ['up', '--open'],
    ['up'],
    ['status'],
    ['host', 'add', '127.0.0.1', '--port', '1', '--user', 'nobody', '--key-file', at('ro')],
  ]) {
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
