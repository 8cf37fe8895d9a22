import { mkdirSync, writeFileSync } from 'node:fs';
import { Socket } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { connectEngine } from '../../../workers/connect-engine.ts';
import { scratchOfTest } from '../../scratch.ts';
import { createKeyPair, startInProcessServer } from './in-process-server.ts';

test("the worker logs in to a Docker engine's host only if known_hosts has its key", async () => {
  const server = await startInProcessServer();
  onTestFinished(server.close);
  // Leads the connections to engine.test:22 to that server.
  const connect = Reflect.get(Socket.prototype, 'connect');
  const connecting = vi.spyOn(Socket.prototype, 'connect').mockImplementation(function (this: Socket) {
    return Reflect.apply(connect, this, [{ host: '127.0.0.1', port: server.target.port }]);
  });
  onTestFinished(() => connecting.mockRestore());
  const HOME = scratchOfTest();
  mkdirSync(join(HOME, '.ssh'));
  const ping = (knownHosts: string) => {
    writeFileSync(join(HOME, '.ssh', 'known_hosts'), knownHosts);
    return connectEngine({ HOME, DOCKER_HOST: 'ssh://root@engine.test' }).ping();
  };
  const [known, other] = [server.hostKey, createKeyPair()].map(({ publicKey }) => `engine.test ${publicKey}\n`);
  for (const text of ['', `${other}`, `${known}@revoked ${known}`]) await expect(ping(text)).rejects.toThrow('verification failed');
  // The worker has no key to log in with, so this error shows that it has accepted the host.
  await expect(ping(`${other}${known}`)).rejects.toThrow('authentication methods failed');
});
