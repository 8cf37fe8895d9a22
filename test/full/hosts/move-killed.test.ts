import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { beforeAll, expect, test } from 'vitest';
import { createSshKey } from '../../../activities/pki/ssh-keys.ts';
import { moveFile, readMove } from '../../../client/moved/move-record.ts';
import { hostedFolder, hostedHome } from '../../../domain/move/move-scripts.ts';
import { runProgram } from '../../../config/run-program.mjs';
import { docker, readInside } from '../../e2e/harness/docker.ts';
import { note } from '../../e2e/harness/note.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { startHomeLab } from './home-lab.ts';
import { findActing, killAt, listMoveKeys, phaseOf, seldom, serveNode } from './move-lab.ts';

// The tests follow one installation, in order. It has one host and no cluster.
const installed = useInstallation('move-killed', undefined, { isUp: false });
const slipway = (...args: readonly string[]): Promise<string> => installed().succeed(args);
const pathOf = (name: string): string => join(installed().home.root, name);
const acting = () => findActing(installed(), host);
let [host, gateway] = ['', ''];
let isTwice = false;

beforeAll(async () => {
  const lab = await startHomeLab(installed().home.root, { count: 1, label: 'move-killed' });
  [host, gateway] = [lab.hosts[0]?.name ?? '', lab.freeAddress(1)];
  await writeFile(pathOf('token'), 'canary-of-the-webhook');
  await installed().up({ SLIPWAY_WEBHOOK_URL: 'https://hooks.invalid/a', SLIPWAY_WEBHOOK_TOKEN_FILE: pathOf('token') });
  await slipway(...lab.importHosts);
  const watch = setInterval(() => void acting().then((all) => (isTwice ||= all.length > 1), String), 1000);
  return async () => {
    clearInterval(watch);
    await lab[Symbol.asyncDispose]();
  };
});

/** Waits until a worker answers, and returns the computers that have one. Fails if two ever had. */
async function untilActing(): Promise<readonly string[]> {
  await delay(1000);
  await expect.poll(async () => (await installed().run(['status'])).code, seldom).toBe(0);
  await expect.poll(() => phaseOf(installed()) ?? '', seldom).not.toMatch(/starting|returning/);
  expect(isTwice).toBe(false);
  return acting();
}

test('a plan names what the host is trusted with, and neither it nor a refusal changes anything', async () => {
  const plan = await slipway('move', host, '--dry-run');
  note(plan);
  expect(plan).toMatch(/SLIPWAY_WEBHOOK_TOKEN_FILE[^]*will be trusted with everything/);
  await expect(slipway('move', host)).rejects.toThrow('--yes');
  await expect(slipway('move', 'unknown', '--yes')).rejects.toThrow('no host unknown');
  await readInside(host, 'mv /usr/bin/flock /root');
  await expect(slipway('move', host, '--yes')).rejects.toThrow('the host lacks flock');
  await readInside(host, 'mv /root/flock /usr/bin');
  expect([phaseOf(installed()), await readInside(host, `ls -d ${hostedFolder} 2>/dev/null || true`)]).toEqual([undefined, '']);
});

test.for([
  ['preparing', 'laptop'],
  ['sending Slipway', 'laptop'],
  ['prepared', 'laptop'],
  ['sending store', 'laptop'],
  ['starting', 'host'],
] as const)('a move that is killed at "%s" leaves the installation acting on the %s alone', async ([moment, where]) => {
  await killAt(installed(), [host], moment);
  expect(await untilActing()).toEqual([where]);
});

test('after the move, commands work through SSH, and the host has the variables with their files', async () => {
  await slipway('move', host, '--yes');
  note(await slipway('status'));
  expect(await slipway('host', 'list')).toContain(host);
  await slipway('user', 'add', 'anna', '--read-only', '-f', pathOf('anna.toml'));
  expect(await slipway('user', 'list')).toMatch(/anna +read/);
  const link = new URL((await slipway('ui')).trim());
  expect((await fetch(`${link.origin}/login/links/${link.hash.slice(1)}`, { method: 'DELETE' })).status).toBe(200);
  expect(await readInside(host, `cat ${hostedHome}/SLIPWAY_WEBHOOK_TOKEN_FILE`)).toBe('canary-of-the-webhook');
  await expect(slipway('store', 'copy', '--to', pathOf('copy'))).rejects.toThrow('has moved');
});

test("the host's other users can neither read the installation nor see a key, and no worker starts on the laptop's copy", async () => {
  expect(await readInside(host, `runuser -u lender -- ls ${hostedFolder} 2>&1 || true`)).toContain('Permission denied');
  const shown = await readInside(host, `ps -eww -o args; journalctl --no-pager; cat ${hostedHome}/logs/*`);
  expect(listMoveKeys(installed()).length).toBeGreaterThan(0);
  expect([...listMoveKeys(installed()), 'canary-of-the-webhook'].filter((secret) => shown.includes(secret))).toEqual([]);
  await slipway('up');
  const [, address = ''] = /address = "(.*)"/.exec(await readFile(pathOf('anna.toml'), 'utf8')) ?? [];
  const stranger = await installed().run(['host', 'list'], { env: { SLIPWAY_HOME: pathOf('stranger'), TEMPORAL_ADDRESS: address } });
  expect(stranger.stderr).toContain('has no credentials');
  const env = { ...installed().env, TEMPORAL_ADDRESS: address };
  const { stderr } = await runProgram(process.execPath, [join(import.meta.dirname, '../../../workers/main.ts')], {
    env,
    timeoutMs: 120_000,
  });
  expect(stderr).toContain('has moved to another computer');
});

test('a host that shows another key gets no command', async () => {
  const { home } = installed();
  const record = await readFile(moveFile(home), 'utf8');
  await writeFile(moveFile(home), record.replace(/(?<="hostKey": ")[^"]+/, createSshKey('other').publicKey));
  const { stderr } = await installed().run(['host', 'list']);
  await writeFile(moveFile(home), record);
  expect(stderr).toContain('verification failed');
});

test('down and up act on the host, and up brings it changed variables', async () => {
  await slipway('down');
  expect(await acting()).toEqual([]);
  await installed().succeed(['up'], { env: { SLIPWAY_WEBHOOK_URL: 'https://hooks.invalid/b' } });
  expect(await readInside(host, `cat ${hostedHome}/variables.json`)).toContain('hooks.invalid/b');
  expect(await untilActing()).toEqual(['host']);
});

test("the laptop's service starts nothing after a finished move, and the host's copy after an unfinished one", async () => {
  await slipway('down');
  await slipway('up', '--supervised');
  expect(await acting()).toEqual([]);
  const { home } = installed();
  await writeFile(moveFile(home), JSON.stringify({ ...readMove(home), phase: 'returning' }));
  await slipway('up', '--supervised');
  expect(await untilActing()).toEqual(['host']);
});

test('the host starts the installation at its boot', async () => {
  await docker.getContainer(host).restart({ t: 0 });
  expect(await untilActing()).toEqual(['host']);
});

test.for([
  ['fetching store', 'host'],
  ['arrived', 'laptop'],
] as const)('a return that is killed at "%s" leaves the installation acting on the %s alone', async ([moment, where]) => {
  await killAt(installed(), [], moment);
  expect(await untilActing()).toEqual([where]);
});

test('the same command finishes the return, with what has changed on the host, and leaves nothing there', async () => {
  await slipway('move');
  expect(await slipway('user', 'list')).toMatch(/anna +read/);
  expect(
    await readInside(host, `ls -d ${hostedFolder} /etc/systemd/system/slipway.service 2>/dev/null; grep -c . ~lender/.ssh/authorized_keys`),
  ).toBe('1');
  expect(phaseOf(installed())).toBeUndefined();
  expect(await untilActing()).toEqual(['laptop']);
});

test('a host that is sent wrong bytes gets Node.js from the laptop, and a move whose service does not start is undone', async () => {
  await readInside(
    host,
    `mkdir /etc/systemd/system/slipway.service.d; printf '[Service]\\nExecStartPre=/bin/false\\n' >/etc/systemd/system/slipway.service.d/fail.conf`,
  );
  const { mirror } = await serveNode(pathOf('tmp'), gateway, { cheatsFirst: true });
  const moving = installed().succeed(['move', host, '--yes'], { env: { SLIPWAY_MIRROR: mirror } });
  await expect(moving).rejects.toThrow(/as this computer has downloaded it[^]*the move is undone[^]*starting Slipway on host/);
  expect(phaseOf(installed())).toBeUndefined();
  expect(await untilActing()).toEqual(['laptop']);
});
