import dns from 'node:dns';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { connectEngine } from '../../../workers/connect-engine.ts';
import { scratchOfTest } from '../../scratch.ts';
import { createKeyPair, startInProcessServer } from './in-process-server.ts';

test("the worker logs in to a Docker engine's host only if known_hosts has its key", async () => {
  const server = await startInProcessServer();
  onTestFinished(server.close);
  const { lookup } = dns;
  const lookUp = vi.spyOn(dns, 'lookup').mockImplementation((_name, ...rest) => lookup('127.0.0.1', ...rest));
  onTestFinished(() => lookUp.mockRestore());
  const [HOME, { port }] = [scratchOfTest(), server.target];
  mkdirSync(join(HOME, '.ssh'));
  const ping = (knownHosts: string) => {
    writeFileSync(join(HOME, '.ssh', 'known_hosts'), knownHosts);
    return connectEngine({ HOME, DOCKER_HOST: `ssh://root@engine.test:${port}` }).ping();
  };
  const [known, other] = [server.hostKey, createKeyPair()].map(({ publicKey }) => `[engine.test]:${port} ${publicKey}\n`);
  for (const text of ['', `${other}`, `${known}@revoked ${known}`]) await expect(ping(text)).rejects.toThrow('verification failed');
  // The worker has no key to log in with, so this error shows that it has accepted the host.
  await expect(ping(`${other}${known}`)).rejects.toThrow('authentication methods failed');
});
