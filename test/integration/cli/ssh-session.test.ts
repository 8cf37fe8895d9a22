import { mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import ssh2 from 'ssh2';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { createSshKey } from '../../../activities/pki/ssh-keys.ts';
import { runSsh } from '../../../cli/machine/ssh-session.ts';
import { listen } from '../../listen.ts';
import { scratchOfTest } from '../../scratch.ts';

let folder: string;

beforeEach(() => void (folder = scratchOfTest()));
afterEach(() => {
  vi.unstubAllEnvs();
});

test.for(['my files', '100% of "it"', '$HOME ${HOME} ~', "Ben's"])(
  'slipway ssh works if the path of the temporary folder contains %j',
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
    });
    const port = await listen(server);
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
