import { chmod, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { LocalStatus } from '../../cli/local/status.ts';
import { shellWord } from '../../client/shell-word.ts';
import { cacheDir } from '../../config/tool-paths.mjs';
import { docker, execInside, readInside, type ExecResult } from '../e2e/harness/docker.ts';
import { installPackage } from '../e2e/harness/installed-package.ts';
import { until } from '../e2e/harness/until.ts';
import { startTestHosts, type TestHosts } from './hosts/test-hosts.ts';

// These tests build on each other. A container with systemd is the computer, and its restart is the reboot.

const checkout = join(import.meta.dirname, '../..');
const odd = `a b %h $USER 'ü"`;
const home = `/home/lender/${odd}`;
const node = `/opt/node ${odd}/node`;
const packaged = `/opt/${odd}/lib/node_modules/slipway`;
const secret = 'canary4711';

let folder = '';
let lab: TestHosts | undefined;
let computer = '';

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'slipway-service-'));
  await chmod(folder, 0o755);
  await installPackage(folder);
  const shared = {
    [checkout]: checkout,
    [node]: process.execPath,
    '/opt/packed': folder,
    '/opt/cache/temporal': join(cacheDir(), 'temporal'),
  };
  lab = await startTestHosts({ count: 1, label: 'slipway-service', shared });
  computer = lab.hosts[0]?.name ?? '';
  await asRoot(`cp -a /opt/packed ${shellWord(`/opt/${odd}`)}; chmod 755 /root; chown lender /opt/cache`);
  await install('libatomic1 libpam-systemd');
  await asRoot('systemctl unmask systemd-logind && systemctl start dbus systemd-logind');
});

afterAll(async () => {
  await lab?.remove();
  await rm(folder, { recursive: true, force: true });
});

const asRoot = (script: string): Promise<string> => readInside(computer, script);
const install = (name: string): Promise<string> =>
  asRoot(`echo nameserver 127.0.0.11 >/etc/resolv.conf; apt-get update && apt-get install --yes --no-install-recommends ${name}`);

/** Runs the CLI as an ordinary user without a session, as after `sudo -u`. */
function slipway(args: string, variables = '', root = packaged): Promise<ExecResult> {
  const env = `env -i HOME=/home/lender PATH=/usr/bin:/bin SLIPWAY_CACHE=/opt/cache SLIPWAY_OPEN=1 SLIPWAY_HOME=${shellWord(home)} ${variables}`;
  return execInside(computer, `runuser -u lender -- ${env} ${shellWord(node)} ${shellWord(`${root}/cli/slipway.mjs`)} ${args}`);
}

async function succeed(...command: Parameters<typeof slipway>): Promise<string> {
  const { code, stdout, stderr } = await slipway(...command);
  if (code !== 0) throw new Error(`slipway ${command[0]} exited with ${code}:\n${stdout}${stderr}`);
  return `${stdout}${stderr}`;
}

const status = async (variables = ''): Promise<LocalStatus> => JSON.parse((await slipway('status -o json', variables)).stdout);
const component = async (name: string) => (await status()).components.find((each) => each.name === name);

/** Waits until the service, Temporal and the worker are healthy, and returns their process IDs. */
function untilUp(variables = ''): Promise<Readonly<Record<'service' | 'temporal' | 'worker', number>>> {
  const look = async () => {
    const { components } = await status(variables);
    const pidOf = (name: string): number => {
      const pid = components.find((each) => each.name === name && each.healthy)?.pid;
      if (pid === undefined) throw new Error(JSON.stringify(components));
      return pid;
    };
    return { service: pidOf('service'), temporal: pidOf('temporal'), worker: pidOf('worker') };
  };
  return until('the service', look, { everyMs: 3_000, timeoutMs: 300_000 });
}

async function reboot(): Promise<void> {
  await docker.getContainer(computer).restart({ t: 120 });
  await until("the user's systemd", () => asRoot('systemctl is-active user@$(id -u lender)'));
}

const processes = (): Promise<string> => asRoot('ps -ww -u lender -o args= | grep /opt/ || true');

test('without the service, status says that Slipway stays down after a reboot', async () => {
  await succeed('up');
  expect((await slipway('status')).stderr).toContain('Slipway is not a service');
  expect((await status()).service).toBe('none');
});

test('without systemd or lingering, up --service names the remedy and leaves the worker running', async () => {
  const before = await component('worker');
  await asRoot('mv /run/systemd/system /run/systemd/away');
  const withoutSystemd = await slipway('up --service');
  await asRoot('mv /run/systemd/away /run/systemd/system');
  expect(withoutSystemd).toMatchObject({ code: 22, stderr: expect.stringContaining('/etc/wsl.conf') });
  // Without polkit, only root may enable lingering.
  expect(await slipway('up --service')).toMatchObject({ code: 22, stderr: expect.stringContaining('sudo loginctl enable-linger lender') });
  expect(await status()).toMatchObject({ service: 'none', components: expect.arrayContaining([before]) });
});

test("up --service refuses the store's key in a variable, and another store than that of the running worker", async () => {
  await expect(succeed('up --service', `SLIPWAY_STORE_KEY=${secret}`)).rejects.toThrow('would have to write that key to disk');
  await expect(succeed('up --service', 'SLIPWAY_STORE=/other')).rejects.toThrow('and the service would not');
});

test('up --service moves the running processes into the service, and saves secrets only in a private file', async () => {
  await asRoot('loginctl enable-linger lender && install -d -o lender /home/lender/backups');
  const output = await succeed('up --service --port 7300', `AWS_SECRET_ACCESS_KEY=${secret} SLIPWAY_BACKUPS=/home/lender/backups`);
  expect(output).toContain('worker started: 127.0.0.1:7300');
  const { worker, temporal } = await untilUp();
  for (const pid of [worker, temporal]) expect(await asRoot(`cat /proc/${pid}/cgroup`)).toMatch(/slipway-\w{8}\.service/);
  expect((await slipway('status')).stdout).toContain('systemd starts it at boot and after a crash');
  expect(`${output}${await processes()}${await asRoot('journalctl')}`).not.toContain(secret);
  expect(await asRoot(`grep -rlZ ${secret} /home/lender | xargs -0 stat -c '%a %n'`)).toBe(`600 ${home}/variables.json`);
});

test.each([
  ['worker', ['service', 'temporal']],
  ['temporal', ['service']],
  ['service', []],
] as const)('the process "%s" returns after kill -9', async (victim, kept) => {
  await succeed('up');
  const before = await untilUp();
  await asRoot(`kill -9 ${before[victim]}`);
  const after = await untilUp();
  expect(after[victim]).not.toBe(before[victim]);
  for (const name of kept) expect(after[name]).toBe(before[name]);
  await expect.poll(async () => (await processes()).split('\n')).toHaveLength(3);
});

test('after a reboot, Slipway runs with its variables and takes a scheduled backup, although nobody has logged in', async () => {
  await succeed('demo --simulated');
  await succeed("backup schedule demo-simulated --cron '* * * * *'");
  await reboot();
  await asRoot('touch /run/booted');
  await until('a backup', () => asRoot('find /home/lender/backups -type f -newer /run/booted | grep .'), { everyMs: 2_000 });
  expect(await asRoot(`cat /proc/${(await untilUp()).worker}/environ`)).toContain(secret);
});

test('the worker finds a Docker engine that starts after it', async () => {
  expect(await component('docker')).toMatchObject({ healthy: false });
  const engine = `http.createServer((q, a) => a.end(q.url.includes('/json') ? '[]' : '{"Version":"28.0.0"}')).listen({ path: '/run/docker.sock', writableAll: true })`;
  await asRoot(`setsid --fork ${shellWord(node)} -e ${shellWord(engine)} >/dev/null 2>&1`);
  await expect.poll(() => component('docker'), { timeout: 120_000 }).toMatchObject({ healthy: true, version: '28.0.0' });
});

test('a plain up keeps running processes, and lets the service replace a worker whose code has changed', async () => {
  expect(await succeed('up')).toContain('worker is already running');
  await asRoot(`touch ${shellWord(packaged)}/dist/workers/main.js`);
  expect(await succeed('up')).toContain('it replaces a worker that ran older code');
  expect(await asRoot(`cat /proc/${(await untilUp()).worker}/environ`)).toContain(secret);
});

test('a plain up refuses other settings, and another copy of Slipway', async () => {
  await expect(succeed('up', 'SLIPWAY_BACKUPS=/other')).rejects.toThrow('other settings than this command: SLIPWAY_BACKUPS');
  await expect(succeed('up', '', checkout)).rejects.toThrow('another copy of Slipway');
});

test('down stops the service, and up starts it again', async () => {
  expect(await succeed('down')).toContain('it starts again at boot');
  expect(await processes()).toBe('');
  expect(await component('service')).toMatchObject({ healthy: false, state: 'is installed, but not running' });
  await succeed('up');
  await untilUp();
});

const second = 'SLIPWAY_HOME=/home/lender/second';

test('a second SLIPWAY_HOME gets its own service from a checkout, which reports a failed start and retries it', async () => {
  await expect(succeed('up --service', second, checkout)).rejects.toThrow(/keeps trying[^]*port 8233 .* is in use/);
  await succeed('down');
  await untilUp(second);
  expect(await succeed('up --service --ui-port 8300')).toMatch(/updated[^]*SLIPWAY_BACKUPS/);
  expect((await untilUp()).worker).not.toBe((await untilUp(second)).worker);
});

test('down --remove-service removes only the service of its SLIPWAY_HOME, and the other one returns after a power failure', async () => {
  await succeed('down --remove-service', second);
  await docker.getContainer(computer).kill();
  await reboot();
  await untilUp();
  expect(await processes()).not.toContain('/second');
  expect((await status(second)).service).toBe('none');
});

test('status reports that lingering was switched off, and up --service enables it where polkit allows that', async () => {
  await asRoot('loginctl disable-linger lender && systemctl stop user@$(id -u lender)');
  expect(await component('service')).toMatchObject({ healthy: false, state: expect.stringContaining('lingering is off') });
  await install('polkitd');
  await succeed('up --service');
  await untilUp();
});

test('down --remove-service leaves no process or unit', async () => {
  await succeed('down --remove-service');
  expect(await processes()).toBe('');
  expect(await asRoot("find /home/lender -name '*.service' -o -name service.json")).toBe('');
});
