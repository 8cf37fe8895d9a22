import { mkdtempSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { once } from 'node:events';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import ssh2 from 'ssh2';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { createSshKey } from '../../../activities/store/ssh-keys.ts';
import { runSsh } from '../../../cli/machine/ssh-session.ts';

let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'slipway-ssh-test-'));
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true, force: true });
});

test.for(['my files', '100% of "it"', '$HOME ${HOME} ~', "Ben's"])(
  'slipway ssh works if the path of the temporary folder contains %s',
  async (name) => {
    const temporary = join(folder, name);
    mkdirSync(temporary);
    vi.stubEnv('TMPDIR', temporary);
    const [host, user] = [createSshKey('host'), createSshKey('user')];
    const commands: string[] = [];
    const server = new ssh2.Server({ hostKeys: [host.privateKey] }, (client) => {
      client.on('error', () => undefined);
      client.on('authentication', (attempt) => (attempt.method === 'publickey' ? attempt.accept() : attempt.reject(['publickey'])));
      client.on('session', (accept) => {
        accept().on('exec', (acceptExec, _reject, { command }) => {
          commands.push(command);
          const stream = acceptExec();
          stream.exit(7);
          stream.end();
        });
      });
    }).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const address: unknown = server.address();
    const port = typeof address === 'object' && address !== null && 'port' in address ? Number(address.port) : 0;
    try {
      const access = { host: '127.0.0.1', port, user: 'root', privateKey: user.privateKey, hostKey: host.publicKey };
      expect(await runSsh(access, ['echo', 'two words'])).toBe(7);
      expect(commands).toEqual(["echo 'two words'"]);
      expect(readdirSync(temporary)).toEqual([]);
    } finally {
      server.close();
    }
  },
);
