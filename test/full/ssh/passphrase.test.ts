import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import ssh2 from 'ssh2';
import { afterEach, expect, test, vi } from 'vitest';
import { readPrivateKey } from '../../../cli/hosts/private-key.ts';
import { shellWord } from '../../../client/shell-word.ts';
import { scratchOfTest } from '../../scratch.ts';

const passphrase = ' cänary 4711 ';

afterEach(() => vi.unstubAllEnvs());

function generateKey(flags: string): string {
  const path = join(scratchOfTest(), 'key');
  execFileSync('ssh-keygen', ['-q', '-f', path, '-N', passphrase, ...flags.split(' ')]);
  return path;
}

async function readWith(answer: string, path: string): Promise<string> {
  writeFileSync(`${path}.askpass`, `#!/bin/sh\necho '${answer}'`, { mode: 0o700 });
  vi.stubEnv('SSH_ASKPASS', `${path}.askpass`);
  const read = await readPrivateKey(path);
  if ('problem' in read) throw new Error(read.problem);
  return read.key;
}

function parseKey(text: string): ssh2.ParsedKey {
  const parsed = ssh2.utils.parseKey(text);
  if (parsed instanceof Error) throw parsed;
  return parsed;
}

test.each([
  ...['', ' -Z aes256-cbc', ' -Z aes256-gcm@openssh.com'].map((cipher) => `-t ed25519${cipher}`),
  ...['rsa', 'ecdsa', 'ecdsa -b 384', 'ecdsa -b 521'].flatMap((type) =>
    ['', ' -m PEM', ' -m PKCS8'].map((format) => `-t ${type}${format}`),
  ),
])('a key of "ssh-keygen %s" opens only with its passphrase, and then signs for its public key', async (flags) => {
  const path = generateKey(flags);
  for (const wrong of ['typo', '']) await expect(readWith(wrong, path)).rejects.toThrow('is wrong');
  const [key, publicKey] = [parseKey(await readWith(passphrase, path)), parseKey(readFileSync(`${path}.pub`, 'utf8'))];
  expect(key.getPublicSSH()).toEqual(publicKey.getPublicSSH());
  expect(publicKey.verify('text', key.sign('text'))).toBe(true);
});

test('a key with a cipher that ssh2 lacks is not mistaken for a wrong passphrase', async () => {
  await expect(readWith(passphrase, generateKey('-t ed25519 -Z chacha20-poly1305@openssh.com'))).rejects.toThrow('type or cipher');
});

test.each([
  ['asks again after a typo', ['typo\r', '\r', `${passphrase}\r`], 'this installation is down'],
  ['gives up after three typos', ['typo\r', 'typo\r', 'typo\r'], 'key is wrong'],
  ['ends at Ctrl-C', ['\u0003'], 'the prompt was cancelled'],
])('on a terminal, host add %s, and does not show the input', async (_, typed, ending) => {
  const path = generateKey('-t ed25519');
  const cli = join(import.meta.dirname, '../../../cli/bin.mjs');
  const command = [process.execPath, cli, 'host', 'add', '127.0.0.1', '--user', 'admin', '--key-file', path].map(shellWord).join(' ');
  const env = { PATH: process.env['PATH'], TERM: 'xterm', SLIPWAY_HOME: `${path}.home` };
  const terminal = spawn('script', ['-qec', `stty cols 200 rows 50; ${command}`, '/dev/null'], { env });
  let screen = '';
  terminal.stdout.setEncoding('utf8').on('data', (text: string) => (screen += text));
  for (const [index, keys] of typed.entries()) {
    // Each prompt hides the cursor once.
    await expect.poll(() => screen.split('\u001B[?25l'), { timeout: 120_000 }).toHaveLength(index + 2);
    terminal.stdin.write(keys);
  }
  await once(terminal, 'close');
  expect(screen).toContain(ending);
  expect(screen).not.toMatch(/typo|nary/);
});
