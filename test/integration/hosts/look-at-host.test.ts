import { execFileSync } from 'node:child_process';
import { hostname, machine } from 'node:os';
import { expect, test } from 'vitest';
import { lookAtHost } from '../../../activities/hosts/look-at-host.ts';
import type { Host } from '../../../domain/hosts/host.ts';
import { fakePrograms } from '../../fake-programs.ts';
import { runnerFor, serverOfTest } from '../ssh/connect.ts';
import { createKeyPair, startInProcessServer, type KeyPair } from '../ssh/in-process-server.ts';

type Fault = { readonly change?: Partial<Host>; readonly clientKey?: KeyPair; readonly signal?: AbortSignal };

/** Runs the host check on this machine through an SSH server, as the user admin. `programs` are scripts that replace real programs. */
async function look(programs: Readonly<Record<string, string>>, { change, signal = AbortSignal.timeout(60_000), ...keys }: Fault = {}) {
  const server = await serverOfTest({ user: 'admin', env: fakePrograms(programs) });
  const host = { name: 'rack-1', address: '127.0.0.1', port: server.target.port, user: 'admin', hostKey: server.hostKey.publicKey };
  return lookAtHost(runnerFor({ ...server, ...keys }), { ...host, ...change }, signal);
}

test("inspecting a host as a user with sudo returns the host's facts", async () => {
  const before = Date.now();
  const seen = await look({ sudo: '[ "$1" = -n ] && shift && exec "$@"' });
  if ('failure' in seen) throw new Error(seen.failure.message);
  const { facts, installation } = seen;
  expect(facts.kernel).toBe(execFileSync('uname', ['-r'], { encoding: 'utf8' }).trim());
  expect(facts.architecture).toBe(machine());
  expect(facts.cpus).toBe(Number(execFileSync('nproc', { encoding: 'utf8' })));
  expect(facts.hostName.name).toBe(hostname());
  expect(facts.cgroups.controllers).toContain('memory');
  expect(Object.keys(facts.modules)).toEqual(['overlay', 'br_netfilter']);
  expect(facts.memoryMiB).toBeGreaterThan(100);
  expect(facts.diskMiB).toBeGreaterThan(0);
  expect(facts.system.name).not.toBe('');
  // The test and the checked host are the same machine, so both times come from one clock.
  expect(facts.clock).toBeGreaterThanOrEqual(before);
  expect(facts.clock).toBeLessThanOrEqual(installation.clock);
});

test.each([
  [
    'asks for a password',
    { sudo: 'echo "sudo: a password is required" >&2; exit 1' },
    /^sudo does not let admin run commands without a password: sudo: a password is required$/,
  ],
  [
    "asks for a password in the host's language",
    { sudo: 'echo "sudo: Ein Passwort ist notwendig" >&2; exit 1' },
    /^sudo does not let admin .*Ein Passwort ist notwendig$/,
  ],
  [
    'does not allow the SSH user to run commands',
    { sudo: 'echo "Sorry, user admin is not allowed to execute \'/usr/bin/timeout 32 sh\' as root on rack-1." >&2; exit 1' },
    /^sudo does not let admin .*not allowed/,
  ],
])('inspecting a host reports a sudo that %s', async (_, commands, message) => {
  expect(await look(commands)).toEqual({
    failure: { check: 'sudo', severity: 'failure', message: expect.stringMatching(message), next: expect.stringContaining('NOPASSWD') },
  });
});

test('inspecting a host distinguishes a missing sudo from one that refuses the user', async () => {
  expect(await look({ sudo: 'echo "sh: 1: exec: sudo: not found" >&2; exit 127' })).toMatchObject({
    failure: { check: 'sudo', message: 'it has no sudo' },
  });
});

test.each([
  ['a kernel that is not Linux', { uname: 'echo FreeBSD' }, 'system', 'it runs FreeBSD, not Linux'],
  [
    'a Mac, which lacks the timeout command',
    { sudo: 'echo "sudo: timeout: command not found" >&2; exit 1' },
    'system',
    'the host does not run Linux shell commands: sudo: timeout: command not found',
  ],
  [
    'a user who may not log in',
    { sudo: 'echo "This account is currently not available."; exit 1' },
    'system',
    'the host does not run Linux shell commands: This account is currently not available.',
  ],
  [
    'a cloud image that requires logging in as another user',
    { sudo: 'echo \'Please login as the user "ubuntu" rather than the user "admin".\'; exit 142' },
    'ssh',
    'its image requires logging in as ubuntu, not as admin',
  ],
])('the check of a host reports %s', async (_, commands, check, message) => {
  expect(await look({ sudo: 'shift; exec "$@"', ...commands })).toMatchObject({ failure: { check, severity: 'failure', message } });
});

test('the check of a host says why SSH does not work', async () => {
  expect(await look({}, { clientKey: createKeyPair() })).toMatchObject({
    failure: { check: 'ssh', message: expect.stringMatching(/^admin cannot log in at 127\.0\.0\.1:\d+ with the key that was given/) },
  });
  expect(await look({}, { change: { hostKey: createKeyPair().publicKey } })).toMatchObject({
    failure: { check: 'host-key', message: expect.stringMatching(/host key differs .*expected SHA256:\S+, got SHA256:\S+\)/) },
  });
  const gone = await startInProcessServer();
  await gone.close();
  expect(await look({}, { change: { port: gone.target.port } })).toMatchObject({
    failure: { check: 'ssh', message: `127.0.0.1:${gone.target.port} cannot be reached: nothing listens there` },
  });
});

test('a cancelled host check ends with the reason of its abort signal', async () => {
  await expect(look({}, { signal: AbortSignal.abort(new Error('enough')) })).rejects.toThrow('enough');
});
